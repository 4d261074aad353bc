# Settings of order-tracker@orders.service. order-tracker.yaml(5) lists all settings with their defaults, and
# /usr/share/order-tracker/config.yaml.example has the common ones. For another instance, copy this file to NAME.yaml
# and start order-tracker@NAME.

kafka:
  broker: localhost:9092
  topic: orders
  consumer_group: order-tracker-group

# With a handler of your own (processor.kind), this tries an order that fails again for six hours, while others go on.
# retry:
#   keep_trying: 6h
