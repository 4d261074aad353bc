# For `promtool test rules tests/e2e/monitor/alerts_test.yml`: each alert fires for its problem, not before it, and
# not for a healthy flow.
rule_files:
  - ../../../deploy/prometheus/alerts.yml
evaluation_interval: 15s

tests:
  - name: a healthy flow raises none
    interval: 15s
    input_series:
      - series: up{job="order-tracker", instance="a"}
        values: 1x240
      - series: order_tracker_up{job="order-tracker", instance="a"}
        values: 1x240
      - series: order_tracker_recent_records{job="order-tracker", instance="a"}
        values: 20000x240
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a"}
        values: 0.04x240
      - series: order_tracker_latency_seconds_bucket{job="order-tracker", instance="a", le="1.0"}
        values: 0+1040x240
      - series: order_tracker_latency_seconds_bucket{job="order-tracker", instance="a", le="+Inf"}
        values: 0+1040x240
      - series: order_tracker_partition_lag_records{job="order-tracker", instance="a", topic="orders", partition="0", consumergroup="g"}
        values: 5000-10x240
      - series: order_tracker_lanes{job="order-tracker", instance="a", state="waiting"}
        values: 1x240
      - series: order_tracker_lanes{job="order-tracker", instance="a", state="blocked"}
        values: 0x240
      - series: order_tracker_fsync_seconds_max{job="order-tracker", instance="a"}
        values: 0.02x240
      - series: order_tracker_kafka_unavailable_seconds{job="order-tracker", instance="a"}
        values: 0x240
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="a"}
        values: 0x240
      - series: order_tracker_offset_gaps_total{job="order-tracker", instance="a"}
        values: 7x240
      - series: order_tracker_health{job="order-tracker", instance="a", rule="latency"}
        values: 3x240
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 60m
        exp_samples: []

  - name: the tracker is paused, or a repaired handler works through the waiting orders
    interval: 15s
    input_series:
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="a"}
        values: 15+15x40
      - series: order_tracker_health{job="order-tracker", instance="a", rule="processor"}
        values: 2x19 1x20
    promql_expr_test:
      - expr: count(ALERTS{alertname="OrderTrackerProcessorUnavailable", alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - labels: '{}'
            value: 1
      - expr: count(ALERTS{alertname="OrderTrackerProcessorUnavailable"})
        eval_time: 6m
        exp_samples: []

  - name: the monitor does not answer
    interval: 15s
    input_series:
      - series: up{job="order-tracker", instance="a"}
        values: 1x4 0x40
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m30s
        exp_samples:
          - labels: '{alertname="OrderMonitorDown", severity="page"}'
            value: 1

  - name: a monitor in a job of any name does not answer, and other targets of that job do not count
    interval: 1m
    input_series:
      - series: up{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace"}
        values: 1x30 0x30
      - series: order_tracker_build_info{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace", version="0.7.0"}
        values: 1x30 stale
      - series: up{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="shop"}
        values: 0x60
    promql_expr_test:
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 32m
        exp_samples: []
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 50m
        exp_samples:
          - labels: '{alertname="OrderMonitorDown", severity="page", app_kubernetes_io_name="order-trace"}'
            value: 1

  - name: the pod of a trace is gone, while other monitors of its job are there
    interval: 1m
    input_series:
      - series: up{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace"}
        values: 1x30 stale
      - series: order_tracker_build_info{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace", version="0.7.0"}
        values: 1x30 stale
      - series: up{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-tracker"}
        values: 1x90
      - series: order_tracker_build_info{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-tracker", version="0.7.0"}
        values: 1x90
    promql_expr_test:
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: []
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 37m
        exp_samples:
          - labels: '{alertname="OrderMonitorGone", severity="page", app_kubernetes_io_name="order-trace"}'
            value: 1
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 80m
        exp_samples:
          - labels: '{alertname="OrderMonitorGone", severity="page", app_kubernetes_io_name="order-trace"}'
            value: 1

  - name: one of two replicas is gone
    interval: 1m
    input_series:
      - series: up{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-tracker"}
        values: 1x30 stale
      - series: order_tracker_build_info{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-tracker", version="0.7.0"}
        values: 1x30 stale
      - series: up{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-tracker"}
        values: 1x60
      - series: order_tracker_build_info{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-tracker", version="0.7.0"}
        values: 1x60
    promql_expr_test:
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 37m
        exp_samples:
          - labels: '{alertname="OrderMonitorGone", severity="page", app_kubernetes_io_name="order-tracker"}'
            value: 1

  - name: new pods replace old ones, after a pause or with an overlap
    interval: 1m
    input_series:
      - series: up{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace"}
        values: 1x30 stale
      - series: order_tracker_build_info{job="kubernetes-pods", instance="a", pod="p-a", app_kubernetes_io_name="order-trace", version="0.7.0"}
        values: 1x30 stale
      - series: up{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-trace"}
        values: _x33 1x30
      - series: order_tracker_build_info{job="kubernetes-pods", instance="b", pod="p-b", app_kubernetes_io_name="order-trace", version="0.7.0"}
        values: _x33 1x30
      - series: up{job="kubernetes-pods", instance="c", pod="p-c", app_kubernetes_io_name="order-watch"}
        values: 1x30 stale
      - series: order_tracker_build_info{job="kubernetes-pods", instance="c", pod="p-c", app_kubernetes_io_name="order-watch", version="0.7.0"}
        values: 1x30 stale
      - series: up{job="kubernetes-pods", instance="d", pod="p-d", app_kubernetes_io_name="order-watch"}
        values: _x25 1x40
      - series: order_tracker_build_info{job="kubernetes-pods", instance="d", pod="p-d", app_kubernetes_io_name="order-watch", version="0.7.0"}
        values: _x25 1x40
    promql_expr_test:
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 37m
        exp_samples: []
      - expr: count by (alertname, severity, app_kubernetes_io_name) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: []

  - name: one of two trackers is down
    interval: 15s
    input_series:
      - series: order_tracker_up{job="order-tracker", instance="a", tracker="eu"}
        values: 1x4 0x40
      - series: order_tracker_up{job="order-tracker", instance="a", tracker="us"}
        values: 1x40
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: count by (alertname, severity, tracker) (ALERTS{alertstate="firing"})
        eval_time: 2m30s
        exp_samples:
          - labels: '{alertname="OrderTrackerDown", severity="page", tracker="eu"}'
            value: 1

  - name: Kafka, then the processor is unavailable
    interval: 15s
    input_series:
      - series: order_tracker_kafka_unavailable_seconds{job="order-tracker", instance="a"}
        values: 0x3 0+15x8 0x40
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="a"}
        values: 0x23 0+15x30
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 2m45s
        exp_samples:
          - labels: '{alertname="OrderTrackerKafkaUnavailable", severity="page"}'
            value: 1
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 8m
        exp_samples:
          - labels: '{alertname="OrderTrackerProcessorUnavailable", severity="page"}'
            value: 1

  - name: orders fail above 5 % with ten refusals, or when the rule success is CRIT
    interval: 15s
    input_series:
      # Its records become too few while the refusals go on.
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a", tracker="eu"}
        values: 0.06x23 0x9
      - series: order_tracker_recent_records{job="order-tracker", instance="a", tracker="eu"}
        values: 170x11 19x20
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a", tracker="few"}
        values: 1x32
      - series: order_tracker_recent_records{job="order-tracker", instance="a", tracker="few"}
        values: 9x32
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a", tracker="low"}
        values: 0.05x32
      - series: order_tracker_recent_records{job="order-tracker", instance="a", tracker="low"}
        values: 900x32
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="night", rule="success"}
        values: 1x23 0x9
      # The counter includes refunds.
      - series: order_tracker_records_total{job="order-tracker", instance="a", tracker="refunds", outcome="dead_lettered"}
        values: 0+9x32
    promql_expr_test:
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 1m45s
        exp_samples: []
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 5m45s
        exp_samples:
          - labels: '{alertname="OrderTrackerOrdersFail", severity="page", instance="a", tracker="eu"}'
            value: 1
          - labels: '{alertname="OrderTrackerOrdersFail", severity="page", instance="a", tracker="night"}'
            value: 1
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples: []

  - name: a few refusals page only if they last for half an hour
    interval: 1m
    input_series:
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a", tracker="lasting"}
        values: 0.07x40
      - series: order_tracker_recent_records{job="order-tracker", instance="a", tracker="lasting"}
        values: 30x40
      - series: order_tracker_recent_refused_ratio{job="order-tracker", instance="a", tracker="postcode"}
        values: 0x27 0.07x5 0x8
      - series: order_tracker_recent_records{job="order-tracker", instance="a", tracker="postcode"}
        values: 30x40
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples: []
      - expr: count by (alertname, tracker) (ALERTS{alertstate="firing"})
        eval_time: 33m
        exp_samples:
          - labels: '{alertname="OrderTrackerOrdersFail", tracker="lasting"}'
            value: 1

  - name: each stop of the orders pages once
    interval: 15s
    input_series:
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="full", rule="disk"}
        values: 1x20
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="full", rule="freshness"}
        values: 1x20
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="down", rule="processor"}
        values: 1x20
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="a", tracker="down"}
        values: 15+15x20
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="stuck", rule="progress"}
        values: 1x3 0x16
      - series: order_tracker_urgent{job="order-tracker", instance="a", tracker="stuck", rule="freshness"}
        values: 0x2 1x17
    promql_expr_test:
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 45s
        exp_samples: []
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 1m30s
        exp_samples:
          - labels: '{alertname="OrderTrackerDiskFull", severity="page", instance="a", tracker="full", rule="disk"}'
            value: 1
          - labels: '{alertname="OrderTrackerProcessorUnavailable", severity="page", instance="a", tracker="down"}'
            value: 1
          - labels: '{alertname="OrderTrackerStuck", severity="page", instance="a", tracker="stuck"}'
            value: 1

  - name: a page outlasts its pod until a new pod can take over
    interval: 15s
    input_series:
      - series: order_tracker_kafka_unavailable_seconds{job="order-tracker", instance="a"}
        values: 1x12 stale
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="b"}
        values: 1x12 stale
      - series: order_tracker_urgent{job="order-tracker", instance="c", rule="disk"}
        values: 1x12 stale
      - series: order_tracker_urgent{job="order-tracker", instance="d", rule="processor"}
        values: 1x12 stale
      - series: order_tracker_urgent{job="order-tracker", instance="e", rule="success"}
        values: 1x12 stale
    promql_expr_test:
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 6m45s
        exp_samples:
          - labels: '{alertname="OrderTrackerKafkaUnavailable", severity="page", instance="a"}'
            value: 1
          - labels: '{alertname="OrderTrackerProcessorUnavailable", severity="page", instance="b"}'
            value: 1
          - labels: '{alertname="OrderTrackerDiskFull", severity="page", instance="c", rule="disk"}'
            value: 1
          - labels: '{alertname="OrderTrackerStuck", severity="page", instance="d"}'
            value: 1
          - labels: '{alertname="OrderTrackerOrdersFail", severity="page", instance="e"}'
            value: 1
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 7m15s
        exp_samples: []

  - name: a pod that goes during a short trouble pages nobody
    interval: 15s
    input_series:
      - series: order_tracker_kafka_unavailable_seconds{job="order-tracker", instance="a"}
        values: 1x2 stale
      - series: order_tracker_processor_unavailable_seconds{job="order-tracker", instance="b"}
        values: 1x2 stale
      - series: order_tracker_urgent{job="order-tracker", instance="c", rule="disk"}
        values: 1x2 stale
      - series: order_tracker_urgent{job="order-tracker", instance="d", rule="processor"}
        values: 1x2 stale
      - series: order_tracker_urgent{job="order-tracker", instance="e", rule="success"}
        values: 1x2 stale
    promql_expr_test:
      - expr: count without (job, alertstate) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: []

  - name: the lag grows
    interval: 15s
    input_series:
      - series: order_tracker_partition_lag_records{job="order-tracker", instance="a", topic="orders", partition="0", consumergroup="g"}
        values: 0+100x80
      - series: order_tracker_partition_lag_records{job="order-tracker", instance="a", topic="orders", partition="1", consumergroup="g"}
        values: 0x80
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples: []
      - expr: count by (alertname, severity, topic) (ALERTS{alertstate="firing"})
        eval_time: 14m
        exp_samples:
          - labels: '{alertname="OrderTrackerLagGrows", severity="ticket", topic="orders"}'
            value: 1

  - name: partitions are blocked, the disk is slow
    interval: 15s
    input_series:
      - series: order_tracker_lanes{job="order-tracker", instance="a", state="blocked"}
        values: 2x60
      - series: order_tracker_lanes{job="order-tracker", instance="a", state="waiting"}
        values: 5x60
      - series: order_tracker_fsync_seconds_max{job="order-tracker", instance="a"}
        values: 1.5x60
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="OrderTrackerPartitionsBlocked", severity="ticket"}'
            value: 1
          - labels: '{alertname="OrderTrackerDiskSlow", severity="ticket"}'
            value: 1

  - name: five orders are being retried, and elsewhere four
    interval: 15s
    input_series:
      - series: order_tracker_retrying_orders{job="order-tracker", instance="a"}
        values: 5x60
      - series: order_tracker_retrying_orders{job="order-tracker", instance="b"}
        values: 4x60
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="OrderTrackerOrdersRetrying", severity="ticket", instance="a"}'
            value: 1

  - name: one order has been retrying for ten minutes, and short retries of others are no alert
    interval: 1m
    input_series:
      - series: order_tracker_retrying_orders{job="order-tracker", instance="a"}
        values: 1x12
      - series: order_tracker_retrying_seconds{job="order-tracker", instance="a"}
        values: 0+60x12
      - series: order_tracker_retrying_orders{job="order-tracker", instance="b"}
        values: 1x12
      - series: order_tracker_retrying_seconds{job="order-tracker", instance="b"}
        values: 30x12
    promql_expr_test:
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples: []
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples:
          - labels: '{alertname="OrderTrackerOrderStuck", severity="ticket", instance="a"}'
            value: 1

  - name: a refusal has been open for four hours, and one that was dealt with is no alert
    interval: 1m
    input_series:
      - series: order_tracker_open_refusals{job="order-tracker", instance="a"}
        values: 1x250
      - series: order_tracker_open_refusals{job="order-tracker", instance="b"}
        values: 1x200 0x49
    promql_expr_test:
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 239m
        exp_samples: []
      - expr: count by (alertname, severity, instance) (ALERTS{alertstate="firing"})
        eval_time: 241m
        exp_samples:
          - labels: '{alertname="OrderTrackerRefusalsOpen", severity="ticket", instance="a"}'
            value: 1

  - name: orders are slow
    interval: 15s
    input_series:
      - series: order_tracker_latency_seconds_bucket{job="order-tracker", instance="a", le="10.0"}
        values: 0+10x80
      - series: order_tracker_latency_seconds_bucket{job="order-tracker", instance="a", le="30.0"}
        values: 0+20x80
      - series: order_tracker_latency_seconds_bucket{job="order-tracker", instance="a", le="+Inf"}
        values: 0+20x80
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 12m
        exp_samples:
          - labels: '{alertname="OrderTrackerSlow", severity="ticket"}'
            value: 1

  - name: offsets are missing
    interval: 15s
    input_series:
      - series: order_tracker_offset_gaps_total{job="order-tracker", instance="a"}
        values: 0x8 3x80
    promql_expr_test:
      - expr: count(ALERTS)
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples:
          - labels: '{alertname="OrderTrackerOffsetGaps", severity="ticket"}'
            value: 1
      - expr: count(ALERTS)
        eval_time: 20m
        exp_samples: []

  - name: a rule is CRIT, another warns, a journal cannot be read
    interval: 15s
    input_series:
      - series: order_tracker_health{job="order-tracker", instance="a", rule="dlq"}
        values: 2x60
      - series: order_tracker_health{job="order-tracker", instance="a", rule="latency"}
        values: 1x60
      - series: order_tracker_health{job="order-tracker", instance="a", rule="reader"}
        values: 3x60
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity, rule) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - labels: '{alertname="OrderTrackerUnhealthy", severity="ticket", rule="dlq"}'
            value: 1
          - labels: '{alertname="OrderTrackerJournalUnreadable", severity="ticket", rule="reader"}'
            value: 1

  - name: in a trace, one service is stuck, one is behind, one retries, and one only commits one offset less
    interval: 1m
    input_series:
      - series: order_tracker_service_stuck{job="order-tracker", instance="a", service="mail"}
        values: 1x60
      - series: order_tracker_service_waiting_orders{job="order-tracker", instance="a", service="mail"}
        values: 400x60
      - series: order_tracker_service_waiting_records{job="order-tracker", instance="a", service="mail"}
        values: 900x60
      - series: order_tracker_service_oldest_waiting_seconds{job="order-tracker", instance="a", service="mail"}
        values: 2000x60
      - series: order_tracker_service_stuck{job="order-tracker", instance="a", service="slow"}
        values: 0x60
      - series: order_tracker_service_waiting_orders{job="order-tracker", instance="a", service="slow"}
        values: 400x60
      - series: order_tracker_service_waiting_records{job="order-tracker", instance="a", service="slow"}
        values: 900x60
      - series: order_tracker_service_oldest_waiting_seconds{job="order-tracker", instance="a", service="slow"}
        values: 2000x60
      - series: order_tracker_service_waiting_records{job="order-tracker", instance="a", service="less"}
        values: 3x60
      - series: order_tracker_service_oldest_waiting_seconds{job="order-tracker", instance="a", service="less"}
        values: 90000x60
      - series: order_tracker_service_retrying_records{job="order-tracker", instance="a", service="stock"}
        values: 101x60
    promql_expr_test:
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 1m
        exp_samples: []
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - labels: '{alertname="OrderServiceStuck", severity="page", service="mail"}'
            value: 1
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 29m
        exp_samples:
          - labels: '{alertname="OrderServiceStuck", severity="page", service="mail"}'
            value: 1
          - labels: '{alertname="OrderServiceBehind", severity="ticket", service="slow"}'
            value: 1
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 31m
        exp_samples:
          - labels: '{alertname="OrderServiceStuck", severity="page", service="mail"}'
            value: 1
          - labels: '{alertname="OrderServiceBehind", severity="ticket", service="slow"}'
            value: 1
          - labels: '{alertname="OrderServiceRetries", severity="ticket", service="stock"}'
            value: 1

  - name: new refusals raise an alert, with the service if it is known, and old ones do not
    interval: 1m
    input_series:
      - series: order_tracker_service_refused_records{job="order-tracker", instance="a", service="shipping"}
        values: 37x20 38x60
      - series: order_tracker_trace_refused_records{job="order-tracker", instance="a"}
        values: 40x20 41x29 42x30
    promql_expr_test:
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 22m
        exp_samples:
          - labels: '{alertname="OrderServiceRefuses", severity="ticket", service="shipping"}'
            value: 1
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: []
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples:
          - labels: '{alertname="OrderServiceRefuses", severity="ticket"}'
            value: 1

  - name: a service misses records, and the trace is behind
    interval: 1m
    input_series:
      - series: order_tracker_service_missed_records{job="order-tracker", instance="a", service="archive"}
        values: 5x20 9x40
      - series: order_tracker_trace_lag_records{job="order-tracker", instance="a"}
        values: 0x10 20000x50
    promql_expr_test:
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples: []
      - expr: count by (alertname, severity, service) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - labels: '{alertname="OrderServiceMissesRecords", severity="page", service="archive"}'
            value: 1
          - labels: '{alertname="OrderTraceBehind", severity="ticket"}'
            value: 1

  - name: no order comes for a while
    interval: 1m
    input_series:
      - series: order_tracker_incidents{job="order-tracker", instance="a", kind="silence"}
        values: 0x9 1x20 0x10
      - series: order_tracker_incidents{job="order-tracker", instance="a", kind="failures"}
        values: 0x41
    promql_expr_test:
      - expr: count by (alertname, severity, kind) (ALERTS{alertstate="firing"})
        eval_time: 11m
        exp_samples: []
      - expr: count by (alertname, severity, kind) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="OrderIncident", severity="page", kind="silence"}'
            value: 1
      - expr: count by (alertname, severity, kind) (ALERTS{alertstate="firing"})
        eval_time: 35m
        exp_samples: []

  - name: a severe incident has an alert of its own
    interval: 1m
    input_series:
      - series: order_tracker_severe_incidents{job="order-tracker", instance="a", kind="stall"}
        values: 0x9 1x20
    promql_expr_test:
      - expr: count by (alertname, severity, kind) (ALERTS{alertstate="firing"})
        eval_time: 13m
        exp_samples:
          - labels: '{alertname="OrderIncidentSevere", severity="page", kind="stall"}'
            value: 1
