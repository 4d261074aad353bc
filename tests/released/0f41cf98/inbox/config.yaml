kafka: {topic: 0f41cf98-inbox, consumer_group: 0f41cf98-inbox-group, partitions: 1}
dlq: {topic: 0f41cf98-inbox-dlq}
order: {format: json, id_path: orderId, status_path: status, customer_path: customerId, total_path: total,
  currency_path: currency, overdue_after: paid 20m}
processor: {kind: command, command: jq --unbuffered -c -f handler.jq}
