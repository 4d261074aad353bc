# Lets operators send again, dismiss, close and note from the page of ../trace.yaml. Copy the trace's settings to
# redrive.yaml, and put in a login that may write (docs/reference/security.md). The key must differ from that of the page.
#
#   kubectl create secret generic order-trace-operator --from-literal=operator_key=... --from-file=redrive.yaml
#   kubectl patch deployment order-trace --patch-file deploy/kubernetes/patches/trace-operator.yaml
#
# The journal stays read-only for the page. It can write only to the two files of actions.
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 60 # a running redrive waits for its records in flight
      initContainers:
        # Kubernetes would create a missing subPath as a folder. Our own image has no shell.
        - name: files-of-actions
          image: busybox:1.38
          workingDir: /var/lib/order-tracker
          command: [sh, -c, umask 027 && touch -a trace.events.actions trace.events.dismissed]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: journal
              mountPath: /var/lib/order-tracker
      containers:
        - name: page
          env:
            - name: MONITOR_OPERATOR_KEY
              value: ${file:/run/secrets/operator/operator_key}
            - name: MONITOR_PRODUCER_SETTINGS
              value: /run/secrets/operator/redrive.yaml
          volumeMounts:
            - name: journal # named again so that it is mounted before the files in it
              mountPath: /var/lib/order-tracker
              readOnly: true
            - name: journal
              mountPath: /var/lib/order-tracker/trace.events.actions
              subPath: trace.events.actions
            - name: journal
              mountPath: /var/lib/order-tracker/trace.events.dismissed
              subPath: trace.events.dismissed
            - name: operator
              mountPath: /run/secrets/operator
              readOnly: true
      volumes:
        - name: operator
          secret:
            secretName: order-trace-operator
