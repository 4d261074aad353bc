# Both kustomizations give the trackers and their watcher tracker.actions_topic with this patch. It is a variable,
# because version 0.11.0 would refuse the setting in the ConfigMap after a rollback.
- op: add
  path: /spec/template/spec/containers/0/env/-
  value:
    name: TRACKER_ACTIONS_TOPIC
    value: order-tracker-actions
