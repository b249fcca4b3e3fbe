# Written by deploy/docker/write-compose, until "by hand".
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: guest-list, labels: {daemon: guest-list}}
spec:
  replicas: 1
  selector: {matchLabels: {daemon: guest-list}}
  template:
    metadata: {labels: {daemon: guest-list}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [guest-list]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_GUEST_LIST}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_GUEST_LIST}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INTERNAL_PORT, value: "8096"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_GUEST_LIST}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: guest-list}
spec: {selector: {daemon: guest-list}, ports: [{name: admin, port: 9080}, {name: inner, port: 8096}]}

# by hand
