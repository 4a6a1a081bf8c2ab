# The gradebook of all shards. It may also run while they are running, and says what is missing.
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbank-merge
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {volume: paxbank-class}
    spec:
      affinity: # on the machine that has the volume
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {labelSelector: {matchLabels: {volume: paxbank-class}}, topologyKey: kubernetes.io/hostname}
      restartPolicy: Never
      automountServiceAccountToken: false
      hostUsers: false
      securityContext:
        runAsUser: 0 # as the shards, whose files it reads
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: merge
          image: paxbank-grader
          command: [client, grade, merge, --suite, /suite/suite.yaml, --results, /class/results]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: class, mountPath: /class}
            - {name: suite, mountPath: /suite, readOnly: true}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: class, persistentVolumeClaim: {claimName: paxbank-class}}
        - {name: suite, configMap: {name: paxbank-suite}}
        - {name: temporary, emptyDir: {}}
