# Grades a class in 16 shards, 4 at a time. README.md says how to begin.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: paxbank-class # submissions/NAME/…, and the results
spec:
  # Volumes for many machines are usually NFS, which a pod with hostUsers: false cannot mount.
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: paxbank-suite
data:
  suite.yaml: |
    sections:
      - {name: Basics, testset: basics.csv, points: 100}
  basics.csv: |
    Set Number,Transactions,Live Nodes
    1,"(1, 2, 3)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"
    ,"(1, 3001, 3)",
---
apiVersion: batch/v1
kind: Job
metadata:
  name: paxbank-grade
spec:
  suspend: true # until the submissions are in the volume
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
          command: [sh, -c, "client grade /class/submissions/* --suite /suite/suite.yaml --results /class/results --fetch --shard auto/16 || [ $? -eq 2 ]"]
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
            - {name: suite, mountPath: /suite, readOnly: true}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - {name: class, persistentVolumeClaim: {claimName: paxbank-class}}
        - {name: suite, configMap: {name: paxbank-suite, defaultMode: 0400}}
        - {name: temporary, emptyDir: {sizeLimit: 8Gi}}
---
# Holds the volume open, to copy submissions in and results out.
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
      containers:
        - name: files
          image: paxbank-grader
          command: [sleep, infinity]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: class, mountPath: /class}
      volumes:
        - {name: class, persistentVolumeClaim: {claimName: paxbank-class}}
