# Written by deploy/docker/write-compose.
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: boomstream-grant, labels: {daemon: boomstream-grant}}
spec:
  replicas: 2
  selector: {matchLabels: {daemon: boomstream-grant}}
  template:
    metadata: {labels: {daemon: boomstream-grant}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [boomstream-grant]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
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
            - {name: BOOMSTREAM_REQUESTS_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_REQUESTS_PER_SECOND, optional: true}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: BOOMSTREAM_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_URL, optional: true}}}
            - {name: BOOMSTREAM_CONCURRENCY, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_CONCURRENCY, optional: true}}}
            - {name: BOOMSTREAM_DEADLINE_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_DEADLINE_SECONDS, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: boomstream-grant}
spec: {selector: {daemon: boomstream-grant}, ports: [{name: admin, port: 9080}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: stepik-sync, labels: {daemon: stepik-sync}}
spec:
  replicas: 2
  selector: {matchLabels: {daemon: stepik-sync}}
  template:
    metadata: {labels: {daemon: stepik-sync}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [stepik-sync]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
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
            - {name: STEPIK_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_ID, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: STEPIK_REQUESTS_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_REQUESTS_PER_SECOND, optional: true}}}
            - {name: STEPIK_CONCURRENCY, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CONCURRENCY, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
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
  replicas: 2
  selector: {matchLabels: {daemon: telegram-bot}}
  template:
    metadata: {labels: {daemon: telegram-bot}}
    spec:
      containers:
        - name: daemon
          image: coursegate
          command: [telegram-bot]
          env:
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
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
            - {name: INTERNAL_PORT, value: "8094"}
            - {name: GATEWAY_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: GATEWAY_TOKEN_TELEGRAM_BOT}}}
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
            - {name: GATEWAY_URL, value: "http://web-gateway:8080"}
            - {name: GIFTS_MAX_STARS_PER_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: GIFTS_MAX_STARS_PER_DAY, optional: true}}}
            - {name: SMTP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_CA_FILE, optional: true}}}
            - {name: UNVERIFIED_EMAILS_PER_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: UNVERIFIED_EMAILS_PER_DAY, optional: true}}}
            - {name: TELEGRAM_BOT_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_COURSES, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_COURSES, optional: true}}}
            - {name: TELEGRAM_BOT_WEBHOOK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_WEBHOOK_URL, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_COURSES, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_COURSES, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_WEBHOOK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_WEBHOOK_URL, optional: true}}}
            - {name: TELEGRAM_BOTS, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOTS, optional: true}}}
            - {name: TELEGRAM_WEBHOOK_PORT, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEBHOOK_PORT, optional: true}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL, optional: true}}}
            - {name: SMTP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: TELEGRAM_WEB_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEB_URL, optional: true}}}
            - {name: TELEGRAM_API_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_API_URL, optional: true}}}
            - {name: TELEGRAM_MESSAGES_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_MESSAGES_PER_SECOND, optional: true}}}
            - {name: TELEGRAM_CHAT_MESSAGES_PER_SECOND, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_CHAT_MESSAGES_PER_SECOND, optional: true}}}
            - {name: TELEGRAM_GROUP_MESSAGES_PER_MINUTE, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_GROUP_MESSAGES_PER_MINUTE, optional: true}}}
            - {name: GIFTS_POLL_SECONDS, valueFrom: {secretKeyRef: {name: coursegate, key: GIFTS_POLL_SECONDS, optional: true}}}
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
            - {name: MODULES, valueFrom: {secretKeyRef: {name: coursegate, key: MODULES, optional: true}}}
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
            - {name: MAIL_FROM, valueFrom: {secretKeyRef: {name: coursegate, key: MAIL_FROM, optional: true}}}
            - {name: CANARY_STUDENT, valueFrom: {secretKeyRef: {name: coursegate, key: CANARY_STUDENT, optional: true}}}
            - {name: MEDIA_URL, valueFrom: {secretKeyRef: {name: coursegate, key: MEDIA_URL, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_ID, optional: true}}}
            - {name: STEPIK_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: SMTP_CA_FILE, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_CA_FILE, optional: true}}}
            - {name: UNVERIFIED_EMAILS_PER_DAY, valueFrom: {secretKeyRef: {name: coursegate, key: UNVERIFIED_EMAILS_PER_DAY, optional: true}}}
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
            - {name: MAX_CONNECTIONS, valueFrom: {secretKeyRef: {name: coursegate, key: MAX_CONNECTIONS, optional: true}}}
            - {name: STEPIK_COURSE_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_COURSE_ID, optional: true}}}
            - {name: STEPIK_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CLIENT_ID, optional: true}}}
            - {name: STEPIK_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_CLIENT_SECRET, optional: true}}}
            - {name: BOOMSTREAM_API_KEY, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_API_KEY, optional: true}}}
            - {name: BOOMSTREAM_SUBSCRIPTION, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_SUBSCRIPTION, optional: true}}}
            - {name: BOOMSTREAM_PLAY_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_PLAY_URL, optional: true}}}
            - {name: APP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: APP_URL, optional: true}}}
            - {name: GOOGLE_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_CLIENT_ID, optional: true}}}
            - {name: GOOGLE_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_CLIENT_SECRET, optional: true}}}
            - {name: TELEGRAM_LOGIN_CLIENT_ID, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_CLIENT_ID, optional: true}}}
            - {name: TELEGRAM_LOGIN_CLIENT_SECRET, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_CLIENT_SECRET, optional: true}}}
            - {name: TELEGRAM_BOT_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOT_VIDEO_TOKEN, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOT_VIDEO_TOKEN, optional: true}}}
            - {name: TELEGRAM_BOTS, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_BOTS, optional: true}}}
            - {name: DISABLED_SIGN_IN_METHODS, valueFrom: {secretKeyRef: {name: coursegate, key: DISABLED_SIGN_IN_METHODS, optional: true}}}
            - {name: SMTP_URL, valueFrom: {secretKeyRef: {name: coursegate, key: SMTP_URL, optional: true}}}
            - {name: STEPIK_URL, valueFrom: {secretKeyRef: {name: coursegate, key: STEPIK_URL, optional: true}}}
            - {name: BOOMSTREAM_URL, valueFrom: {secretKeyRef: {name: coursegate, key: BOOMSTREAM_URL, optional: true}}}
            - {name: TELEGRAM_WEB_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WEB_URL, optional: true}}}
            - {name: API_REQUESTS_PER_MINUTE, valueFrom: {secretKeyRef: {name: coursegate, key: API_REQUESTS_PER_MINUTE, optional: true}}}
            - {name: GOOGLE_ISSUER, valueFrom: {secretKeyRef: {name: coursegate, key: GOOGLE_ISSUER, optional: true}}}
            - {name: TELEGRAM_LOGIN_ISSUER, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_LOGIN_ISSUER, optional: true}}}
            - {name: TELEGRAM_WIDGET_URL, valueFrom: {secretKeyRef: {name: coursegate, key: TELEGRAM_WIDGET_URL, optional: true}}}
---
apiVersion: v1
kind: Service
metadata: {name: web-gateway}
spec: {selector: {daemon: web-gateway}, ports: [{name: admin, port: 9080}, {name: site, port: 8080}]}
