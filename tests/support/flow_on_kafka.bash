# For most e2e files. `load ../../support/flow_on_kafka` loads common, kafka and flow. The file uses the shared Kafka, or one
# with the settings in the array BROKER_SETTINGS, and each test its own flow. A file that needs something else redefines
# the function after loading this file.

load ../../support/common
load ../../support/kafka
load ../../support/flow

setup_file() {
  use_kafka "${BROKER_SETTINGS[@]}"
}

teardown_file() {
  stop_kafka
}

setup() {
  use_own_flow
}

teardown() {
  end_background
}
