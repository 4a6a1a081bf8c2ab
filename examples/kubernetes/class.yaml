# Grades a class in 16 shards, 4 at a time. README.md says how to begin.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: paxbank-class # suite/, submissions/ and results/
spec:
  # Volumes for many machines are usually NFS, which a pod with hostUsers: false cannot mount.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbank-grade
spec:
  suspend: true # until the suite and the submissions are in the volume
  completionMode: Indexed
  completions: 16 # the number in --shard, too
  parallelism: 4
  backoffLimitPerIndex: 3 # a shard that is started again goes on where it was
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
      # Root of the pod is nobody on its machine. It runs every program of a submission as a
      # user of its own, so that none reaches the suite, the results or other submissions; for
      # that it keeps the rights below. All other rules of the restricted standard hold.
      hostUsers: false
      securityContext:
        runAsUser: 0
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: grade
          image: paxbank-grader
          # Exit code 2: some submissions need a look, which another try would not change.
          command: [sh, -c, "paxbank grade /class/submissions/* --suite /class/suite/suite.yaml --results /class/results --fetch --shard auto/16 || [ $? -eq 2 ]"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID]
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {cpu: "2", memory: 4Gi}
          volumeMounts:
            - {name: class, mountPath: /class}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: class, persistentVolumeClaim: {claimName: paxbank-class}}
        - {name: temporary, emptyDir: {sizeLimit: 8Gi}}
---
# Holds the volume open, to copy files in and out and to merge the shards.
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbank-files
spec:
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
        runAsUser: 0
        seccompProfile: {type: RuntimeDefault}
      terminationGracePeriodSeconds: 1 # as the first process, sleep ignores SIGTERM
      containers:
        - name: files
          image: paxbank-grader
          command: [sleep, infinity]
          workingDir: /class
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL], add: [DAC_OVERRIDE]} # to remove read-only folders of submissions
          volumeMounts:
            - {name: class, mountPath: /class}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: class, persistentVolumeClaim: {claimName: paxbank-class}}
        - {name: temporary, emptyDir: {}}
