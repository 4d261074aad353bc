#!/usr/bin/env bash
# Downloads what the boxes need, from the package sources of this machine. Each folder is kept until its recipe changes.
#
#   prepare.sh FOLDER
#
#   system       Debian 13 with Docker, Compose, containerd and the network plugins, in which the daemons run
#   base         the stand-in for the base image, with the packages that the images install as a source on its own disk
#   kubernetes   Kubernetes and etcd from conda-forge, if micromamba is installed

# shellcheck disable=SC2016 # apt and the Dockerfile have $( of their own
set -euo pipefail
root=$(realpath "$(dirname "${BASH_SOURCE[0]}")/../..")
# shellcheck source=scripts/lib/packages.sh
. "$root/scripts/lib/packages.sh"

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
release=$(sed -n 's/^FROM debian:\([a-z]*\).*/\1/p' "$root/deploy/Dockerfile")
mapfile -t for_images < <(
  sed -n 's/.* install \(.*\) $(missing_packages build)$/\1/p' "$root/deploy/Dockerfile" | tr ' ' '\n'
  awk '$1 == "build" { print $2 }' <<<"$PACKAGES"
)

# Whatever the installation mounts ends with its namespace.
install_debian() { # NAME [OPTION]...
  unshare --mount --propagation private mmdebstrap --variant=apt --keyring=/usr/share/keyrings \
    --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/doc/*' "${@:2}" \
    "$release" "$1" "deb ${mirror:?apt knows no source of Debian; run apt-get update} $release main"
}

make_system() { # PACKAGE...
  install_debian system --include="$*"
}

make_base() { # PACKAGE...
  install_debian base --customize-hook="chroot \"\$1\" apt-get -q -y --download-only --no-install-recommends install $*" \
    --customize-hook="mkdir \"\$1/debs\" && mv \"\$1\"/var/cache/apt/archives/*.deb \"\$1/debs\""
  (cd base/debs && apt-ftparchive packages . >Packages)
  echo 'deb [trusted=yes] file:/debs ./' >base/etc/apt/sources.list
}

make_kubernetes() { # PACKAGE...
  micromamba create --yes --prefix "$PWD/kubernetes" --override-channels --channel conda-forge "$@"
}

keep() { # NAME PACKAGE...
  local recipe
  recipe="$release $* $(declare -f install_debian "make_$1")"
  [ ! -f "$1.recipe" ] || [ "$(<"$1.recipe")" != "$recipe" ] || return 0
  rm -rf --one-file-system "$1" "$1.recipe" engine # the engine has images of the old folders
  "make_$1" "${@:2}"
  echo "$recipe" >"$1.recipe"
}

cd "$1"
keep system docker.io docker-cli docker-buildx docker-compose containernetworking-plugins iptables busybox-static mount
keep base "${for_images[@]}" default-jre-headless python3
! have_command micromamba || keep kubernetes kubernetes-{server,node,client}=1.34 etcd
