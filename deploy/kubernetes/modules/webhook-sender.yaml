# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: webhook-sender, labels: {daemon: webhook-sender}}
spec:
  replicas: 2
  selector: {matchLabels: {daemon: webhook-sender}}
  template:
    metadata: {labels: {daemon: webhook-sender}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [webhook-sender]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_WEBHOOK_SENDER}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_WEBHOOK_SENDER}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8095"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_WEBHOOK_SENDER}}}
            - {name: WEBHOOK_PRIVATE_ADDRESSES, valueFrom: {secretKeyRef: {name: coursegate, key: WEBHOOK_PRIVATE_ADDRESSES, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: webhook-sender}
spec: {selector: {daemon: webhook-sender}, ports: [{name: admin, port: 9080}, {name: inner, port: 8095}]}

# by hand
