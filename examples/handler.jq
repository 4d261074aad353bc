# An order handler: PROCESSOR_KIND=command PROCESSOR_COMMAND='jq --unbuffered -c -f examples/handler.jq'
# Also set KAFKA_CONSUMER_GROUP, to a name that only this handler has.
if .order == null then
  {id, result: "ok"} # a tombstone has only .key
else
  {id, result: (if .order.total >= 0 then "ok" else "reject" end), receipt: "handled \(.order.order_id // .order.id)"}
end
