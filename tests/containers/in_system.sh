#!/usr/bin/env bash
# In a box, runs a daemon with the Debian 13 of prepare.sh as its root. The folder $BOXES has the same path there.
#
#   in_system.sh DATA COMMAND...    DATA becomes /var/lib
set -euo pipefail

[ "${BOX_CGROUPS-}" ] || { echo "in_system.sh: runs only in box.sh" >&2 && exit 2; }
[ "${HAS_OWN_MOUNTS-}" ] || HAS_OWN_MOUNTS=yes exec unshare --mount "$0" "$@"

mkdir -p "$1" /run/system
mount --bind "$BOXES/system" /run/system
cd /run/system
mkdir -p machine ".$BOXES"
mount --bind "$BOXES" ".$BOXES"
mount --bind "$1" var/lib
mount --bind /run run
mount -t tmpfs log var/log
for folder in dev proc sys; do
  mount --rbind "/$folder" "$folder"
done
echo 'nameserver 10.99.0.1' >etc/resolv.conf # nothing listens there, so a question fails at once
echo '127.0.0.1 localhost' >etc/hosts

pivot_root . machine
cd /
export PATH=/usr/sbin:/usr/bin:$BOXES/kubernetes/bin
busybox umount -l /machine
busybox mount --make-rshared /
exec env -i PATH="$PATH" HOME=/root "${@:2}"
