# 2 topics with orders, 3 services, 1 retry topic, 1 dead letter topic
# tracker --discover guessed these settings from the records. Check them, and correct any
# that are wrong. docs/trace.md explains them.
kafka:
  broker: "127.0.0.1:10200"
trace:
  endings: guessed  # check them with monitor --routes
  topics:
    # The search began here. The order id is at orderId. Read by 0a5d9fd4-mail, 0a5d9fd4-payment.
    "0a5d9fd4-orders":
      format: json
      id_path: orderId  # for example SO-1
      status_path: status  # for example created
      customer_path: customerId  # for example C-1
      total_path: total  # for example 10.5
      currency_path: currency  # for example EUR
    # 10 of 10 records have the id of an order at orderId. Read by 0a5d9fd4-shipping.
    "0a5d9fd4-payments":
      format: json
      id_path: orderId  # for example SO-1
      status_path: status  # for example paid
      customer_path: customerId  # for example C-1
      total_path: total  # for example 10.5
      currency_path: currency  # for example EUR
      # None of 10 orders went on after paid.
      done: [paid]
  retry_topics:
    # 1 of 1 records specify their original topic (hand-made).
    "0a5d9fd4-payments-retry":
      source: "0a5d9fd4-payments"
  dead_letter_topics:
    # 7 of 8 records specify their original topic (hand-made).
    "0a5d9fd4-payments-dlt":
      source: "0a5d9fd4-payments"
  # Each consumer group that reads one of these topics counts as a service, unless it is listed
  # here. 3 groups were visible. Kafka hides the groups that this user may not DESCRIBE.
  ignore_groups:
    - "console-consumer-*"
    - "*-watch-tracker-*"

# Overdue orders raise an alarm only if you set limits. These leave at least twice the time that 95
# of 100 orders needed. To use them, remove the # of the next line.
# order.overdue_after: created 30m
