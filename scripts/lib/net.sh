# shellcheck shell=bash
# Finds ports that are free or taken. Sourced, not run.

# port_is_free PORT: no process listens on it, or has it as the local port of a connection.
port_is_free() {
  local hex
  hex=$(printf ':%04X' "$1")
  ! cat /proc/net/tcp /proc/net/tcp6 2>/dev/null |
    awk -v port="$hex" '$4 ~ /^(01|02|0A)$/ && substr($2, length($2) - 4) == port { found = 1 } END { exit !found }'
}

# next_free_port PORT: prints the first free port from PORT upwards.
next_free_port() {
  local port
  for ((port = $1; port < 65536; port++)); do
    port_is_free "$port" && printf '%s\n' "$port" && return 0
  done
  return 1
}

is_address() { # HOST:PORT, where HOST may be [::1]
  local port=${1##*:}
  [[ $1 == ?*:* && $port =~ ^[1-9][0-9]{0,4}$ ]] && [ "$port" -lt 65536 ]
}

# connects HOST:PORT[,HOST:PORT...]: something listens at one of them.
connects() {
  local broker host
  for broker in ${1//,/ }; do
    host=${broker%:*}
    host=${host#[}
    # shellcheck disable=SC2016 # expanded by the inner shell
    timeout 2 bash -c 'exec 3<>"/dev/tcp/$1/$2"' _ "${host%]}" "${broker##*:}" 2>/dev/null && return
  done
  return 1
}
