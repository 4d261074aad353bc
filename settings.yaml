kafka:
  broker: kafka:9092
  topic: orders
  consumer_group: order-tracker-group
  # properties:
  #   security.protocol: SASL_SSL
  #   sasl.mechanism: SCRAM-SHA-512
  #   sasl.username: order-tracker
  #   sasl.password: ${file:/run/secrets/kafka/password}
