# A real schema registry (Apicurio, with the API of Confluent's), in memory. `load ../../support/registry` after common and
# kafka. Maven fetches it once (100 MB) into the folder of Kafka's jars. Version 3 has another path; of it, this is the
# last one that Java 17 runs.

REGISTRY_VERSION=2.3.1.Final
NEW_REGISTRY_VERSION=3.0.9

# fetch_registry: prints the folder of its jar.
fetch_registry() (
  local cache folder
  cache=$(dirname "$("$ROOT/scripts/local_kafka.sh" jars)")
  folder=$cache/registry-$REGISTRY_VERSION
  exec 9>"$cache/registry.lock"
  flock 9
  if [ ! -d "$folder" ]; then
    mkdir -p "$folder.new" && cd "$folder.new" &&
      mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:copy -DoutputDirectory=. \
        -Dartifact="io.apicurio:apicurio-registry-app:$REGISTRY_VERSION:tar.gz:all" 9>&- >mvn.log 2>&1 &&
      tar -xzf ./*.tar.gz && rm ./*.tar.gz && mv "$folder.new" "$folder" || return 1
  fi
  echo "$folder"
)

# start_registry [PORT]: the one of $REGISTRY_VERSION; sets $registry_url and $registry, its pid. It begins without schemas, and counts their ids
# from 1.
start_registry() {
  local folder port=${1:-$(reserve_port)}
  folder=$(fetch_registry) || fail "the schema registry cannot be fetched"
  start_in_background "$BATS_TEST_TMPDIR/registry.out" java "${LIGHT_JAVA[@]}" -Xmx512m -Dquarkus.http.host=127.0.0.1 \
    -Dquarkus.http.port="$port" -jar "$folder/apicurio-registry-app-$REGISTRY_VERSION-runner.jar"
  registry=$started_pid
  registry_url=http://127.0.0.1:$port/apis/ccompat/v6
  [[ $REGISTRY_VERSION == 2.* ]] || registry_url=${registry_url%6}7
  wait_for curl -sf "$registry_url/subjects"
}

# register SUBJECT: adds the schema of standard input. Prints its id.
register() {
  jq -Rs '{schema: .}' | curl -sf -H 'content-type: application/json' --data-binary @- "$registry_url/subjects/$1/versions" | jq .id
}
