# Order trackers as a StatefulSet. Each has its journal and state file on a volume of its own. Install with
# kubectl apply -f.
#
# Change first: the image (built by deploy/Dockerfile), the broker, TZ, and the number of replicas, which should not
# exceed the number of partitions. For a password: kubectl create secret generic order-tracker-kafka
# --from-literal=password=..., and uncomment kafka.properties below.
#
# The tracker has no livenessProbe: it exits by itself when it cannot continue, and a restart fixes neither Kafka nor
# orders that fail. It is not ready while its verdict is CRIT (monitor --check), so a rolling update waits for it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: order-tracker
  labels:
    app.kubernetes.io/name: order-tracker
data:
  order-tracker.yaml: |
    kafka:
      broker: kafka:9092
      topic: orders
      consumer_group: order-tracker-group
      # properties:
      #   security.protocol: SASL_SSL
      #   sasl.mechanism: SCRAM-SHA-512
      #   sasl.username: order-tracker
      #   sasl.password: ${file:/run/secrets/kafka/password}
    # With a handler of your own (processor.kind), this tries an order that fails again for six hours, while others go on.
    # retry:
    #   keep_trying: 6h
---
apiVersion: v1
kind: Service
metadata:
  name: order-tracker
  labels:
    app.kubernetes.io/name: order-tracker
spec:
  clusterIP: None
  selector:
    app.kubernetes.io/name: order-tracker
  ports:
    - name: metrics
      port: 9464
      targetPort: metrics
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: order-tracker
  labels:
    app.kubernetes.io/name: order-tracker
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # else `kubectl drain` waits while Kafka is unavailable
  selector:
    matchLabels:
      app.kubernetes.io/name: order-tracker
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: order-tracker
  labels:
    app.kubernetes.io/name: order-tracker
spec:
  replicas: 2
  serviceName: order-tracker
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: order-tracker
  template:
    metadata:
      labels:
        app.kubernetes.io/name: order-tracker
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      automountServiceAccountToken: false
      # Longer than tracker.drain_timeout_ms, whose default is 10 s.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: tracker
          image: order-tracker:0.11.0
          command: [tracker, --quiet, --config, /etc/order-tracker/order-tracker.yaml]
          env: &files
            # Next to the journal, where the exporter can read it. "-" sends the log to kubectl logs, but the lag is then unknown.
            - name: TRACKER_LOG_FILE
              value: /var/lib/order-tracker/tracker.log
            # Below the sizeLimit of the volume index, at which Kubernetes would evict the pod.
            - name: MONITOR_INDEX_MAX_MB
              value: "3800"
            # Your shop's time zone, such as Europe/Berlin. "Today", working days and order.holidays depend on it.
            - name: TZ
              value: UTC
          securityContext: &least
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          readinessProbe:
            exec:
              command: [monitor, --config, /etc/order-tracker/order-tracker.yaml, --no-history, --check, --fail-on, crit]
            initialDelaySeconds: 5
            periodSeconds: 15
            timeoutSeconds: 10
          resources:
            requests:
              cpu: 100m
              memory: 64Mi
            limits:
              memory: 512Mi
          volumeMounts:
            - name: journal
              mountPath: /var/lib/order-tracker
            - name: config
              mountPath: /etc/order-tracker
              readOnly: true
            - name: kafka
              mountPath: /run/secrets/kafka
              readOnly: true
            - name: index # the probe shares the store of the exporter
              mountPath: /var/cache/order-tracker
        - name: exporter
          image: order-tracker:0.11.0
          command: [monitor, --config, /etc/order-tracker/order-tracker.yaml, --listen, "0.0.0.0:9464"]
          env: *files
          securityContext: *least
          ports:
            - name: metrics
              containerPort: 9464
          # Not /health, which is about the tracker. The exporter is healthy if it answers.
          livenessProbe:
            httpGet:
              path: /metrics
              port: metrics
            periodSeconds: 30
            timeoutSeconds: 10
          readinessProbe:
            httpGet:
              path: /metrics
              port: metrics
            timeoutSeconds: 10
          resources:
            requests:
              cpu: 20m
              memory: 32Mi
              ephemeral-storage: 4Gi
            limits:
              memory: 256Mi
          volumeMounts:
            - name: journal
              mountPath: /var/lib/order-tracker
              readOnly: true
            - name: config
              mountPath: /etc/order-tracker
              readOnly: true
            - name: index
              mountPath: /var/cache/order-tracker
      volumes:
        # A cache: a new pod builds it again. A month of 100,000 orders a day fits (docs/performance.md).
        - name: index
          emptyDir:
            sizeLimit: 4Gi
        - name: config
          configMap:
            name: order-tracker
        - name: kafka
          secret:
            secretName: order-tracker-kafka
            optional: true
  volumeClaimTemplates:
    - metadata:
        name: journal
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
