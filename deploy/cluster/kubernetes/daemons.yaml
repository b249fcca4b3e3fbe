# Written by deploy/docker/write-compose.
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: billing, labels: {daemon: billing}}
spec:
  selector: {matchLabels: {daemon: billing}}
  template:
    metadata: {labels: {daemon: billing}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [billing]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8097"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_BILLING}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: YOOKASSA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: YOOKASSA_URL, optional: true}}}
            - {name: STRIPE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STRIPE_URL, optional: true}}}
            - {name: CRYPTO_PAY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: CRYPTO_PAY_URL, optional: true}}}
            - {name: ORDERS_KEPT_YEARS, valueFrom: {secretKeyRef: {name: coursegate, key: ORDERS_KEPT_YEARS, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: billing}
spec: {selector: {daemon: billing}, ports: [{name: admin, port: 9080}, {name: inner, port: 8097}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: boomstream-grant, labels: {daemon: boomstream-grant}}
spec:
  selector: {matchLabels: {daemon: boomstream-grant}}
  template:
    metadata: {labels: {daemon: boomstream-grant}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [boomstream-grant]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_BOOMSTREAM_GRANT}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_BOOMSTREAM_GRANT}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: BOOMSTREAM_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_URL, optional: true}}}
            - {name: BOOMSTREAM_REQUESTS_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_REQUESTS_PER_SECOND, optional: true}}}
            - {name: BOOMSTREAM_CONCURRENCY, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_CONCURRENCY, optional: true}}}
            - {name: BOOMSTREAM_DEADLINE_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_DEADLINE_SECONDS, optional: true}}}
            - {name: BOOMSTREAM_AUDIT_BUDGET, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_AUDIT_BUDGET, optional: true}}}
            - {name: BOOMSTREAM_MOVES_AT_ONCE, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_MOVES_AT_ONCE, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: boomstream-grant}
spec: {selector: {daemon: boomstream-grant}, ports: [{name: admin, port: 9080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: box-office, labels: {daemon: box-office}}
spec:
  selector: {matchLabels: {daemon: box-office}}
  template:
    metadata: {labels: {daemon: box-office}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [box-office]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_BOX_OFFICE}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_BOX_OFFICE}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8101"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_BOX_OFFICE}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
---
apiVersion: v1
kind: Service
metadata: {name: box-office}
spec: {selector: {daemon: box-office}, ports: [{name: admin, port: 9080}, {name: inner, port: 8101}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: fulfilment, labels: {daemon: fulfilment}}
spec:
  selector: {matchLabels: {daemon: fulfilment}}
  template:
    metadata: {labels: {daemon: fulfilment}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [fulfilment]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8098"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_FULFILMENT}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: STORED_MB_PER_BUYER, valueFrom: {secretKeyRef: {name: coursegate, key: STORED_MB_PER_BUYER, optional: true}}}
            - {name: STORED_MB_PER_PACKAGE, valueFrom: {secretKeyRef: {name: coursegate, key: STORED_MB_PER_PACKAGE, optional: true}}}
            - {name: STORED_MB_PER_AUTHOR, valueFrom: {secretKeyRef: {name: coursegate, key: STORED_MB_PER_AUTHOR, optional: true}}}
            - {name: STORED_MB_IN_ALL, valueFrom: {secretKeyRef: {name: coursegate, key: STORED_MB_IN_ALL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: fulfilment}
spec: {selector: {daemon: fulfilment}, ports: [{name: admin, port: 9080}, {name: inner, port: 8098}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: guest-list, labels: {daemon: guest-list}}
spec:
  selector: {matchLabels: {daemon: guest-list}}
  template:
    metadata: {labels: {daemon: guest-list}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [guest-list]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8096"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_GUEST_LIST}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: guest-list}
spec: {selector: {daemon: guest-list}, ports: [{name: admin, port: 9080}, {name: inner, port: 8096}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: monitor, labels: {daemon: monitor}}
spec:
  selector: {matchLabels: {daemon: monitor}}
  template:
    metadata: {labels: {daemon: monitor}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [monitor]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8099"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_MONITOR}}}
            - {name: GATEWAY_URL, value: "http://web-gateway:8080"}
            - {name: CANARY_STUDENT, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_STUDENT, optional: true}}}
            - {name: CANARY_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_SECONDS, optional: true}}}
            - {name: CANARY_VIDEO_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_VIDEO_SECONDS, optional: true}}}
            - {name: ACCESS_TARGET_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: ACCESS_TARGET_SECONDS, optional: true}}}
            - {name: OTEL_EXPORTER_OTLP_ENDPOINT, valueFrom: {secretKeyRef: {name: coursegate, key: OTEL_EXPORTER_OTLP_ENDPOINT, optional: true}}}
            - {name: OTEL_EXPORTER_OTLP_HEADERS, valueFrom: {secretKeyRef: {name: coursegate, key: OTEL_EXPORTER_OTLP_HEADERS, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: monitor}
spec: {selector: {daemon: monitor}, ports: [{name: admin, port: 9080}, {name: inner, port: 8099}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: publisher, labels: {daemon: publisher}}
spec:
  selector: {matchLabels: {daemon: publisher}}
  template:
    metadata: {labels: {daemon: publisher}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [publisher]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8106"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_PUBLISHER}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MODEL_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_URL, optional: true}}}
            - {name: MODEL_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_KEY, optional: true}}}
            - {name: MODEL_NAME, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_NAME, optional: true}}}
            - {name: MODEL_KIND, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_KIND, optional: true}}}
            - {name: MODEL_TOKENS_A_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_TOKENS_A_DAY, optional: true}}}
            - {name: MODEL_PICTURE_NAME, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_PICTURE_NAME, optional: true}}}
            - {name: MODEL_PICTURE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_PICTURE_URL, optional: true}}}
            - {name: MODEL_PICTURE_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: MODEL_PICTURE_KEY, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: publisher}
