# A trace of the orders through all services (docs/guides/trace.md), and its page for people: where is my order? It only reads
# from Kafka. Change the image and TZ, create the settings and the key of the page (16 characters or more), and
# install it:
#
#   KAFKA_BROKER=HOST:PORT tracker --discover >settings.yaml
#   kubectl create configmap order-trace --from-file=trace.yaml=settings.yaml
#   kubectl create secret generic order-trace --from-literal=page_key=...
#   kubectl apply -f deploy/kubernetes/trace.yaml
#   kubectl port-forward service/order-trace 9464    # then http://localhost:9464/ with that key
#
# kafka.broker in the settings must be an address that the pod can reach. For a password, run kubectl create secret
# generic order-tracker-kafka --from-literal=password=..., and set sasl.password: ${file:/run/secrets/kafka/password}.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: order-trace
  labels:
    app.kubernetes.io/name: order-trace
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 10Gi # change TRACKER_KEEP_MB with it
---
apiVersion: v1
kind: Service
metadata:
  name: order-trace
  labels:
    app.kubernetes.io/name: order-trace
spec:
  selector:
    app.kubernetes.io/name: order-trace
  ports:
    - name: page
      port: 9464
      targetPort: page
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-trace
  labels:
    app.kubernetes.io/name: order-trace
spec:
  replicas: 1 # one journal has one writer
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app.kubernetes.io/name: order-trace
  template:
    metadata:
      labels:
        app.kubernetes.io/name: order-trace
      annotations:
        # For kubectl exec and kubectl logs, since a patch may reorder the containers.
        kubectl.kubernetes.io/default-container: tracker
        prometheus.io/scrape: "true"
        prometheus.io/port: "9464"
    spec:
      automountServiceAccountToken: false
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
          image: order-tracker:0.18.0
          command: [tracker, --quiet, --config, /etc/order-tracker/trace.yaml]
          env:
            # Gives the commands of kubectl exec the settings of this pod.
            - name: CONFIG_FILE
              value: /etc/order-tracker/trace.yaml
            # The journal keeps no copy of a record, but it does keep the values of monitor.fields. These often are
            # customers' names and e-mail addresses. "none" leaves them out, and turns off the search by them and the
            # kinds of orders (docs/reference/security.md#personal-data).
            - name: TRACKER_EVENTS_PAYLOAD
              value: fields
            - name: TRACKER_EVENTS_FILE
              value: /var/lib/order-tracker/trace.events
            - name: TRACKER_LOG_FILE
              value: /var/lib/order-tracker/trace.log
            - name: TRACKER_LOG_TO_STDERR # for kubectl logs
              value: "true"
            # tracker.keep_mb: beyond this size, the oldest files of journal and log are deleted (docs/reference/files.md#limit-the-files).
            # Keep it at about three quarters of the volume journal, which has 10Gi, and change the two together.
            - name: TRACKER_KEEP_MB
              value: "8000"
            # For the commands of kubectl exec. Keep the next two equal to those of the page.
            - name: MONITOR_INDEX_MAX_MB
              value: "14000"
            - name: TZ
              value: UTC
          securityContext: &least
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 50m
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
            - name: index # those commands share the store of the page
              mountPath: /var/cache/order-tracker
            - name: temporary
              mountPath: /tmp
            - name: temporary
              mountPath: /var/tmp
        - name: page
          image: order-tracker:0.18.0
          command: [monitor, --config, /etc/order-tracker/trace.yaml, --listen, "0.0.0.0:9464"]
          env:
            # Gives the commands of kubectl exec the settings of this pod.
            - name: CONFIG_FILE
              value: /etc/order-tracker/trace.yaml
            - name: TRACKER_EVENTS_FILE
              value: /var/lib/order-tracker/trace.events
            - name: TRACKER_LOG_FILE
              value: /var/lib/order-tracker/trace.log
            # 1.75 times TRACKER_KEEP_MB, and below the sizeLimit of the volume index, at which Kubernetes would evict the pod.
            - name: MONITOR_INDEX_MAX_MB
              value: "14000"
            # Your shop's time zone, such as Europe/Berlin. "Today", working days and order.holidays depend on it.
            - name: TZ
              value: UTC
            - name: MONITOR_PAGE_KEY
              value: ${file:/run/secrets/page/page_key}
          securityContext: *least
          ports:
            - name: page
              containerPort: 9464
          startupProbe: # the page answers nothing while it reads the history
            httpGet:
              path: /metrics
              port: page
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 180
          livenessProbe:
            httpGet:
              path: /metrics
              port: page
            periodSeconds: 30
            timeoutSeconds: 10
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
              ephemeral-storage: 4Gi
            limits:
              memory: 512Mi
          volumeMounts:
            - name: journal
              mountPath: /var/lib/order-tracker
              readOnly: true
            - name: config
              mountPath: /etc/order-tracker
              readOnly: true
            - name: index
              mountPath: /var/cache/order-tracker
            - name: page
              mountPath: /run/secrets/page
              readOnly: true
            - name: temporary
              mountPath: /tmp
            - name: temporary
              mountPath: /var/tmp
      volumes:
        # The root is read-only, but a redrive and large questions to the monitor need temporary files.
        - name: temporary
          emptyDir: {}
        # A cache: a new pod builds it again. It may take 1.7 times the size of the journal, on the disk of the node.
        - name: index
          emptyDir:
            sizeLimit: 14Gi
        - name: journal
          persistentVolumeClaim:
            claimName: order-trace
        - name: config
          configMap:
            name: order-trace
        - name: kafka
          secret:
            secretName: order-tracker-kafka
            optional: true
        - name: page
          secret:
            secretName: order-trace
