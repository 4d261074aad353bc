#!/usr/bin/env bash
# Runs a command in a box: namespaces of its own for the network, the mounts, the processes and the cgroups.
#
#   box.sh COMMAND...
#
# The box sees the files of the machine, but has its own /run, so it cannot reach the machine's engine. Its address is
# 10.99.0.1, and it has no route out. Its firewall rules and routes end with it, the machine's kernel settings are
# read-only in it, and each of its processes ends with the command.
#
# Exit status: that of the command, or 77 if the machine refuses something.
set -euo pipefail

CGROUPS=/sys/fs/cgroup

refused() {
  echo "skipped: this machine refuses: $BASH_COMMAND" >&2
  exit 77
}

has_cgroup_v2() { [ -e $CGROUPS/cgroup.controllers ]; }

# Prints the controllers of each hierarchy, and the box's cgroup in it. With version 1 that is below the caller's, whose
# limits thus hold. Version 2 passes no controllers on from a cgroup that has processes.
list_cgroups() {
  local controllers path
  if has_cgroup_v2; then
    echo "all $CGROUPS/box-$$"
    return
  fi
  while IFS=: read -r _ controllers path; do
    [ -z "$controllers" ] || echo "$controllers $CGROUPS/${controllers#name=}${path%/}/box-$$"
  done </proc/self/cgroup
}

join_cgroups() {
  local controllers folder
  while read -r controllers folder; do
    mkdir "$folder"
    case $controllers in
    cpuset) for file in cpuset.{cpus,mems}; do cat "$folder/../$file" >"$folder/$file"; done ;;
    cpu | cpu,*) echo 4096 >"$folder/cpu.shares" ;; # by default, the whole box would weigh as much as one process
    esac
    echo "$BASHPID" >"$folder/cgroup.procs"
  done <<<"$BOX_CGROUPS"
}

# A cgroup can be removed only when its last process has ended.
remove_cgroups() {
  local folder deadline=$((SECONDS + 60))
  while read -r _ folder; do
    while [ -d "$folder" ] && ! find "$folder" -depth -type d -delete 2>/dev/null; do
      [ $SECONDS -lt $deadline ] || { echo "box.sh: $folder still has processes" >&2 && exit 1; }
      sleep 0.2
    done
  done <<<"$BOX_CGROUPS"
}

# Mounted again, each hierarchy begins at the box's cgroup.
mount_cgroups() {
  local controllers
  mount -t sysfs -o ro sysfs /sys
  if [[ $BOX_CGROUPS == all\ * ]]; then
    mount -t cgroup2 cgroup $CGROUPS
    mkdir $CGROUPS/test
    echo $$ >$CGROUPS/test/cgroup.procs
    sed 's/[^ ]\+/+&/g' $CGROUPS/cgroup.controllers >$CGROUPS/cgroup.subtree_control
    return
  fi
  mount -t tmpfs cgroups $CGROUPS
  while read -r controllers _; do
    mkdir "$CGROUPS/${controllers#name=}"
    mount -t cgroup -o "$controllers" cgroup "$CGROUPS/${controllers#name=}"
    [[ $controllers != *,* ]] || for name in ${controllers//,/ }; do ln -s "$controllers" "$CGROUPS/$name"; done
  done <<<"$BOX_CGROUPS"
}

# Only the settings of the network belong to the box. A kubelet insists on six others, so it gets ordinary files.
protect_kernel_settings() {
  local folder setting file
  for folder in /proc/sys/*; do
    [ "$folder" = /proc/sys/net ] || mount --bind -o ro "$folder" "$folder"
  done
  for setting in kernel/{panic=10,panic_on_oops=1,keys/root_maxkeys=1000000,keys/root_maxbytes=25000000} \
    vm/{overcommit_memory=1,panic_on_oom=0}; do
    file=$(mktemp -p /run)
    echo "${setting#*=}" >"$file"
    mount --bind "$file" "/proc/sys/${setting%=*}"
  done
}

make_network() {
  hostname box
  ip link set lo up
  ip link add box type bridge
  ip address add 10.99.0.1/24 dev box
  ip link set box up
}

set -E
trap refused ERR

if [ $$ -eq 1 ] && [ "${BOX_CGROUPS-}" ]; then
  mount -t tmpfs run /run
  mount_cgroups
  protect_kernel_settings
  make_network
  trap - ERR
  "$@" # not exec: the first process must collect the orphans
  exit
fi

NAMESPACES=(--net --mount --pid --uts --ipc --cgroup --mount-proc --kill-child)
unshare "${NAMESPACES[@]}" true
BOX_CGROUPS=$(list_cgroups)
export BOX_CGROUPS
(
  join_cgroups
  exec setpriv --pdeathsig KILL unshare "${NAMESPACES[@]}" "$0" "$@"
) &
trap - ERR
trap 'kill -KILL $(jobs -p) 2>/dev/null || :; remove_cgroups' EXIT
wait $!
