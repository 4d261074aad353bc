# Settings of producer, tracker and monitor: every key with its default.
#
# Copy this file to config.yaml and change what you need; a key that is left
# out keeps its default. The comment after each value shows what is allowed
# and the environment variable, which overrides the file; -s section.key=value
# overrides both.
# The effective settings, and where each came from: bin/tracker --print-config

app:
  # free-form label in log lines
  env: development  # APP_ENV
  # lowest level that is logged
  log_level: info  # debug, info, warn, error; APP_LOG_LEVEL or LOG_LEVEL

kafka:
  # bootstrap servers, comma-separated
  broker: localhost:9092  # KAFKA_BROKER
  # topic that orders are sent to and read from
  topic: orders  # KAFKA_TOPIC
  # consumer group of the tracker; holds its committed offsets
  consumer_group: order-tracker-group  # KAFKA_CONSUMER_GROUP
  # create missing topics at start
  create_topics: true  # true, false; KAFKA_CREATE_TOPICS
  # number of partitions of a topic that tracker or producer creates
  partitions: 1  # 1 to 10000; KAFKA_PARTITIONS
  # number of replicas of each partition of a topic that tracker or producer creates
  replication_factor: 1  # 1 to 100; KAFKA_REPLICATION_FACTOR
  # at start, how long to wait for an answer from Kafka; the tracker then tries again
  connect_timeout_ms: 30000  # 100 to 3600000; KAFKA_CONNECT_TIMEOUT_MS
  # file with the token for sasl.mechanism OAUTHBEARER; read again before the token expires
  oauth_token_file: ""  # KAFKA_OAUTH_TOKEN_FILE
  # instead of the file, a command for /bin/sh -c that prints the token; run again before the token expires
  oauth_token_command: ""  # KAFKA_OAUTH_TOKEN_COMMAND
  # librdkafka properties as name: value, passed to every client (TLS, SASL, sockets)
  properties: {}  # also -X name=value and -F FILE; KAFKA_PROPERTIES_SASL_PASSWORD sets sasl.password

producer:
  # milliseconds between two orders; 0 = no pause
  interval_ms: 2000  # 0 to 86400000; PRODUCER_INTERVAL_MS
  # at stop, how long to wait for acknowledgements
  flush_timeout_ms: 5000  # 0 to 3600000; PRODUCER_FLUSH_TIMEOUT_MS
  # share of orders made invalid on purpose
  invalid_rate: 0  # 0 to 1; PRODUCER_INVALID_RATE

tracker:
  # technical log, JSON Lines; - = standard error, and orders are not shown
  log_file: tracker.log  # TRACKER_LOG_FILE
  # audit journal, JSON Lines
  events_file: tracker.events  # TRACKER_EVENTS_FILE
  # seconds between two lines of periodic metrics in the log
  metrics_interval_seconds: 10  # 1 to 86400; TRACKER_METRICS_INTERVAL_SECONDS
  # when journal lines are forced to disk: group = many lines with one fsync, always = after each write, never = no fsync
  fsync: group  # group, always, never; TRACKER_FSYNC
  # if tracker.fsync is group: longest time a journal line waits for fsync
  fsync_interval_ms: 200  # 1 to 60000; TRACKER_FSYNC_INTERVAL_MS
  # at stop, how long to continue processing the records already in the topic
  drain_timeout_ms: 10000  # 0 to 3600000; TRACKER_DRAIN_TIMEOUT_MS
  # larger messages become dead letters without being decoded
  max_message_bytes: 1048576  # 1 to 1000000000; TRACKER_MAX_MESSAGE_BYTES
  # limit for messages and journal lines in memory; at the limit the tracker stops reading until there is room
  max_buffered_bytes: 67108864  # 1 to 1099511627776; TRACKER_MAX_BUFFERED_BYTES
  # in journal lines: both = raw_message and order_full, raw = raw_message only, failures = both, for failed orders only
  events_payload: both  # both, raw, failures; TRACKER_EVENTS_PAYLOAD

retry:
  # attempts for one order, including the first
  max_attempts: 3  # 1 to 100; RETRY_MAX_ATTEMPTS
  # delay before the second attempt
  initial_delay_ms: 100  # 0 to 3600000; RETRY_INITIAL_DELAY_MS
  # upper limit of each delay, jitter included
  max_delay_ms: 5000  # 0 to 3600000; RETRY_MAX_DELAY_MS
  # each delay is this many times the one before
  multiplier: 2.0  # 1 to 100; RETRY_MULTIPLIER
  # how delays are randomized: equal = between half of the delay and all of it, full = between 0 and the delay, proportional = +-25 %, decorrelated = between the initial delay and 3 times the previous one
  jitter: equal  # equal, full, proportional, decorrelated, none; RETRY_JITTER
  # longest time for all attempts together; 0 = no limit
  max_elapsed_ms: 0  # 0 to 86400000; RETRY_MAX_ELAPSED_MS

