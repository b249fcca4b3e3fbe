# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: monitor, labels: {daemon: monitor}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: monitor}}
  template:
    metadata: {labels: {daemon: monitor}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [monitor]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_MONITOR}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_MONITOR}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8099"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_MONITOR}}}
            - {name: GATEWAY_URL, value: "http://web-gateway:8080"}
            - {name: CANARY_STUDENT, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_STUDENT, optional: true}}}
            - {name: OTEL_EXPORTER_OTLP_ENDPOINT, valueFrom: {secretKeyRef: {name: coursegate, key: OTEL_EXPORTER_OTLP_ENDPOINT, optional: true}}}
            - {name: OTEL_EXPORTER_OTLP_HEADERS, valueFrom: {secretKeyRef: {name: coursegate, key: OTEL_EXPORTER_OTLP_HEADERS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: CANARY_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_SECONDS, optional: true}}}
            - {name: CANARY_VIDEO_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_VIDEO_SECONDS, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: monitor}
spec: {selector: {daemon: monitor}, ports: [{name: admin, port: 9080}, {name: inner, port: 8099}]}

# by hand
