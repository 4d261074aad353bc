#!/usr/bin/env bash
# Makes the files disk, kernel, initrd and key, from which guest.py boots. The system is the Debian release of the
# host, so that the packages of `make deb` fit it. The files are kept until this script or its arguments change.
#
#   make_system.sh FOLDER [PACKAGE]...
set -euo pipefail

release=$(sed -n 's/^VERSION_CODENAME=//p' /etc/os-release)
packages=(linux-image-cloud-amd64 tiny-initramfs systemd-sysv dbus kmod iproute2 openssh-server logrotate curl gojq jq tmux "${@:2}")
recipe="$(sha256sum <"$0") $release ${packages[*]}"

mkdir -p "$1"
cd "$1"
if [ -f recipe ] && [ "$(<recipe)" = "$recipe" ]; then
  exit 0
fi
rm -rf --one-file-system recipe tree disk key key.pub

# Whatever the installation mounts ends with its namespace.
unshare --mount --propagation private mmdebstrap --variant=minbase --include="${packages[*]}" "$release" tree

echo guest >tree/etc/hostname
echo '127.0.0.1 localhost guest' >tree/etc/hosts
: >tree/etc/resolv.conf
cat >tree/etc/systemd/system/address.service <<'END'
[Unit]
Description=The address that QEMU expects, without a route to the outside
Before=network-online.target ssh.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=modprobe virtio_net
ExecStart=ip address add 10.0.2.15/24 dev eth0
ExecStart=ip link set eth0 up

[Install]
WantedBy=multi-user.target
END
chroot tree systemctl enable address.service
# These would slow each boot down, or rotate files in the middle of a test.
chroot tree systemctl mask timers.target getty.target serial-getty@.service e2scrub_reap.service \
  systemd-{logind,udevd,udev-trigger}.service

ssh-keygen -q -t ed25519 -N '' -C test -f key
install -D -m 600 key.pub tree/root/.ssh/authorized_keys
echo 'UsePAM no' >tree/etc/ssh/sshd_config.d/no-sessions.conf

chroot tree mktirfs -o /initrd -m no -M no --include-modules=virtio_pci,virtio_blk,ext4 "$(ls tree/lib/modules)"
mv tree/initrd initrd
cp tree/boot/vmlinuz-* kernel
mkfs.ext4 -q -d tree disk 4G
rm -rf --one-file-system tree
echo "$recipe" >recipe
