# A bank of nine nodes in three clusters, with mutual TLS. README.md says how to begin.
apiVersion: v1
kind: ConfigMap
metadata:
  name: bank
data:
  bank.yaml: |
    clusters:
      - id: c1
        nodes: [{id: n1, address: 'bank-0.bank:7000'}, {id: n2, address: 'bank-1.bank:7000'}, {id: n3, address: 'bank-2.bank:7000'}]
        first_item: 1
        last_item: 3000
      - id: c2
        nodes: [{id: n4, address: 'bank-3.bank:7000'}, {id: n5, address: 'bank-4.bank:7000'}, {id: n6, address: 'bank-5.bank:7000'}]
        first_item: 3001
        last_item: 6000
      - id: c3
        nodes: [{id: n7, address: 'bank-6.bank:7000'}, {id: n8, address: 'bank-7.bank:7000'}, {id: n9, address: 'bank-8.bank:7000'}]
        first_item: 6001
        last_item: 9000
    initial_balance: 10
---
# Nodes find each other before they are ready, and clients choose the leader themselves, so there
# is no address for all of them.
apiVersion: v1
kind: Service
metadata:
  name: bank
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: bank}
  ports:
    - {name: grpc, port: 7000}
---
# Every cluster needs a majority: one node at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bank
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: bank}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bank
spec:
  serviceName: bank
  replicas: 9
  podManagementPolicy: Parallel # a new bank begins once all nodes are there
  # With Parallel, a rolling update would stop a pod while another one of its cluster is down. README.md has safe steps.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: bank}
  template:
    metadata:
      labels: {app: bank}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: bank}}}
      initContainers:
        # Gives a node its own certificate, and none of the others.
        - name: certificate
          image: paxbank-server
          command: [sh, -c, "exec tar -xf /certificates/certs.tar -C /tls --strip-components=1 n$((${HOSTNAME##*-} + 1))"]
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: certificates, mountPath: /certificates, readOnly: true}
            - {name: tls, mountPath: /tls}
      containers:
        - name: server
          image: paxbank-server
          command: [sh, -c, "exec paxbank-server --id n$((${HOSTNAME##*-} + 1)) --listen $IP:7000 --data /data/node --topology /config/bank.yaml --tls /tls --metrics $IP:9090 --log-json"]
          env:
            - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          resources:
            requests: {cpu: "1", memory: 512Mi}
            limits: {memory: 2Gi}
          ports:
            - {name: grpc, containerPort: 7000}
            - {name: metrics, containerPort: 9090}
          # A pod is ready when its node votes and has caught up. The steps of an upgrade wait for that.
          readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 3}
          livenessProbe: {httpGet: {path: /metrics, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: tls, mountPath: /tls, readOnly: true}
      volumes:
        - {name: config, configMap: {name: bank}}
        - {name: certificates, secret: {secretName: bank-certificates}}
        - {name: tls, emptyDir: {medium: Memory}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
