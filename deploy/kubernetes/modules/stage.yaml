# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stage, labels: {daemon: stage}}
spec:
  selector: {matchLabels: {daemon: stage}}
  template:
    metadata: {labels: {daemon: stage}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [stage]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_STAGE}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_STAGE}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8102"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_STAGE}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: MEDIA_CALLBACK_PORT, value: "8103"}
            - {name: MEDIA_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_TOKEN}}}
            - {name: RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: RTMP_URL, optional: true}}}
            - {name: ORIGIN_URL, value: "http://origin:8104"}
            - {name: RECORDING_MIN_FREE_PERCENT, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_MIN_FREE_PERCENT, optional: true}}}
            - {name: RECORDING_RETENTION_DAYS, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_RETENTION_DAYS, optional: true}}}
            - {name: ORIGIN_RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: ORIGIN_RTMP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: BOOMSTREAM_UPLOAD_FIELD, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_UPLOAD_FIELD, optional: true}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stage-media, labels: {daemon: stage-media}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: stage-media}}
  template:
    metadata: {labels: {daemon: stage-media}}
    spec:
      containers:
        - name: daemon
          image: coursegate-media
          command: [stage]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_STAGE}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_STAGE}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8102"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_STAGE}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: MEDIA_CALLBACK_PORT, value: "8103"}
            - {name: MEDIA_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_TOKEN}}}
            - {name: RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: RTMP_URL, optional: true}}}
            - {name: ORIGIN_URL, value: "http://127.0.0.1:8104"}
            - {name: MEDIA_DIR, value: "/media"}
            - {name: RECORDING_MIN_FREE_PERCENT, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_MIN_FREE_PERCENT, optional: true}}}
            - {name: RECORDING_RETENTION_DAYS, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_RETENTION_DAYS, optional: true}}}
            - {name: ORIGIN_RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: ORIGIN_RTMP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: BOOMSTREAM_UPLOAD_FIELD, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_UPLOAD_FIELD, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: stage}
spec: {selector: {daemon: stage}, ports: [{name: admin, port: 9080}, {name: inner, port: 8102}, {name: gate, port: 8103}]}

# by hand
---
# Each viewer of a live stream asks stage every four seconds.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: stage}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: stage}
  minReplicas: 2
  maxReplicas: 4
  metrics: [{type: Resource, resource: {name: cpu, target: {type: AverageValue, averageValue: 500m}}}]
---
# Live streams: where encoders come in, the disk of the origin (../base/origin.yaml), and the edges. For more viewers there are more edges:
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
spec:
  type: LoadBalancer
  externalTrafficPolicy: Local # keeps the senders' addresses, by which the RTMP guard shares its connections
  selector: {daemon: stage-media}
  ports: [{name: rtmp, port: 1935}]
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
metadata:
  name: edge
  annotations: # a viewer stays with one edge, which keeps the gate's answer
    traefik.ingress.kubernetes.io/service.sticky.cookie: "true"
    traefik.ingress.kubernetes.io/service.sticky.cookie.secure: "true"
    traefik.ingress.kubernetes.io/service.sticky.cookie.httponly: "true"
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
---
# Viewers of live streams. Their paths hold tokens, so there is no access log.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: media
  annotations:
    traefik.ingress.kubernetes.io/router.entrypoints: websecure
    traefik.ingress.kubernetes.io/router.tls: "true"
    traefik.ingress.kubernetes.io/router.observability.accesslogs: "false"
spec:
  ingressClassName: traefik
  tls: [{hosts: [learn.example.org], secretName: site-certificate}]
  rules:
    - host: learn.example.org
      http:
        paths:
          - {path: /media/, pathType: Prefix, backend: {service: {name: edge, port: {number: 8105}}}}
