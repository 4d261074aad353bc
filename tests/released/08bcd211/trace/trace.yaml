# 2 topics with orders, 3 services, 1 retry topic, 1 dead letter topic
# tracker --discover guessed these settings from the records. Check them, and correct any
# that are wrong. docs/trace.md explains them.
kafka:
  broker: "127.0.0.1:10109"
trace:
  topics:
    # The search began here. The order id is at orderId. Read by 08bcd211-mail, 08bcd211-payment.
    "08bcd211-orders":
      format: json
      id_path: orderId  # for example SO-1
      status_path: status  # for example created
      customer_path: customerId  # for example C-1
      total_path: total  # for example 10.5
      currency_path: currency  # for example EUR
    # 10 of 10 records have the id of an order at orderId. Read by 08bcd211-shipping.
    "08bcd211-payments":
      format: json
      id_path: orderId  # for example SO-1
      status_path: status  # for example paid
      customer_path: customerId  # for example C-1
      total_path: total  # for example 10.5
      currency_path: currency  # for example EUR
  retry_topics:
    # 1 of 1 records specify their original topic (hand-made).
    "08bcd211-payments-retry":
      source: "08bcd211-payments"
  dead_letter_topics:
    # 6 of 7 records specify their original topic (hand-made).
    "08bcd211-payments-dlt":
      source: "08bcd211-payments"
  # Each consumer group that reads one of these topics counts as a service, unless it is listed
  # here. 3 groups were visible. Kafka hides the groups that this user may not DESCRIBE.
  ignore_groups:
    - "console-consumer-*"
    - "*-watch-tracker-*"
