# Live streams: where encoders come in, the disk of the origin (origin.yaml), and the edges. For more viewers there are more edges:
# by the autoscaler, or before a large show by raising its minReplicas.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: media}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 100Gi}}} # 1.1 GB for an hour of recording
---
# RTMP_URL in .env names this service's address, if that is not the site's.
apiVersion: v1
kind: Service
metadata: {name: rtmp}
spec: {type: LoadBalancer, selector: {daemon: stage-media}, ports: [{name: rtmp, port: 1935}]}
---
# The origin serves while the stage in its pod restarts.
apiVersion: v1
kind: Service
metadata: {name: origin}
spec: {selector: {daemon: stage-media}, publishNotReadyAddresses: true, ports: [{name: origin, port: 8104}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: edge}
spec:
  selector: {matchLabels: {server: edge}}
  template:
    metadata: {labels: {server: edge}}
    spec:
      containers:
        - name: daemon
          image: coursegate-media
          command: [edge]
          env:
            - {name: MEDIA_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_TOKEN}}}
            - {name: TRUSTED_PROXIES, valueFrom: {secretKeyRef: {name: coursegate, key: TRUSTED_PROXIES}}}
            - {name: GATE_ADDRESS, value: "stage:8103"}
            - {name: ORIGIN_ADDRESS, value: "origin:8104"}
            - {name: RUNTIME_DIRECTORY, value: /cache}
            - {name: EDGE_WORKERS, value: "2"} # nginx would count the node's cores
          readinessProbe: {httpGet: {path: /ready, port: 8105}, periodSeconds: 5}
          lifecycle: {preStop: {exec: {command: [sleep, "5"]}}} # until the ingress has dropped this edge
          volumeMounts: [{name: cache, mountPath: /cache}]
      volumes: [{name: cache, emptyDir: {medium: Memory}}] # on a disk a viewer costs a third more
---
apiVersion: v1
kind: Service
metadata: {name: edge}
spec: {selector: {server: edge}, ports: [{name: media, port: 8105}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: edge}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: edge}
  minReplicas: 2
  maxReplicas: 20
  metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 300m}}}]
