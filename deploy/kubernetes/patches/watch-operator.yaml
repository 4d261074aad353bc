# Lets operators pause, give up, retry, send again, dismiss, close and note from the page of ../watch.yaml. The page gets
# the watcher's login to Kafka, for its redrives. The key must differ from that of the page.
#
#   kubectl create secret generic order-watch-operator --from-literal=operator_key=...
#
# Then uncomment the last line of the kustomization, and apply that again. An overlay lists this folder under
# `components` instead.
#
# The journal stays read-only for the page. It can write only to the two files of actions.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: order-watch
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 60 # a running redrive waits for its records in flight
      initContainers:
        # Kubernetes would create a missing subPath as a folder. Our own image has no shell.
        - name: files-of-actions
          image: busybox:1.38
          workingDir: /var/lib/order-tracker
          command: [sh, -c, umask 027 && touch -a tracker.events.actions tracker.events.dismissed]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: journal
              mountPath: /var/lib/order-tracker
      containers:
        - name: tracker # named so that it stays first, for patches that count the containers
        - name: page
          env:
            - name: MONITOR_OPERATOR_KEY
              value: ${file:/run/secrets/operator/operator_key}
          volumeMounts:
            - name: journal # named again so that it is mounted before the files in it
              mountPath: /var/lib/order-tracker
              readOnly: true
            - name: journal
              mountPath: /var/lib/order-tracker/tracker.events.actions
              subPath: tracker.events.actions
            - name: journal
              mountPath: /var/lib/order-tracker/tracker.events.dismissed
              subPath: tracker.events.dismissed
            - name: kafka
              mountPath: /run/secrets/kafka
              readOnly: true
            - name: operator
              mountPath: /run/secrets/operator
              readOnly: true
      volumes:
        - name: operator
          secret:
            secretName: order-watch-operator
