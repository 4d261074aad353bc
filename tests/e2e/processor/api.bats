#!/usr/bin/env bats
# An API that was not written for us, with only real parts:
#
#   tracker --> tinyproxy --> nginx (TLS, a quota, the check of the token) --> json-server
#                                   \--> oidc-provider

# shellcheck disable=SC2154 # set by the helpers

bats_require_minimum_version 1.5.0
load ../../support/flow_on_kafka
load ../../support/secure_kafka
load ../../support/registry

API=$BATS_TEST_DIRNAME/api
SECRET='s3cret+with/odd:%41 signs'

setup_file() {
  use_kafka
  make_certificates
  "$ROOT/tests/support/npm_install.sh" "$API"
}

is_open() { # PORT
  (: <>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

# start_api <IDS: json-server has an order for each id. Writes the tracker's settings.
start_api() {
  local login api port
  login=$(reserve_port) api=$(reserve_port) gateway=$(reserve_port) proxy=$(reserve_port)
  jq -Rn '{orders: [inputs | {id: ., status: "unknown"}]}' >db.json
  sed "s/GATEWAY_PORT/$gateway/; s/LOGIN_PORT/$login/; s/API_PORT/$api/; s|CERTIFICATE|$CERTIFICATES/server.pem|" "$API/nginx.conf" >nginx.conf
  printf '%s\n' "Port $proxy" 'Listen 127.0.0.1' 'Timeout 600' 'BasicAuth shop gate-phrase' "ConnectPort $gateway" >tinyproxy.conf
  start_in_background login.out node "$API/login.js" "$login" "$SECRET"
  start_in_background api.out "$API/node_modules/.bin/json-server" --quiet --host 127.0.0.1 --port "$api" db.json
  start_in_background nginx.out /usr/sbin/nginx -p "$PWD" -c nginx.conf
  start_in_background proxy.out tinyproxy -d -c tinyproxy.conf
  for port in "$login" "$api" "$gateway" "$proxy"; do
    wait_for is_open "$port"
  done
  orders=http://127.0.0.1:$api/orders
  echo "$SECRET" >secret
  cat >config.yaml <<END
order: {format: json, id_path: id, status_path: status}
retry: {keep_trying: 1h}
processor:
  kind: http
  url: https://127.0.0.1:$gateway/
  ca_file: $CERTIFICATES/ca.pem
  connect_timeout_ms: 60000
  timeout_ms: 60000
  method: PUT
  path: /orders/{order_id}
  statuses: {404: reject}
  max_rate: 20/s
  proxy: http://shop:gate-phrase@127.0.0.1:$proxy
  oauth_token_url: https://127.0.0.1:$gateway/token
  oauth_client_id: tracker
  oauth_client_secret: \${file:secret}
  oauth_scope: orders.write
END
}

send_paid() { # <IDS
  jq -Rc '{id: ., status: "paid"}' | produce --input -
}

has_processed() { # COUNT
  [ -f "$journal" ] && [ "$(count_where '.outcome == "processed"')" -ge "$1" ]
}

# A token may expire before a busy machine has revoked it.
revoke_until_refused() {
  curl -sS --cacert "$CERTIFICATES/ca.pem" -u "tracker:$(jq -rn --arg s "$SECRET" '$s | @uri')" \
    -d "token=$(sed -n 's/^token //p' login.out | tail -n 1)" "https://127.0.0.1:$gateway/token/revocation"
  grep -q '^401 PUT' access
}

keeps_secrets() { # FILE...
  { echo "$SECRET" && echo gate-phrase && sed -n 's/^token //p' login.out; } >secrets
  ! grep -F -f secrets "$@"
}

@test "each order arrives at its address, through a proxy and a quota, while tokens expire and are revoked" {
  { seq -f 'A-%g' 196 && printf '%s\n' 'two words' 'a?b=c#d' 'Größe 50%' '2026/7'; } >ids
  start_api <ids
  make_topics 2
  send_paid <ids
  run -0 "$ROOT/bin/tracker" --preflight
  [[ $output == *'has given a token'*"a recent order would go to PUT https://127.0.0.1:$gateway/orders/"* ]]
  echo "$output" >shown
  start_tracker
  wait_for has_processed 20
  wait_for revoke_until_refused
  wait_for has_processed 200
  kill "$tracker"
  ends_with 0 "$tracker"

  diff <(sort ids) <(curl -sS "$orders" | jq -r '.[] | select(.status == "paid").id' | sort)
  [ "$(count_records "$DLQ_TOPIC")" -eq 0 ]
  [ "$(grep -c '^200 POST /token$' access)" -ge 4 ]
  run ! grep '^429' access
  grep -q "CONNECT 127.0.0.1:$gateway" proxy.out
  "$ROOT/bin/tracker" --print-config >>shown
  keeps_secrets shown "$journal" "$log"
  /usr/bin/python3 "$ROOT/tests/support/validate_lines.py" "$ROOT/docs/log.schema.json" <"$log"
}

@test "a wrong secret or password is named, and the orders wait until the secret is corrected" {
  start_api <<<A-1
  make_topics 1
  send_paid <<<A-1
  run -1 "$ROOT/bin/tracker" --preflight -s "processor.proxy=http://shop:other-phrase@127.0.0.1:$proxy"
  [[ $output == *'wrong'*'through processor.proxy'* && $output != *other-phrase* ]]
  [[ $output == *"processor.url needs a tunnel (CONNECT) to port $gateway"* ]]
  run -1 "$ROOT/bin/tracker" --preflight -s "processor.oauth_client_secret=\${PHRASE}"
  [[ $output == *'note '*'oauth_client_secret: the '*'is not a known reference'* ]]
  PHRASE=$SECRET$'\n' run -1 "$ROOT/bin/tracker" --preflight -s "processor.oauth_client_secret=\${env:PHRASE}"
  [[ $output == *'note '*'oauth_client_secret: it ends in a line break'* ]]
  echo 'the old secret' >secret
  run -1 "$ROOT/bin/tracker" --preflight -s 'processor.path=/orders/{order.nmber}'
  [[ $output == *'answered 401: invalid_client'*'usable value for {order.nmber}'* ]]
  start_tracker
  wait_for has_logged processor.unavailable
  [[ $(logged processor.unavailable) == *invalid_client* ]]
  echo "$SECRET" >secret
  wait_for has_processed 1
}

@test "the proxy may have TLS, and a path takes its values from Avro" {
  samples=$ROOT/tests/unit/order/formats/golden/avro.txt
  start_api <<<$'-64\n10000'
  make_topics 1
  start_registry
  printf '00%08x%s' "$(sed -n 1p "$samples" | register orders-value)" "$(sed -n 2p "$samples")" | perl -ne 'print pack "H*", $_' >value
  kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P value
  secure=$(reserve_port)
  start_in_background socat.out socat "OPENSSL-LISTEN:$secure,bind=127.0.0.1,fork,verify=0,cert=$CERTIFICATES/server.pem" "TCP:127.0.0.1:$proxy"
  wait_for is_open "$secure"
  drain -s order.format=avro -s "order.registry_url=$registry_url" -s processor.method=PATCH -s 'processor.path=/orders/{order.buyer.id}' \
    -s "processor.proxy=https://shop:gate-phrase@127.0.0.1:$secure"
  [ "$(curl -sS "$orders/-64" | jq -r .status)" = PAID ]

  # As Avro, the key 10000 has eight bytes, like a plain long.
  printf '00%08xa09c01' "$(register orders-key <<<'"long"')" | perl -ne 'print pack "H*", $_' >key
  { cat key && printf '<KEY>' && cat value; } | kcat -b "$KAFKA_BROKER" -t "$KAFKA_TOPIC" -P -K '<KEY>' -D '<END>'
  drain -s order.format=avro -s "order.registry_url=$registry_url" -s processor.method=PATCH -s 'processor.path=/orders/{key}'
  [ "$(curl -sS "$orders/10000" | jq -r .status)" = PAID ]
}

@test "a wrong setting is refused at the start, and a command does not check those of an endpoint" {
  port=$(reserve_port)
  export PROCESSOR_KIND=http PROCESSOR_URL=http://127.0.0.1:$port/
  for setting in method=GET 'path=/{id}' 'statuses=404: ok' max_rate=5 proxy=shop:gate-phrase@proxy:3128 oauth_token_url=login; do
    run -2 drain -s "processor.$setting"
    [[ $output == "tracker: processor.${setting%%=*}: "* && $output != *gate-phrase* ]]
  done
  make_topics 1
  PROCESSOR_METHOD=fast PROCESSOR_PATH=bin PROCESSOR_KIND=command PROCESSOR_COMMAND=cat drain
}
