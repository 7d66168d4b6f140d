# The key-value server with etcd's API. See docs/operate/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: tenet-kv
spec:
  selector: {app: tenet-kv}
  ports:
    - {name: client, port: 2379, targetPort: client}
---
apiVersion: v1
kind: Service
metadata:
  name: tenet-kv-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes get ready only after they have found each other
  selector: {app: tenet-kv}
  ports:
    - {name: peer, port: 2380, targetPort: peer}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: tenet-kv
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: tenet-kv}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: tenet-kv
spec:
  replicas: 3 # at least the founders
  serviceName: tenet-kv-peers
  podManagementPolicy: Parallel # no node gets ready alone
  selector:
    matchLabels: {app: tenet-kv}
  template:
    metadata:
      labels: {app: tenet-kv}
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
            matchLabels: {app: tenet-kv}
      containers:
        - name: tenet-kv
          image: registry.example.com/tenet-kv:1
          args:
            - serve
            - --name=$(POD_NAME)
            - --founders=tenet-kv-0,tenet-kv-1,tenet-kv-2
            - --seeds=tenet-kv-peers.$(POD_NAMESPACE).svc:2380
            - --advertise=$(POD_IP):2380
            - --listen=:2380
            - --dir=/data/node
            - --cluster=tenet-kv
            - --cert=/certs/peer/tls.crt
            - --key=/certs/peer/tls.key
            - --ca=/certs/peer/ca.crt
            - --client-listen=:2379
            - --advertise-client-urls=https://$(POD_NAME).tenet-kv-peers.$(POD_NAMESPACE).svc:2379
            - --client-cert=/certs/server/tls.crt
            - --client-key=/certs/server/tls.key
            - --client-ca=/certs/server/ca.crt
            - --http=:2381
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            - {name: GOMEMLIMIT, value: 900MiB} # a goal for the garbage collector: keep it below the request
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: monitor, containerPort: 2381}
          startupProbe: # it also passes while the start waits, as for "tenet node init"
            httpGet: {path: /live, port: monitor}
            periodSeconds: 2
            failureThreshold: 1800
          livenessProbe: # needs no quorum
            httpGet: {path: /live, port: monitor}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: monitor}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 2Gi} # with room for a very large response
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: peer, mountPath: /certs/peer, readOnly: true}
            - {name: server, mountPath: /certs/server, readOnly: true}
      volumes:
        - {name: peer, secret: {secretName: tenet-kv-peer}}
        - {name: server, secret: {secretName: tenet-kv-server}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