spec: {selector: {daemon: publisher}, ports: [{name: admin, port: 9080}, {name: inner, port: 8106}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: rewards, labels: {daemon: rewards}}
spec:
  selector: {matchLabels: {daemon: rewards}}
  template:
    metadata: {labels: {daemon: rewards}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [rewards]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_REWARDS}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_REWARDS}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8100"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_REWARDS}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: GIFTS_STARS_A_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: GIFTS_STARS_A_DAY, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: rewards}
spec: {selector: {daemon: rewards}, ports: [{name: admin, port: 9080}, {name: inner, port: 8100}]}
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8102"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_STAGE}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: GATE_PORT, value: "8103"}
            - {name: MEDIA_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_TOKEN}}}
            - {name: DEVICES_PER_TICKET, valueFrom: {secretKeyRef: {name: coursegate, key: DEVICES_PER_TICKET, optional: true}}}
            - {name: RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: RTMP_URL, optional: true}}}
            - {name: ORIGIN_URL, value: "http://origin:8104"}
            - {name: RECORDING_MIN_FREE_PERCENT, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_MIN_FREE_PERCENT, optional: true}}}
            - {name: RECORDING_KEEP_DAYS, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_KEEP_DAYS, optional: true}}}
            - {name: BOOMSTREAM_UPLOAD_FIELD, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_UPLOAD_FIELD, optional: true}}}
            - {name: ORIGIN_RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: ORIGIN_RTMP_URL, optional: true}}}
            - {name: FILMINGS_AT_ONCE, valueFrom: {secretKeyRef: {name: coursegate, key: FILMINGS_AT_ONCE, optional: true}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stage-media, labels: {daemon: stage-media}}
spec:
  selector: {matchLabels: {daemon: stage-media}}
  template:
    metadata: {labels: {daemon: stage-media}}
    spec:
      containers:
        - name: daemon
          image: coursegate-media
          command: [stage]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8102"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_STAGE}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: GATE_PORT, value: "8103"}
            - {name: MEDIA_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_TOKEN}}}
            - {name: DEVICES_PER_TICKET, valueFrom: {secretKeyRef: {name: coursegate, key: DEVICES_PER_TICKET, optional: true}}}
            - {name: RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: RTMP_URL, optional: true}}}
            - {name: ORIGIN_URL, value: "http://127.0.0.1:8104"}
            - {name: MEDIA_DIR, value: "/media"}
            - {name: RECORDING_MIN_FREE_PERCENT, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_MIN_FREE_PERCENT, optional: true}}}
            - {name: RECORDING_KEEP_DAYS, valueFrom: {secretKeyRef: {name: coursegate, key: RECORDING_KEEP_DAYS, optional: true}}}
            - {name: BOOMSTREAM_UPLOAD_FIELD, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_UPLOAD_FIELD, optional: true}}}
            - {name: ORIGIN_RTMP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: ORIGIN_RTMP_URL, optional: true}}}
            - {name: FILMINGS_AT_ONCE, valueFrom: {secretKeyRef: {name: coursegate, key: FILMINGS_AT_ONCE, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: stage}
spec: {selector: {daemon: stage}, ports: [{name: admin, port: 9080}, {name: inner, port: 8102}, {name: gate, port: 8103}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stepik-sync, labels: {daemon: stepik-sync}}
spec:
  selector: {matchLabels: {daemon: stepik-sync}}
  template:
    metadata: {labels: {daemon: stepik-sync}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [stepik-sync]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_STEPIK_SYNC}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_STEPIK_SYNC}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_ID, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: STEPIK_REQUESTS_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_REQUESTS_PER_SECOND, optional: true}}}
            - {name: STEPIK_CONCURRENCY, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CONCURRENCY, optional: true}}}
            - {name: STEPIK_SWEEP_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_SWEEP_SECONDS, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: stepik-sync}
