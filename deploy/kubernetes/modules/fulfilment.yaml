# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fulfilment, labels: {daemon: fulfilment}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: fulfilment}}
  template:
    metadata: {labels: {daemon: fulfilment}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [fulfilment]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_FULFILMENT}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_FULFILMENT}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8098"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_FULFILMENT}}}
            - {name: MAX_STORAGE_MB_PER_BUYER, valueFrom: {secretKeyRef: {name: coursegate, key: MAX_STORAGE_MB_PER_BUYER, optional: true}}}
            - {name: MAX_STORAGE_MB_PER_PACKAGE, valueFrom: {secretKeyRef: {name: coursegate, key: MAX_STORAGE_MB_PER_PACKAGE, optional: true}}}
            - {name: MAX_STORAGE_MB_PER_AUTHOR, valueFrom: {secretKeyRef: {name: coursegate, key: MAX_STORAGE_MB_PER_AUTHOR, optional: true}}}
            - {name: MAX_STORAGE_MB, valueFrom: {secretKeyRef: {name: coursegate, key: MAX_STORAGE_MB, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: fulfilment}
spec: {selector: {daemon: fulfilment}, ports: [{name: admin, port: 9080}, {name: inner, port: 8098}]}

# by hand
