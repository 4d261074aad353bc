# Settings of order-tracker@orders.service. order-tracker.yaml(5) lists all settings with their defaults, and
# /usr/share/order-tracker/config.yaml.example has the common ones. For another instance, copy this file to NAME.yaml
# and start order-tracker@NAME.

kafka:
  broker: localhost:9092
  topic: orders
  consumer_group: order-tracker-group

# For your own orders and endpoint, as in the settings for production in /usr/share/doc/order-monitor/operations.md.
# order:
#   format: json
#   id_path: id
#   status_path: status
#   total_path: total
# processor:
#   kind: http
#   url: https://shop.example.com/orders
#   assume_success: never # a 409 that is mistaken for a success would lose the order
# retry:
#   keep_trying: 6h # a failing order is retried while others go on, and a stop repeats no finished order
