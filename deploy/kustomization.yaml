# Trackers and their watcher, which act as one group (docs/machines.md). Install with kubectl apply -k deploy.
#
# First put your image below, your broker and endpoint into the ConfigMap in kubernetes/order-tracker.yaml, and your TZ
# into both manifests. Create the key of the page, with 16 characters or more:
#
#   kubectl create secret generic order-watch --from-literal=page_key=...
#
# All pods have the same Kafka user. In addition to the permissions of a tracker, it needs these:
#
#   READ and WRITE on the topic order-tracker-actions   Without READ, no tracker starts.
#   CREATE on that topic                                Unless you create it yourself.
#   READ on the dead letter topic                       For the watcher,
#   READ on the groups with the prefix GROUP-watch      where GROUP is kafka.consumer_group.
#   WRITE on the topic of orders                        To send refused orders again,
#   READ on the group GROUP-redrive                     and to remember which were sent.
#
# This file is not in the folder kubernetes, because kubectl apply -f would then fail for that folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - kubernetes/order-tracker.yaml
  - kubernetes/watch.yaml
images:
  - name: order-tracker
    newName: order-tracker # with your registry before it
patches:
  # A variable, because version 0.11.0 would refuse the setting in the ConfigMap after a rollback.
  - target:
      kind: StatefulSet|Deployment
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/env/-
        value:
          name: TRACKER_ACTIONS_TOPIC
          value: order-tracker-actions
  # With this line, the watcher's page can act, too. Read the top of that file first.
  # - path: kubernetes/patches/watch-operator.yaml
