#!/bin/bash
# Prints the path of a kustomize 5. If there is none, it installs one into the cache that all checkouts share.
set -euo pipefail

if [[ $(kustomize version 2>/dev/null) == v5.* ]]; then
  command -v kustomize
  exit
fi
folder=${XDG_CACHE_HOME:-$HOME/.cache}/order-tracker/kustomize
mkdir -p "$(dirname "$folder")"
exec 9>"$folder.lock"
flock 9
if [ ! -x "$folder/bin/kustomize" ]; then
  # A ready-made program saves minutes of compiling.
  micromamba create --quiet --yes --prefix "$folder" --channel conda-forge kustomize=5 >&2 ||
    GOBIN=$folder/bin go install sigs.k8s.io/kustomize/kustomize/v5@v5.8.3 >&2
fi
echo "$folder/bin/kustomize"
