-- The database of application.py. With WAL, the test can read it without holding up the application.
pragma journal_mode = wal;

-- Each valid request that has reached the database, also a repeated one. `at` is in seconds since 1970.
create table requests (order_id text, at real);
create table bookings (record_id text primary key, order_id text, unit_price real, at real);

-- How long an order takes on average.
create table slowness (seconds real);
insert into slowness values (0);
