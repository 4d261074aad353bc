# One Kafka node (KRaft). ./start.sh --kafka docker starts it; by hand:
#   docker compose up -d
#   docker exec kafka kafka-topics --bootstrap-server localhost:9092 --create --if-not-exists \
#     --topic orders --partitions 3 --replication-factor 1
#
# The three programs with made-up orders, in the image that deploy/Dockerfile builds. examples/demonstration.compose.yaml
# adds the retries and the details of ./start.sh.
#   docker compose --profile suite up -d
#   docker compose logs exporter            # has the address of the page, with this run's key
#   docker compose logs tracker             # the tracker's log
#   docker compose exec tracker monitor     # the screen
#   docker compose --profile suite down
#
# The tracker deletes no old journal, and nothing restarts it. docs/reference/deployment.md#docker-compose shows how to change both,
# and how to use your own config.yaml, handler and Kafka.
services:
  kafka:
    image: confluentinc/cp-kafka:8.4.1
    container_name: kafka
    hostname: kafka
    ports:
      - "127.0.0.1:9092:9092"
    # Each new volume gets a cluster id of its own, which is stored in it. After `docker compose down -v` the
    # offsets start at 0 again, and only the new id shows the tracker that these are other records.
    command:
      - bash
      - -c
      - |
        id=$$(grep -s '^cluster.id=' /var/lib/kafka/data/meta.properties)
        export CLUSTER_ID=$${id#cluster.id=}
        [ "$$CLUSTER_ID" ] || CLUSTER_ID=$$(kafka-storage random-uuid) || exit
        exec /etc/confluent/docker/run
    environment:
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_NODE_ID: "1"
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:29093
      # A client gets the address of the listener to which it connected: 127.0.0.1 on the host, kafka in
      # other containers. The name localhost may also mean ::1, where the port is not published.
      KAFKA_LISTENERS: HOST://0.0.0.0:9092,INTERNAL://0.0.0.0:29092,CONTROLLER://0.0.0.0:29093
      KAFKA_ADVERTISED_LISTENERS: HOST://127.0.0.1:9092,INTERNAL://kafka:29092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: HOST:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: "1"
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: "1"
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: "0"
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes:
      - kafka-data:/var/lib/kafka/data
    # Kafka's own commands would start a Java each time, which a busy machine cannot finish in time.
    healthcheck:
      test: ["CMD", "bash", "-c", "</dev/tcp/localhost/9092"]
      interval: 5s
      timeout: 5s
      retries: 6
      start_period: 60s

  topics:
    # Only this service builds the image; the others start after it.
    build:
      context: .
      dockerfile: deploy/Dockerfile
    <<: &suite
      image: order-tracker
      pull_policy: never
      profiles: [suite]
      read_only: true
      tmpfs: ["/var/tmp:mode=1777"]
      cap_drop: [ALL]
      security_opt: ["no-new-privileges:true"]
      # A variable overrules a settings file, so these say only where things are.
      environment: &places
        KAFKA_BROKER: kafka:29092
        TRACKER_LOG_FILE: /var/lib/order-tracker/tracker.log
    command: [producer, --init]
    depends_on:
      kafka:
        condition: service_healthy

  tracker:
    <<: *suite
    command: [tracker, --quiet]
    environment:
      <<: *places
      TRACKER_LOG_TO_STDERR: "true" # for docker compose logs
    depends_on: &topics
      topics:
        condition: service_completed_successfully
    volumes:
      - orders:/var/lib/order-tracker
      - index:/var/cache/order-tracker
    stop_grace_period: 40s # at least 10 s longer than tracker.drain_timeout_ms, whose default is at most 27 s
    healthcheck:
      test: ["CMD", "monitor", "--check", "--fail-on", "crit"]
      interval: 15s
      timeout: 10s
      start_period: 15s

  producer:
    <<: *suite
    command: [producer, --quiet]
    environment:
      <<: *places
      PRODUCER_LIFE_CYCLE: "true" # the made-up orders are paid and shipped
    depends_on: *topics

  exporter:
    <<: *suite
    command: [monitor, --listen, "0.0.0.0:9464"]
    # On a terminal, the monitor makes a key for this run, and prints the page's address with this host name.
    tty: true
    hostname: localhost
    depends_on: *topics
    ports:
      - "127.0.0.1:9464:9464"
    volumes:
      - orders:/var/lib/order-tracker:ro
      - index:/var/cache/order-tracker

volumes:
  orders:
  index:
  kafka-data:
