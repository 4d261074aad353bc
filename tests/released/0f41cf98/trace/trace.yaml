# 2 topics with orders, 3 services, 1 retry topic, 1 dead letter topic
# tracker --discover guessed these settings from the records. Check them, and correct any
# that are wrong. docs/trace.md explains them.
kafka:
  broker: "127.0.0.1:10249"
# The monitor warns when orders stop coming, or fail far more often than usual.
monitor.incidents: warn
trace:
  endings: guessed  # check them with monitor --routes
  topics:
    # The search began here. The order id is at orderId. Read by 0f41cf98-mail, 0f41cf98-payment.
    "0f41cf98-orders":
      format: json
      id_path: orderId  # for example SO-1
      status_path: status  # for example created
      customer_path: customerId  # for example C-1
      total_path: total  # for example 10.5
      currency_path: currency  # for example EUR
    # 10 of 10 records have the id of an order at orderId. Read by 0f41cf98-shipping.
    "0f41cf98-payments":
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
    "0f41cf98-payments-retry":
      source: "0f41cf98-payments"
  dead_letter_topics:
    # 7 of 8 records specify their original topic (hand-made).
    "0f41cf98-payments-dlt":
      source: "0f41cf98-payments"
  # Each consumer group that reads one of these topics counts as a service, unless it is listed
  # here. 3 groups were visible. Kafka hides the groups that this user may not DESCRIBE.
  ignore_groups:
    - "console-consumer-*"
    - "*-watch-tracker-*"

# Left out, because they are empty: shop-03382d5d, shop-0a26bc84, shop-3f6455f5, shop-a5798716,
# shop-a5798716-payments, shop-b21b93a5
# Left out, because they contain none of these orders: shop-03382d5d-tracker-dlt,
# shop-0a26bc84-tracker-dlt, shop-3f6455f5-tracker-dlt, shop-a5798716-billing-dlt,
# shop-a5798716-stock-dlt, shop-b21b93a5-tracker-dlt
