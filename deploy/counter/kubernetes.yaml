# The program of examples/counter. See docs/operate/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: counter
spec:
  selector: {app: counter}
  ports:
    - {name: client, port: 8080, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  name: counter-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes get ready only after they have found each other
  selector: {app: counter}
  ports:
    - {name: peer, port: 7000, targetPort: peer}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: counter
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: counter}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: counter
spec:
  replicas: 3 # at least the founders
  serviceName: counter-peers
  podManagementPolicy: Parallel # no node gets ready alone
  selector:
    matchLabels: {app: counter}
  template:
    metadata:
      labels: {app: counter}
    spec:
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          # A drained pod waits for a machine of its own. With fewer than three machines, delete this line.
          minDomains: 3
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {app: counter}
      containers:
        - name: counter
          image: registry.example.com/counter:1
          args:
            - --name=$(POD_NAME)
            - --founders=counter-0,counter-1,counter-2
            - --seeds=counter-peers.$(POD_NAMESPACE).svc:7000
            - --advertise=$(POD_IP):7000
            - --listen=:7000
            - --dir=/data/node
            - --cluster=counter
            - --cert=/certs/peer/tls.crt
            - --key=/certs/peer/tls.key
            - --ca=/certs/peer/ca.crt
            - --http=:8080
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: GOMEMLIMIT, value: 230MiB} # a goal for the garbage collector: keep it below the request
          ports:
            - {name: client, containerPort: 8080}
            - {name: peer, containerPort: 7000}
          startupProbe: # an empty node responds once "tenet node init" has created its cluster, or it has joined one
            httpGet: {path: /node/live, port: client}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe: # needs no quorum
            httpGet: {path: /node/live, port: client}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /node/ready, port: client}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: peer, mountPath: /certs/peer, readOnly: true}
      volumes:
        - {name: peer, secret: {secretName: counter-peer}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
