# The demonstration of ./start.sh, in containers. These variables overrule a settings file, so they are only for made-up orders.
#   docker compose -f docker-compose.yaml -f examples/demonstration.compose.yaml --profile suite up
services:
  tracker:
    environment: &demonstration
      SIMULATE_TRANSIENT_RATE: "0.1"
      RETRY_MAX_ATTEMPTS: "10"
      RETRY_MAX_DELAY_MS: "200"
      MONITOR_FIELDS: "E-mail=customer_info.email, Name=customer_info.name, Items=items"
      MONITOR_SHOW_MESSAGE: "true"
  exporter:
    environment: *demonstration
