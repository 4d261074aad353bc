kafka: {topic: e6a4ea6c-inbox, consumer_group: e6a4ea6c-inbox-group, partitions: 1}
dlq: {topic: e6a4ea6c-inbox-dlq}
order: {format: json, id_path: orderId, status_path: status, customer_path: customerId, total_path: total,
  currency_path: currency, overdue_after: paid 20m}
processor: {kind: command, command: jq --unbuffered -c -f handler.jq}
