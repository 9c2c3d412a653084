# A backup of the cluster of raft-server.yaml every six hours. server/docs/operating/deployment.md has the commands.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: raft-backups
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 20Gi} # for one backup more than --keep, and --min-free
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: raft-backup
spec:
  schedule: "17 */6 * * *"
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 18000
  jobTemplate:
    spec:
      backoffLimit: 3
      # No further backup starts while this one runs.
      activeDeadlineSeconds: 3600
      template:
        metadata:
          # With the label of the members, their services and their disruption budget would count this pod.
          labels: {app: raft-backup}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: backup
              image: raft-server:latest # as in raft-server.yaml
              args:
                - backup
                - --to=/backups
                - --keep=28
                - --min-free=64MiB
                - --timeout=2m
                - --endpoints=https://raft:8001
                - --tls-ca=/client/ca.pem
                - --token-file=/client/read.token
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              resources:
                requests: {cpu: 250m, memory: 384Mi}
                limits: {memory: 384Mi}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: client, mountPath: /client, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: raft-backups}
            - name: client
              secret: {secretName: raft-backup, defaultMode: 0440}