spec: {selector: {daemon: stepik-sync}, ports: [{name: admin, port: 9080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: telegram-bot, labels: {daemon: telegram-bot}}
spec:
  selector: {matchLabels: {daemon: telegram-bot}}
  template:
    metadata: {labels: {daemon: telegram-bot}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [telegram-bot]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_TELEGRAM_BOT}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_TELEGRAM_BOT}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: INNER_PORT, value: "8094"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_TELEGRAM_BOT}}}
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
            - {name: GATEWAY_URL, value: "http://web-gateway:8080"}
            - {name: GIFTS_STARS_A_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: GIFTS_STARS_A_DAY, optional: true}}}
            - {name: TELEGRAM_WEB_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEB_URL, optional: true}}}
            - {name: SMTP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_CA_FILE, optional: true}}}
            - {name: TELEGRAM_API_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_API_URL, optional: true}}}
            - {name: TELEGRAM_BOT_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_COURSES, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_COURSES, optional: true}}}
            - {name: TELEGRAM_BOT_WEBHOOK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_WEBHOOK_URL, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_COURSES, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_COURSES, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_WEBHOOK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_WEBHOOK_URL, optional: true}}}
            - {name: TELEGRAM_BOTS, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOTS, optional: true}}}
            - {name: TELEGRAM_WEBHOOK_PORT, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEBHOOK_PORT, optional: true}}}
            - {name: TELEGRAM_MESSAGES_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_MESSAGES_PER_SECOND, optional: true}}}
            - {name: TELEGRAM_CHAT_MESSAGES_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_CHAT_MESSAGES_PER_SECOND, optional: true}}}
            - {name: TELEGRAM_GROUP_MESSAGES_PER_MINUTE, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_GROUP_MESSAGES_PER_MINUTE, optional: true}}}
            - {name: GIFTS_POLL_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: GIFTS_POLL_SECONDS, optional: true}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: SMTP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: telegram-bot}
