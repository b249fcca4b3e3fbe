# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: billing, labels: {daemon: billing}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: billing}}
  template:
    metadata: {labels: {daemon: billing}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [billing]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_BILLING}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_BILLING}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8097"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_BILLING}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: ORDER_RETENTION_YEARS, valueFrom: {secretKeyRef: {name: coursegate, key: ORDER_RETENTION_YEARS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: YOOKASSA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: YOOKASSA_URL, optional: true}}}
            - {name: STRIPE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STRIPE_URL, optional: true}}}
            - {name: CRYPTO_PAY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: CRYPTO_PAY_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: billing}
spec: {selector: {daemon: billing}, ports: [{name: admin, port: 9080}, {name: inner, port: 8097}]}

# by hand
