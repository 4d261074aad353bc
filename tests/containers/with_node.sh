#!/usr/bin/env bash
# In a box, starts a new Kubernetes cluster of one node with the images of save_images.sh, and then runs a command.
#
#   with_node.sh COMMAND...
#
# The cluster has neither kube-proxy nor a name server, so a Service is reached only with kubectl port-forward.
set -euo pipefail
# shellcheck source=tests/containers/daemons.bash
. "$(dirname "${BASH_SOURCE[0]}")/daemons.bash"

NODE=$RUN/node
export KUBECONFIG=$NODE/kubeconfig KUBECACHEDIR=$NODE/cache PATH=/run/client:$PATH
mkdir -p /run/client "$NODE/network"
ln -s "$BOXES/kubernetes/bin/kubectl" /run/client

write_settings() {
  local token
  token=$(openssl rand -hex 16)
  echo "$token,admin,1,system:masters" >"$NODE/tokens"
  openssl req -x509 -newkey rsa:2048 -nodes -keyout "$NODE/key" -out "$NODE/certificate" -subj /CN=box \
    -addext subjectAltName=IP:10.99.0.1 2>"$RUN/openssl.log"
  cat >"$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{ name: box, cluster: { server: "https://10.99.0.1:6443", certificate-authority: certificate } }]
users: [{ name: admin, user: { token: "$token" } }]
contexts: [{ name: box, context: { cluster: box, user: admin } }]
current-context: box
END
  cat >"$NODE/network/pods.conflist" <<END
{ "cniVersion": "1.0.0", "name": "pods", "plugins": [
  { "type": "bridge", "bridge": "pods", "isDefaultGateway": true, "ipam": { "type": "host-local", "subnet": "10.98.0.0/24" } }] }
END
  cat >"$NODE/containerd.toml" <<END
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/pause:stand-in"
restrict_oom_score_adj = true # no pod is protected from the OOM killer more than the test itself
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$NODE/network" }
END
  cat >"$NODE/kubelet.yaml" <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: { anonymous: { enabled: true }, webhook: { enabled: false } }
authorization: { mode: AlwaysAllow }
clusterDNS: [10.99.0.1]
oomScoreAdj: 0
failSwapOn: false
failCgroupV1: false
# The disk is the machine's, and may be fuller than a kubelet likes.
evictionHard: { nodefs.available: 1Gi }
imageGCHighThresholdPercent: 100
END
}

start_control_plane() {
  local bin=$BOXES/kubernetes/bin
  start etcd "$bin/etcd" --data-dir /run/etcd
  start apiserver "$bin/kube-apiserver" --etcd-servers http://127.0.0.1:2379 --advertise-address 10.99.0.1 \
    --tls-cert-file "$NODE/certificate" --tls-private-key-file "$NODE/key" --token-auth-file "$NODE/tokens" \
    --service-account-issuer box --service-account-key-file "$NODE/key" --service-account-signing-key-file "$NODE/key" \
    --authorization-mode RBAC --service-cluster-ip-range 10.97.0.0/24 --kubelet-preferred-address-types InternalIP
  await kubectl get --raw /readyz
  start controller "$bin/kube-controller-manager" --kubeconfig "$KUBECONFIG" --leader-elect=false \
    --service-account-private-key-file "$NODE/key"
  start scheduler "$bin/kube-scheduler" --kubeconfig "$KUBECONFIG" --leader-elect=false
}

# containerd and the kubelet must see the same mounts.
start_node() {
  # shellcheck disable=SC2016 # for the other shell
  start kubelet "$HERE/in_system.sh" "$NODE/data" bash -ec '
    containerd --config "$1/containerd.toml" &
    ctr --connect-timeout 2m --namespace k8s.io images import "$2"
    exec kubelet --kubeconfig "$1/kubeconfig" --config "$1/kubelet.yaml" --node-ip 10.99.0.1' _ "$NODE" "$RUN/images.tar"
  await kubectl wait --for=condition=Ready --timeout=5s node/box
  await kubectl get serviceaccount default
}

# They are of the kind local, because Kubernetes does not apply fsGroup to a hostPath.
print_volumes() {
  local number
  for number in {1..8}; do
    mkdir -p "$NODE/volumes/$number"
    cat <<END
---
apiVersion: v1
kind: PersistentVolume
metadata: { name: volume-$number }
spec:
  capacity: { storage: 10Gi }
  accessModes: [ReadWriteOnce]
  local: { path: "$NODE/volumes/$number" }
  nodeAffinity: { required: { nodeSelectorTerms: [matchExpressions: [{ key: kubernetes.io/hostname, operator: Exists }]] } }
END
  done
}

write_settings
start_control_plane
start_node
print_volumes | kubectl apply --filename - >/dev/null
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted >/dev/null

"$@"
