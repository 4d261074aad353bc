# Settings of order-tracker@orders.service. order-tracker.yaml(5) lists all settings with their defaults, and
# /usr/share/order-tracker/config.yaml.example has the common ones. For another instance, copy this file to NAME.yaml
# and start order-tracker@NAME.

kafka:
  broker: localhost:9092
  topic: orders
  # A handler needs a group. If it has run before, take the next line as it is, because another name repeats all orders.
  # For a new handler, choose a name that no other consumer of the topic has.
  # consumer_group: order-tracker-group

# For your own orders and endpoint, as in the settings for production in /usr/share/doc/order-monitor/guides/production.md.
# order:
#   format: json
#   id_path: id
#   status_path: status
#   total_path: total
# processor:
#   kind: http
#   url: https://shop.example.com/orders
