# Lets a Prometheus of the Prometheus Operator scrape the pods of all our manifests, since it ignores their annotations.
# Install it with kubectl apply -f in the namespace of the pods. A cluster without that operator refuses this file.
#
# Add the labels that the podMonitorSelector of your Prometheus asks for, such as release: NAME in kube-prometheus-stack.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: order-tracker
  labels:
    app.kubernetes.io/name: order-tracker
spec:
  selector:
    matchExpressions:
      - key: app.kubernetes.io/name
        operator: In
        values: [order-tracker, order-watch, order-trace]
  # deploy/prometheus/alerts.yml knows the job order-tracker, and names a monitor that is gone by this label.
  jobLabel: app.kubernetes.io/name
  podTargetLabels: [app.kubernetes.io/name]
  podMetricsEndpoints:
    - port: metrics # of the trackers
      interval: 15s
    - port: page # of the watcher and the trace
      interval: 15s
