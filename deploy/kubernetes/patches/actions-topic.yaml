# The kustomization gives the trackers and their watcher tracker.actions_topic with this patch.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: TRACKER_ACTIONS_TOPIC
    value: order-tracker-actions