dlq:
  # send orders that cannot be processed to the dead letter topic
  enabled: true  # true, false; DLQ_ENABLED
  # the dead letter topic
  topic: orders-dlq  # DLQ_TOPIC
  # when dlq.enabled is false: skip = drop a failed record (the journal keeps its bytes), halt = stop the tracker
  on_disabled: skip  # skip, halt; DLQ_ON_DISABLED

processor:
  # what processes the orders: a simulation, the program named by processor.command, or the endpoint at processor.url
  kind: simulate  # simulate, command, http; PROCESSOR_KIND
  # command for /bin/sh -c; reads one JSON line per attempt and answers each with one JSON line
  command: ""  # PROCESSOR_COMMAND
  # number of processes that run the command; orders of one key go to the same process
  workers: 1  # 1 to 256; PROCESSOR_WORKERS
  # endpoint that each order is posted to: http, https, or unix:/path/to/socket:/url/path
  url: ""  # PROCESSOR_URL
  # file with a bearer token for the endpoint, read again when it changes
  token_file: ""  # PROCESSOR_TOKEN_FILE
  # CA certificates (PEM) to verify the endpoint's certificate; empty = the system's
  ca_file: ""  # PROCESSOR_CA_FILE
  # client certificate (PEM) sent to the endpoint
  cert_file: ""  # PROCESSOR_CERT_FILE
  # private key (PEM) of the client certificate; empty = the key is in processor.cert_file
  key_file: ""  # PROCESSOR_KEY_FILE
  # longest time to connect to the endpoint, TLS handshake included
  connect_timeout_ms: 1000  # 1 to 3600000; PROCESSOR_CONNECT_TIMEOUT_MS
  # time limit of one attempt; with a command, the time starts when its process has answered all earlier orders
  timeout_ms: 5000  # 1 to 3600000; PROCESSOR_TIMEOUT_MS
  # largest answer; a longer line of a command is ignored; if an HTTP body is longer, only the status is used
  max_answer_bytes: 65536  # 64 to 1000000000; PROCESSOR_MAX_ANSWER_BYTES
  # maximum number of attempts in progress, over all partitions
  max_in_flight: 64  # 1 to 100000; PROCESSOR_MAX_IN_FLIGHT
  # maximum number of records of a partition that were read and have no journal line yet
  window: 256  # 1 to 1000000; PROCESSOR_WINDOW
  # what is processed one at a time: key = records with the same key, partition = all records of a partition, none = nothing; the journal stays in offset order
  ordering: key  # key, partition, none; PROCESSOR_ORDERING

simulate:
  # share of attempts that fail and are retried
  transient_rate: 0  # 0 to 1; SIMULATE_TRANSIENT_RATE
  # share of orders that always fail
  permanent_rate: 0  # 0 to 1; SIMULATE_PERMANENT_RATE
  # simulate failures in this partition only; -1 = in all partitions
  only_partition: -1  # -1 to 1000000; SIMULATE_ONLY_PARTITION
  # time that one processing attempt takes
  latency_ms: 0  # 0 to 3600000; SIMULATE_LATENCY_MS

monitor:
  # journal to show; empty = tracker.events_file
  events_file: ""  # MONITOR_EVENTS_FILE
  # log to show; empty = tracker.log_file; - = none
  log_file: ""  # MONITOR_LOG_FILE
  # milliseconds between two screen updates
  ui_update_ms: 250  # 20 to 60000; MONITOR_UI_UPDATE_MS
  # number of journal lines kept for scrolling back
  max_recent_events: 10000  # 1 to 1000000; MONITOR_MAX_RECENT_EVENTS
  # number of log lines kept for scrolling back
  max_recent_logs: 1000  # 1 to 1000000; MONITOR_MAX_RECENT_LOGS
  # percentage of processed orders below which the verdict is WARN
  success_warn: 95  # 0 to 100; MONITOR_SUCCESS_WARN
  # percentage of processed orders below which the verdict is CRIT
  success_crit: 80  # 0 to 100; MONITOR_SUCCESS_CRIT
  # p99 latency in milliseconds above which the verdict is WARN
  latency_warn_ms: 1000  # 0 to 86400000; MONITOR_LATENCY_WARN_MS
  # p99 latency in milliseconds above which the verdict is CRIT
  latency_crit_ms: 10000  # 0 to 86400000; MONITOR_LATENCY_CRIT_MS
  # seconds without a line in journal or log, after a steady flow, above which the verdict is WARN
  silence_seconds: 4  # 1 to 86400; MONITOR_SILENCE_SECONDS
  # seconds without a line in journal or log above which the verdict is CRIT
  stale_seconds: 90  # 1 to 86400; MONITOR_STALE_SECONDS
