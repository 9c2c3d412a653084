# Kubernetes 1.30 or later. The instances find each other by the name of this service.
apiVersion: v1
kind: Service
metadata:
  name: leadership-raft
spec:
  clusterIP: None
  # Pods that start or stop have to be listed, too. Without this line no group is bootstrapped.
  publishNotReadyAddresses: true
  selector:
    app: leadership
  ports:
    - name: raft
      port: 7001
---
apiVersion: v1
kind: Service
metadata:
  name: leadership
spec:
  selector:
    app: leadership
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: leadership
spec:
  replicas: 3
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: leadership
  template:
    metadata:
      labels:
        app: leadership
    spec:
      # Set no hostname: kube-dns gives one record for all pods that share it.
      # For preStop, running jobs, requests under way and the node: 5, 20, 30 and 8 s at most.
      terminationGracePeriodSeconds: 70
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # Each revision is spread by itself, or a rollout may leave two voters on one machine.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: leadership
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          matchLabelKeys: [pod-template-hash]
          labelSelector:
            matchLabels:
              app: leadership
      containers:
        - name: leadership
          image: webflux-leadership:latest
          imagePullPolicy: IfNotPresent
          env:
            - name: SPRING_PROFILES_ACTIVE
              value: discovery
            # Empty unless the cluster copies its nodes' zones to the pods. The voters then ignore zones.
            - name: REACTOR_RAFT_DISCOVERY_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
          ports:
            - name: http
              containerPort: 8080
            - name: raft
              containerPort: 7001
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            timeoutSeconds: 5
          # Ready once the pod is listed and has caught up. So a rollout stops no old pod before the new pod has the state.
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 2
          lifecycle:
            # Kubernetes needs a moment to send requests elsewhere.
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
              ephemeral-storage: 64Mi
            limits:
              memory: 512Mi
              ephemeral-storage: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            - name: tls
              mountPath: /tls
              readOnly: true
      volumes:
        # For the log, which no later process reads. It counts as memory of the pod. A larger state needs more.
        - name: tmp
          emptyDir:
            medium: Memory
            sizeLimit: 32Mi
        # The certificate with which the instances recognize each other. The README shows how to make this secret.
        - name: tls
          secret:
            secretName: leadership-members
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: leadership
spec:
  maxUnavailable: 1
  # A pod that is not ready must not hold up the drain of its machine.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: leadership
---
# Only the instances themselves need port 7001.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: leadership
spec:
  podSelector:
    matchLabels:
      app: leadership
  ingress:
    - ports:
        - port: 8080
    - from:
        - podSelector:
            matchLabels:
              app: leadership
      ports:
        - port: 7001
