# A cluster of three members. server/docs/operating/deployment.md has the commands. To have two clusters in one namespace, replace the
# name "raft" throughout.
apiVersion: v1
kind: Service
metadata:
  name: raft-peers
  labels: {app: raft}
spec:
  # Each member gets a name of its own, raft-0.raft-peers for instance. Members need each other before any of them is ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: raft}
  ports:
    - {name: peer, port: 7001}
---
apiVersion: v1
kind: Service
metadata:
  name: raft
  labels: {app: raft}
spec:
  selector: {app: raft}
  ports:
    - {name: http, port: 8001}
    - {name: rsocket, port: 9001}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raft
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: raft}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raft
  labels: {app: raft}
spec:
  replicas: 3
  serviceName: raft-peers
  # All start at once: none is ready alone.
  podManagementPolicy: Parallel
  # A rolling update would stop a member even while another one is down. server/docs/operating/deployment.md has the commands that wait.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app: raft}
  template:
    metadata:
      labels: {app: raft}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9101"
    spec:
      # Otherwise Kubernetes sets variables such as RAFT_PORT, which look like settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      # A leader hands over first. That takes seconds.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: raft}
      containers:
        - name: raft-server
          image: raft-server:latest # built from ../container/Containerfile
          args: [serve]
          env:
            - name: RAFT_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - {name: RAFT_CLUSTER_ID, value: prod}
            - {name: RAFT_PEER_LISTEN, value: "0.0.0.0:7001"}
            - {name: RAFT_PEER_ADVERTISE, value: "$(RAFT_ID).raft-peers:7001"}
            - {name: RAFT_HTTP_LISTEN, value: "0.0.0.0:8001"}
            - {name: RAFT_HTTP_ADVERTISE, value: "$(RAFT_ID).raft-peers:8001"}
            - {name: RAFT_RSOCKET_LISTEN, value: "0.0.0.0:9001"}
            # Java clients of all namespaces go to the leader by this name. The certificate must have it.
            - {name: RAFT_RSOCKET_ADVERTISE, value: "$(RAFT_ID).raft-peers.$(POD_NAMESPACE).svc:9001"}
            - {name: RAFT_METRICS_LISTEN, value: "0.0.0.0:9101"}
            # These three start the cluster. Do not change them when you scale: further members ask to join.
            - name: RAFT_INITIAL_CLUSTER
              value: raft-0=raft-0.raft-peers:7001,raft-1=raft-1.raft-peers:7001,raft-2=raft-2.raft-peers:7001
            - {name: RAFT_JOIN, value: "raft-0.raft-peers:7001,raft-1.raft-peers:7001,raft-2.raft-peers:7001"}
            - {name: RAFT_PEER_TLS_CERT, value: /tls/cert.pem}
            - {name: RAFT_PEER_TLS_KEY, value: /tls/key.pem}
            - {name: RAFT_PEER_TLS_CA, value: /tls/ca.pem}
            - {name: RAFT_HTTP_TLS_CERT, value: /tls/cert.pem}
            - {name: RAFT_HTTP_TLS_KEY, value: /tls/key.pem}
            - {name: RAFT_HTTP_TOKENS, value: /tls/tokens}
          ports:
            - {name: peer, containerPort: 7001}
            - {name: http, containerPort: 8001}
            - {name: rsocket, containerPort: 9001}
            - {name: metrics, containerPort: 9101}
          # Java may take long to start on a busy machine.
          startupProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 2
            failureThreshold: 150
          # Fails only where a restart helps; a log that is read back for long does not.
          livenessProbe:
            httpGet: {path: /livez, port: metrics}
            periodSeconds: 10
            failureThreshold: 3
          # Ready once it has caught up with its leader: so updates wait for that, and so do evictions.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
          # A member that stops refuses requests, and Kubernetes needs a moment to send them elsewhere.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tls, mountPath: /tls, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tls
          secret: {secretName: raft-tls, defaultMode: 0440}
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
