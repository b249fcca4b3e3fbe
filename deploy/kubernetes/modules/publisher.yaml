# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: publisher, labels: {daemon: publisher}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: publisher}}
  template:
    metadata: {labels: {daemon: publisher}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [publisher]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_PUBLISHER}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_PUBLISHER}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8106"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_PUBLISHER}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MODEL_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_URL, optional: true}}}
            - {name: MODEL_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_KEY, optional: true}}}
            - {name: MODEL_NAME, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_NAME, optional: true}}}
            - {name: MODEL_API_TYPE, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_API_TYPE, optional: true}}}
            - {name: MODEL_MAX_TOKENS_PER_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_MAX_TOKENS_PER_DAY, optional: true}}}
            - {name: MODEL_IMAGE_NAME, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_IMAGE_NAME, optional: true}}}
            - {name: MODEL_IMAGE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_IMAGE_URL, optional: true}}}
            - {name: MODEL_IMAGE_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_IMAGE_KEY, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: publisher}
spec: {selector: {daemon: publisher}, ports: [{name: admin, port: 9080}, {name: inner, port: 8106}]}

# by hand
