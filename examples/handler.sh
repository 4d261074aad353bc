#!/bin/sh
# An order handler: PROCESSOR_KIND=command PROCESSOR_COMMAND='sh examples/handler.sh'
# Also set KAFKA_CONSUMER_GROUP, to a name that only this handler has.
# The id is the first field of each request, so reading it needs no JSON parser.
while IFS= read -r request; do
  id=${request#'{"id":"'}
  id=${id%%'"'*}
  # your work goes here, with $request on its standard input, for example; the order of a tombstone is null
  if printf '%s\n' "$request" | grep -q -e '"order":{' -e '"order":null'; then result=ok; else result=reject; fi
  printf '{"id":"%s","result":"%s","receipt":"handled %s"}\n' "$id" "$result" "$id"
done