spec: {selector: {daemon: telegram-bot}, ports: [{name: admin, port: 9080}, {name: inner, port: 8094}, {name: webhook, port: 8443}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web-gateway, labels: {daemon: web-gateway}}
spec:
  selector: {matchLabels: {daemon: web-gateway}}
  template:
    metadata: {labels: {daemon: web-gateway}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [web-gateway]
          env:
            - {name: LOG_LEVEL, valueFrom: {secretKeyRef: {name: coursegate, key: LOG_LEVEL, optional: true}}}
            - {name: DATABASE_URL, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_URL_WEB_GATEWAY}}}
            - {name: DATABASE_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: DATABASE_CONNECTIONS, optional: true}}}
            - {name: AMQP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_URL_WEB_GATEWAY}}}
            - {name: AMQP_PREFIX, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_PREFIX, optional: true}}}
            - {name: AMQP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: AMQP_CA_FILE, optional: true}}}
            - {name: SECRET_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: SECRET_KEY}}}
            - {name: OUTBOUND_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_URL, optional: true}}}
            - {name: TELEGRAM_PROXY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_PROXY_URL, optional: true}}}
            - {name: OUTBOUND_PROXY_BYPASS, valueFrom: {secretKeyRef: {name: coursegate, key: OUTBOUND_PROXY_BYPASS, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
            - {name: CANARY_STUDENT, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_STUDENT, optional: true}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_ID, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: TELEGRAM_WEB_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEB_URL, optional: true}}}
            - {name: SMTP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_CA_FILE, optional: true}}}
            - {name: PORT, value: "8080"}
            - {name: TRUSTED_PROXIES, valueFrom: {secretKeyRef: {name: coursegate, key: TRUSTED_PROXIES, optional: true}}}
            - {name: ADMIN_API_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: ADMIN_API_TOKEN}}}
            - {name: GATEWAY_TOKEN_BILLING, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_BILLING}}}
            - {name: GATEWAY_TOKEN_BOX_OFFICE, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_BOX_OFFICE}}}
            - {name: GATEWAY_TOKEN_FULFILMENT, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_FULFILMENT}}}
            - {name: GATEWAY_TOKEN_GUEST_LIST, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_GUEST_LIST}}}
            - {name: GATEWAY_TOKEN_MONITOR, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_MONITOR}}}
            - {name: GATEWAY_TOKEN_PUBLISHER, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_PUBLISHER}}}
            - {name: GATEWAY_TOKEN_REWARDS, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_REWARDS}}}
            - {name: GATEWAY_TOKEN_STAGE, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_STAGE}}}
            - {name: GATEWAY_TOKEN_TELEGRAM_BOT, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_TELEGRAM_BOT}}}
            - {name: GATEWAY_TOKEN_WEBHOOK_SENDER, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_WEBHOOK_SENDER}}}
            - {name: DAEMON_TOKENS, value: "billing:$(GATEWAY_TOKEN_BILLING),box-office:$(GATEWAY_TOKEN_BOX_OFFICE),fulfilment:$(GATEWAY_TOKEN_FULFILMENT),guest-list:$(GATEWAY_TOKEN_GUEST_LIST),monitor:$(GATEWAY_TOKEN_MONITOR),publisher:$(GATEWAY_TOKEN_PUBLISHER),rewards:$(GATEWAY_TOKEN_REWARDS),stage:$(GATEWAY_TOKEN_STAGE),telegram-bot:$(GATEWAY_TOKEN_TELEGRAM_BOT),webhook-sender:$(GATEWAY_TOKEN_WEBHOOK_SENDER)"}
            - {name: DAEMON_URLS, value: "billing=http://billing:8097,box-office=http://box-office:8101,fulfilment=http://fulfilment:8098,guest-list=http://guest-list:8096,monitor=http://monitor:8099,publisher=http://publisher:8106,rewards=http://rewards:8100,stage=http://stage:8102,telegram-bot=http://telegram-bot:8094,webhook-sender=http://webhook-sender:8095"}
            - {name: API_REQUESTS_PER_MINUTE, valueFrom: {secretKeyRef: {name: coursegate, key: API_REQUESTS_PER_MINUTE, optional: true}}}
            - {name: CHANGES_MB_PER_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: CHANGES_MB_PER_DAY, optional: true}}}
            - {name: STEPIK_COURSE_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_COURSE_ID, optional: true}}}
            - {name: STEPIK_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CLIENT_ID, optional: true}}}
            - {name: STEPIK_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CLIENT_SECRET, optional: true}}}
            - {name: BOOMSTREAM_API_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_API_KEY, optional: true}}}
            - {name: BOOMSTREAM_SUBSCRIPTION, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_SUBSCRIPTION, optional: true}}}
            - {name: BOOMSTREAM_PLAY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_PLAY_URL, optional: true}}}
            - {name: BOOMSTREAM_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_URL, optional: true}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL, optional: true}}}
            - {name: GOOGLE_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_CLIENT_ID, optional: true}}}
            - {name: GOOGLE_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_CLIENT_SECRET, optional: true}}}
            - {name: GOOGLE_ISSUER, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_ISSUER, optional: true}}}
            - {name: TELEGRAM_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_CLIENT_ID, optional: true}}}
            - {name: TELEGRAM_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: TELEGRAM_LOGIN_ISSUER, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_ISSUER, optional: true}}}
            - {name: TELEGRAM_BOT_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOTS, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOTS, optional: true}}}
            - {name: TELEGRAM_BOT_USERNAME, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_USERNAME, optional: true}}}
            - {name: TELEGRAM_WIDGET_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WIDGET_URL, optional: true}}}
            - {name: SIGN_IN_WAYS_OFF, valueFrom: {secretKeyRef: {name: coursegate, key: SIGN_IN_WAYS_OFF, optional: true}}}
            - {name: SMTP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: web-gateway}
spec: {selector: {daemon: web-gateway}, ports: [{name: admin, port: 9080}, {name: site, port: 8080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: webhook-sender, labels: {daemon: webhook-sender}}
spec:
  selector: {matchLabels: {daemon: webhook-sender}}
  template:
    metadata: {labels: {daemon: webhook-sender}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [webhook-sender]
          env:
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
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: INNER_PORT, value: "8095"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_WEBHOOK_SENDER}}}
            - {name: WEBHOOK_PRIVATE_ADDRESSES, valueFrom: {secretKeyRef: {name: coursegate, key: WEBHOOK_PRIVATE_ADDRESSES, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: webhook-sender}
spec: {selector: {daemon: webhook-sender}, ports: [{name: admin, port: 9080}, {name: inner, port: 8095}]}
