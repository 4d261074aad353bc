-- The database of application.py. With WAL, the test can read it without holding up the application.
pragma journal_mode = wal;

-- Each valid request that has reached the database, also a repeated one. `at` is in seconds since 1970.
create table requests (order_id text, status text, at real);
create table bookings (record_id text primary key, order_id text, status text, unit_price real, at real);
create index events on bookings (order_id, status);

-- How long an order takes on average.
create table slowness (seconds real);
insert into slowness values (0);
