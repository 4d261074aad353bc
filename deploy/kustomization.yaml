# The group of kubernetes/Kustomization, for scripts that need the ConfigMap under the fixed name order-tracker. Read the
# top of that file first, and install with kubectl apply -k deploy.
#
# New settings then restart no pod, and a rollback keeps them (docs/operations.md#kubernetes).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes/order-tracker.yaml
  - kubernetes/watch.yaml
images:
  - name: order-tracker
    newName: order-tracker # with your registry before it
patches:
  - path: kubernetes/patches/actions-topic.yaml
    target:
      kind: StatefulSet|Deployment
  # With this line, the watcher's page can act, too. Read the top of that file first.
  # - path: kubernetes/patches/watch-operator.yaml
