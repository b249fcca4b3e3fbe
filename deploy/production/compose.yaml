# Coursegate in production, on one machine with Docker. docs/operations/installation.md has the commands that install it.
# The module stage also needs an image with nginx and ffmpeg. Load that of the release, or build it in a clone:
#
#   docker build -t coursegate-media --target media -f ../docker/Dockerfile ../..
#
# COURSEGATE_IMAGE and COURSEGATE_IMAGE_MEDIA in .env name other images than these. Encoders need port 1935 of this
# machine. Caddy gets the certificates automatically. Your own proxy (COURSEGATE_PROXY=none) must route to
# web-gateway:8080 in this network, /media/ to edge:8105, and /telegram/ to telegram-bot:8443, where bots have webhooks.
# nginx.conf is an example.
#
# Only the core starts, until MODULES in .env names modules (without spaces). The last line of .env turns them into profiles, so do not pass
# --profile, which would replace them. After a change of MODULES:
#
#   docker compose run --rm ctl migrate && docker compose up -d     if migrate refuses, the site keeps running
#   docker compose rm -sf NAME                                      for each module that you removed; with stage also origin and edge
#
# docs/operations/upgrading.md has the commands for an upgrade and a rollback.
# If Compose says that a variable is missing, a new daemon needs logins. ./write-env adds them, and keeps the rest.
#
# A change of .env takes effect with `docker compose up -d`; `restart` keeps the old values. Settings that
# compose.yaml does not pass on, such as tokens of the bots in TELEGRAM_BOTS, go into a file of your own. Add it to
# the end of COMPOSE_FILE:
#   services: {telegram-bot: {environment: {TELEGRAM_BOT_DEV_TOKEN: …}}, web-gateway: {environment: {TELEGRAM_BOT_DEV_TOKEN: …}}}
#
# After a reboot everything restarts automatically, in any order.

x-ours: &ours
  image: ${COURSEGATE_IMAGE:-coursegate}
  restart: unless-stopped
  stop_grace_period: 45s
  # Our programs write only to the database and the broker, and need no privileges.
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${PROGRAM_MEMORY:-1g}
  pids_limit: 256
  ulimits: {core: 0}
  logging: &logging {driver: local} # 100 MB, then the oldest goes

x-daemon: &daemon
  <<: *ours
  depends_on: {migrate: {condition: service_completed_successfully}}

# stage and its nginx have a whole Debian, with ffmpeg, and share the folder of segments and recordings.
x-media: &media
  <<: *daemon
  image: ${COURSEGATE_IMAGE_MEDIA:-coursegate-media}
  volumes: ["media:/media"]

# They start as root to set the owner of their files.
x-server: &server
  restart: unless-stopped
  stop_grace_period: 2m # a database that is killed leaves its lock behind
  cap_drop: [ALL]
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${SERVER_MEMORY:-2g}
  pids_limit: 1024
  ulimits: {core: 0}
  logging: *logging

# A server's health check tells `migrate` when to begin. Once it has passed, the next one sleeps for five minutes
# first, because each check costs the engine 150 ms of processor time. A server that fails meanwhile makes every
# daemon unhealthy.
x-server-check:
  times: &seldom {interval: 2s, timeout: 6m, start_period: 3m, retries: 3}
  script: &after_a_rest 'rm /dev/shm/healthy 2>/dev/null && sleep 300; eval "$$1" && touch /dev/shm/healthy'

# Written by deploy/docker/write-compose, until "by hand".
# Each daemon has its own logins. Only the tools know all of them.
x-logins: &logins
  MIGRATE_DATABASE_URL: "${MIGRATE_DATABASE_URL:?.env}"
  AMQP_URL: "${AMQP_URL:?.env}"
  DATABASE_URL_BILLING: "${DATABASE_URL_BILLING:?.env}"
  AMQP_URL_BILLING: "${AMQP_URL_BILLING:?.env}"
  DATABASE_URL_BOOMSTREAM_GRANT: "${DATABASE_URL_BOOMSTREAM_GRANT:?.env}"
  AMQP_URL_BOOMSTREAM_GRANT: "${AMQP_URL_BOOMSTREAM_GRANT:?.env}"
  DATABASE_URL_BOX_OFFICE: "${DATABASE_URL_BOX_OFFICE:?.env}"
  AMQP_URL_BOX_OFFICE: "${AMQP_URL_BOX_OFFICE:?.env}"
  DATABASE_URL_FULFILMENT: "${DATABASE_URL_FULFILMENT:?.env}"
  AMQP_URL_FULFILMENT: "${AMQP_URL_FULFILMENT:?.env}"
  DATABASE_URL_GUEST_LIST: "${DATABASE_URL_GUEST_LIST:?.env}"
  AMQP_URL_GUEST_LIST: "${AMQP_URL_GUEST_LIST:?.env}"
  DATABASE_URL_MONITOR: "${DATABASE_URL_MONITOR:?.env}"
  AMQP_URL_MONITOR: "${AMQP_URL_MONITOR:?.env}"
  DATABASE_URL_PUBLISHER: "${DATABASE_URL_PUBLISHER:?.env}"
  AMQP_URL_PUBLISHER: "${AMQP_URL_PUBLISHER:?.env}"
  DATABASE_URL_REWARDS: "${DATABASE_URL_REWARDS:?.env}"
  AMQP_URL_REWARDS: "${AMQP_URL_REWARDS:?.env}"
  DATABASE_URL_STAGE: "${DATABASE_URL_STAGE:?.env}"
  AMQP_URL_STAGE: "${AMQP_URL_STAGE:?.env}"
  DATABASE_URL_STEPIK_SYNC: "${DATABASE_URL_STEPIK_SYNC:?.env}"
  AMQP_URL_STEPIK_SYNC: "${AMQP_URL_STEPIK_SYNC:?.env}"
  DATABASE_URL_TELEGRAM_BOT: "${DATABASE_URL_TELEGRAM_BOT:?.env}"
  AMQP_URL_TELEGRAM_BOT: "${AMQP_URL_TELEGRAM_BOT:?.env}"
  DATABASE_URL_WEB_GATEWAY: "${DATABASE_URL_WEB_GATEWAY:?.env}"
  AMQP_URL_WEB_GATEWAY: "${AMQP_URL_WEB_GATEWAY:?.env}"
  DATABASE_URL_WEBHOOK_SENDER: "${DATABASE_URL_WEBHOOK_SENDER:?.env}"
  AMQP_URL_WEBHOOK_SENDER: "${AMQP_URL_WEBHOOK_SENDER:?.env}"
  AMQP_PREFIX: "${AMQP_PREFIX-}"
  AMQP_CA_FILE: "${AMQP_CA_FILE-}"
  MODULES: "${MODULES-}"

# What the operator's commands need in addition.
x-commands: &commands
  GATEWAY_URL: "http://web-gateway:8080"
  GATEWAY_TOKEN: "${ADMIN_API_TOKEN:?.env}"
  SECRET_KEY: "${SECRET_KEY:?.env}"
  APP_URL: "${APP_URL:?.env}"
  DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
  INSTANCES_STEPIK_SYNC: "${INSTANCES_STEPIK_SYNC-}"
  INSTANCES_BOOMSTREAM_GRANT: "${INSTANCES_BOOMSTREAM_GRANT-}"
  OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
  OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
  TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
  TELEGRAM_API_URL: "${TELEGRAM_API_URL-}"
  TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-}"
  TELEGRAM_BOT_WEBHOOK_URL: "${TELEGRAM_BOT_WEBHOOK_URL-}"

services:
  boomstream-grant:
    <<: *daemon
    command: ["boomstream-grant"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_BOOMSTREAM_GRANT:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_BOOMSTREAM_GRANT:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      BOOMSTREAM_REQUESTS_PER_SECOND: "${BOOMSTREAM_REQUESTS_PER_SECOND-}"
      APP_URL: "${APP_URL-}"
      STEPIK_URL: "${STEPIK_URL-}"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-}"
      BOOMSTREAM_CONCURRENCY: "${BOOMSTREAM_CONCURRENCY-}"
      BOOMSTREAM_DEADLINE_SECONDS: "${BOOMSTREAM_DEADLINE_SECONDS-}"
    deploy: {replicas: "${INSTANCES_BOOMSTREAM_GRANT:-1}"}

  stepik-sync:
    <<: *daemon
    command: ["stepik-sync"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_STEPIK_SYNC:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_STEPIK_SYNC:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      STEPIK_LOGIN_CLIENT_ID: "${STEPIK_LOGIN_CLIENT_ID-}"
      STEPIK_LOGIN_CLIENT_SECRET: "${STEPIK_LOGIN_CLIENT_SECRET-}"
      STEPIK_REQUESTS_PER_SECOND: "${STEPIK_REQUESTS_PER_SECOND-}"
      STEPIK_CONCURRENCY: "${STEPIK_CONCURRENCY-}"
      STEPIK_URL: "${STEPIK_URL-}"
      STEPIK_SWEEP_SECONDS: "${STEPIK_SWEEP_SECONDS-}"
    deploy: {replicas: "${INSTANCES_STEPIK_SYNC:-1}"}

  telegram-bot:
    <<: *daemon
    command: ["telegram-bot"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_TELEGRAM_BOT:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_TELEGRAM_BOT:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8094"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_TELEGRAM_BOT:?.env}"
      MAIL_FROM: "${MAIL_FROM-}"
      GATEWAY_URL: "http://web-gateway:8080"
      GIFTS_MAX_STARS_PER_DAY: "${GIFTS_MAX_STARS_PER_DAY-}"
      SMTP_CA_FILE: "${SMTP_CA_FILE-}"
      UNVERIFIED_EMAILS_PER_DAY: "${UNVERIFIED_EMAILS_PER_DAY-}"
      TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-}"
      TELEGRAM_BOT_COURSES: "${TELEGRAM_BOT_COURSES-}"
      TELEGRAM_BOT_WEBHOOK_URL: "${TELEGRAM_BOT_WEBHOOK_URL-}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      TELEGRAM_BOT_VIDEO_COURSES: "${TELEGRAM_BOT_VIDEO_COURSES-}"
      TELEGRAM_BOT_VIDEO_WEBHOOK_URL: "${TELEGRAM_BOT_VIDEO_WEBHOOK_URL-}"
      TELEGRAM_BOTS: "${TELEGRAM_BOTS-}"
      TELEGRAM_WEBHOOK_PORT: "${TELEGRAM_WEBHOOK_PORT-}"
      APP_URL: "${APP_URL-}"
      SMTP_URL: "${SMTP_URL-}"
      STEPIK_URL: "${STEPIK_URL-}"
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-}"
      TELEGRAM_API_URL: "${TELEGRAM_API_URL-}"
      TELEGRAM_MESSAGES_PER_SECOND: "${TELEGRAM_MESSAGES_PER_SECOND-}"
      TELEGRAM_CHAT_MESSAGES_PER_SECOND: "${TELEGRAM_CHAT_MESSAGES_PER_SECOND-}"
      TELEGRAM_GROUP_MESSAGES_PER_MINUTE: "${TELEGRAM_GROUP_MESSAGES_PER_MINUTE-}"
      GIFTS_POLL_SECONDS: "${GIFTS_POLL_SECONDS-}"

  web-gateway:
    <<: *daemon
    command: ["web-gateway"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_WEB_GATEWAY:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_WEB_GATEWAY:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      MAIL_FROM: "${MAIL_FROM-}"
      CANARY_STUDENT: "${CANARY_STUDENT-}"
      MEDIA_URL: "${MEDIA_URL-}"
      STEPIK_LOGIN_CLIENT_ID: "${STEPIK_LOGIN_CLIENT_ID-}"
      STEPIK_LOGIN_CLIENT_SECRET: "${STEPIK_LOGIN_CLIENT_SECRET-}"
      SMTP_CA_FILE: "${SMTP_CA_FILE-}"
      UNVERIFIED_EMAILS_PER_DAY: "${UNVERIFIED_EMAILS_PER_DAY-}"
      PORT: "8080"
      TRUSTED_PROXIES: "${TRUSTED_PROXIES-}"
      ADMIN_API_TOKEN: "${ADMIN_API_TOKEN:?.env}"
      DAEMON_TOKENS: >-
        billing:${GATEWAY_TOKEN_BILLING:?.env},
        box-office:${GATEWAY_TOKEN_BOX_OFFICE:?.env},
        fulfilment:${GATEWAY_TOKEN_FULFILMENT:?.env},
        guest-list:${GATEWAY_TOKEN_GUEST_LIST:?.env},
        monitor:${GATEWAY_TOKEN_MONITOR:?.env},
        publisher:${GATEWAY_TOKEN_PUBLISHER:?.env},
        rewards:${GATEWAY_TOKEN_REWARDS:?.env},
        stage:${GATEWAY_TOKEN_STAGE:?.env},
        telegram-bot:${GATEWAY_TOKEN_TELEGRAM_BOT:?.env},
        webhook-sender:${GATEWAY_TOKEN_WEBHOOK_SENDER:?.env}
      DAEMON_URLS: >-
        billing=http://billing:8097,
        box-office=http://box-office:8101,
        fulfilment=http://fulfilment:8098,
        guest-list=http://guest-list:8096,
        monitor=http://monitor:8099,
        publisher=http://publisher:8106,
        rewards=http://rewards:8100,
        stage=http://stage:8102,
        telegram-bot=http://telegram-bot:8094,
        webhook-sender=http://webhook-sender:8095
      MAX_CONNECTIONS: "${MAX_CONNECTIONS-}"
      STEPIK_COURSE_ID: "${STEPIK_COURSE_ID-}"
      STEPIK_CLIENT_ID: "${STEPIK_CLIENT_ID-}"
      STEPIK_CLIENT_SECRET: "${STEPIK_CLIENT_SECRET-}"
      BOOMSTREAM_API_KEY: "${BOOMSTREAM_API_KEY-}"
      BOOMSTREAM_SUBSCRIPTION: "${BOOMSTREAM_SUBSCRIPTION-}"
      BOOMSTREAM_PLAY_URL: "${BOOMSTREAM_PLAY_URL-}"
      APP_URL: "${APP_URL-}"
      GOOGLE_CLIENT_ID: "${GOOGLE_CLIENT_ID-}"
      GOOGLE_CLIENT_SECRET: "${GOOGLE_CLIENT_SECRET-}"
      TELEGRAM_LOGIN_CLIENT_ID: "${TELEGRAM_LOGIN_CLIENT_ID-}"
      TELEGRAM_LOGIN_CLIENT_SECRET: "${TELEGRAM_LOGIN_CLIENT_SECRET-}"
      TELEGRAM_BOT_TOKEN: "${TELEGRAM_BOT_TOKEN-}"
      TELEGRAM_BOT_VIDEO_TOKEN: "${TELEGRAM_BOT_VIDEO_TOKEN-}"
      TELEGRAM_BOTS: "${TELEGRAM_BOTS-}"
      DISABLED_SIGN_IN_METHODS: "${DISABLED_SIGN_IN_METHODS-}"
      SMTP_URL: "${SMTP_URL-}"
      STEPIK_URL: "${STEPIK_URL-}"
      BOOMSTREAM_URL: "${BOOMSTREAM_URL-}"
      TELEGRAM_WEB_URL: "${TELEGRAM_WEB_URL-}"
      API_REQUESTS_PER_MINUTE: "${API_REQUESTS_PER_MINUTE-}"
      GOOGLE_ISSUER: "${GOOGLE_ISSUER-}"
      TELEGRAM_LOGIN_ISSUER: "${TELEGRAM_LOGIN_ISSUER-}"
      TELEGRAM_WIDGET_URL: "${TELEGRAM_WIDGET_URL-}"

  billing:
    <<: *daemon
    profiles: [billing, all]
    command: ["billing"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_BILLING:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_BILLING:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8097"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_BILLING:?.env}"
      APP_URL: "${APP_URL:?.env}"
      ORDER_RETENTION_YEARS: "${ORDER_RETENTION_YEARS-}"
      STEPIK_URL: "${STEPIK_URL-}"
      YOOKASSA_URL: "${YOOKASSA_URL-}"
      STRIPE_URL: "${STRIPE_URL-}"
      CRYPTO_PAY_URL: "${CRYPTO_PAY_URL-}"

  box-office:
    <<: *daemon
    profiles: [box-office, all]
    command: ["box-office"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_BOX_OFFICE:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_BOX_OFFICE:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8101"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_BOX_OFFICE:?.env}"
      APP_URL: "${APP_URL:?.env}"
      STEPIK_URL: "${STEPIK_URL-}"

  fulfilment:
    <<: *daemon
    profiles: [fulfilment, all]
    command: ["fulfilment"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_FULFILMENT:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_FULFILMENT:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8098"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_FULFILMENT:?.env}"
      MAX_STORAGE_MB_PER_BUYER: "${MAX_STORAGE_MB_PER_BUYER-}"
      MAX_STORAGE_MB_PER_PACKAGE: "${MAX_STORAGE_MB_PER_PACKAGE-}"
      MAX_STORAGE_MB_PER_AUTHOR: "${MAX_STORAGE_MB_PER_AUTHOR-}"
      MAX_STORAGE_MB: "${MAX_STORAGE_MB-}"
      STEPIK_URL: "${STEPIK_URL-}"

  guest-list:
    <<: *daemon
    profiles: [guest-list, all]
    command: ["guest-list"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_GUEST_LIST:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_GUEST_LIST:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8096"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_GUEST_LIST:?.env}"
      APP_URL: "${APP_URL:?.env}"
      MAIL_FROM: "${MAIL_FROM-}"
      STEPIK_URL: "${STEPIK_URL-}"

  monitor:
    <<: *daemon
    profiles: [monitor, all]
    command: ["monitor"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_MONITOR:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_MONITOR:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8099"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_MONITOR:?.env}"
      GATEWAY_URL: "http://web-gateway:8080"
      CANARY_STUDENT: "${CANARY_STUDENT-}"
      OTEL_EXPORTER_OTLP_ENDPOINT: "${OTEL_EXPORTER_OTLP_ENDPOINT-}"
      OTEL_EXPORTER_OTLP_HEADERS: "${OTEL_EXPORTER_OTLP_HEADERS-}"
      STEPIK_URL: "${STEPIK_URL-}"
      CANARY_SECONDS: "${CANARY_SECONDS-}"
      CANARY_VIDEO_SECONDS: "${CANARY_VIDEO_SECONDS-}"

  publisher:
    <<: *daemon
    profiles: [publisher, all]
    command: ["publisher"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_PUBLISHER:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_PUBLISHER:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8106"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_PUBLISHER:?.env}"
      APP_URL: "${APP_URL:?.env}"
      MODEL_URL: "${MODEL_URL-}"
      MODEL_KEY: "${MODEL_KEY-}"
      MODEL_NAME: "${MODEL_NAME-}"
      MODEL_API_TYPE: "${MODEL_API_TYPE-}"
      MODEL_MAX_TOKENS_PER_DAY: "${MODEL_MAX_TOKENS_PER_DAY-}"
      MODEL_IMAGE_NAME: "${MODEL_IMAGE_NAME-}"
      MODEL_IMAGE_URL: "${MODEL_IMAGE_URL-}"
      MODEL_IMAGE_KEY: "${MODEL_IMAGE_KEY-}"
      STEPIK_URL: "${STEPIK_URL-}"

  rewards:
    <<: *daemon
    profiles: [rewards, all]
    command: ["rewards"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_REWARDS:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_REWARDS:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8100"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_REWARDS:?.env}"
      APP_URL: "${APP_URL:?.env}"
      GIFTS_MAX_STARS_PER_DAY: "${GIFTS_MAX_STARS_PER_DAY-}"
      STEPIK_URL: "${STEPIK_URL-}"

  stage:
    <<: *media
    profiles: [stage, all]
    command: ["stage"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_STAGE:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_STAGE:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8102"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_STAGE:?.env}"
      APP_URL: "${APP_URL:?.env}"
      MEDIA_URL: "${MEDIA_URL-}"
      MEDIA_CALLBACK_PORT: "8103"
      MEDIA_TOKEN: "${MEDIA_TOKEN:?.env}"
      RTMP_URL: "${RTMP_URL-}"
      ORIGIN_URL: "http://origin:8104"
      MEDIA_DIR: "/media"
      RECORDING_MIN_FREE_PERCENT: "${RECORDING_MIN_FREE_PERCENT-}"
      RECORDING_RETENTION_DAYS: "${RECORDING_RETENTION_DAYS-}"
      ORIGIN_RTMP_URL: "${ORIGIN_RTMP_URL-}"
      STEPIK_URL: "${STEPIK_URL-}"
      BOOMSTREAM_UPLOAD_FIELD: "${BOOMSTREAM_UPLOAD_FIELD-}"

  webhook-sender:
    <<: *daemon
    profiles: [webhook-sender, all]
    command: ["webhook-sender"]
    environment:
      MODULES: "${MODULES-}"
      LOG_LEVEL: "${LOG_LEVEL-}"
      DATABASE_URL: "${DATABASE_URL_WEBHOOK_SENDER:?.env}"
      DATABASE_CONNECTIONS: "${DATABASE_CONNECTIONS-}"
      AMQP_URL: "${AMQP_URL_WEBHOOK_SENDER:?.env}"
      AMQP_PREFIX: "${AMQP_PREFIX-}"
      AMQP_CA_FILE: "${AMQP_CA_FILE-}"
      SECRET_KEY: "${SECRET_KEY:?.env}"
      OUTBOUND_PROXY_URL: "${OUTBOUND_PROXY_URL-}"
      TELEGRAM_PROXY_URL: "${TELEGRAM_PROXY_URL-}"
      OUTBOUND_PROXY_BYPASS: "${OUTBOUND_PROXY_BYPASS-}"
      INTERNAL_PORT: "8095"
      GATEWAY_TOKEN: "${GATEWAY_TOKEN_WEBHOOK_SENDER:?.env}"
      WEBHOOK_PRIVATE_ADDRESSES: "${WEBHOOK_PRIVATE_ADDRESSES-}"
      STEPIK_URL: "${STEPIK_URL-}"

# by hand
  postgres:
    <<: *server
    image: postgres:18.6
    read_only: true
    tmpfs: [/tmp]
    environment:
      LANG: C.UTF-8 # the encoding and locale of a new database, as with the Debian package
      POSTGRES_USER: coursegate
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?.env}
      POSTGRES_DB: coursegate
      PGDATA: /var/lib/postgresql/data # the volume; from version 18 on, the image's default is outside it
    volumes: ["postgres:/var/lib/postgresql/data", "postgres-socket:/var/run/postgresql"] # ./backup uses the socket
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", "pg_isready -h 127.0.0.1 -U coursegate -d coursegate"]

  # least-privilege users, loaded by the broker at boot
  broker-config:
    <<: *ours
    restart: on-failure
    environment: *logins
    command: ["write-broker-config"]
    healthcheck: {disable: true}
    volumes: ["broker-config:/broker"]

  rabbitmq:
    <<: *server
    # Read docs/operations/newer-servers.md before you raise this version.
    image: rabbitmq:4.2.5 # writes its own configuration: not read_only
    hostname: rabbitmq
    depends_on:
      broker-config: {condition: service_completed_successfully}
    environment:
      RABBITMQ_CONFIG_FILES: "/broker/*.conf"
      # Each queue reports every 30 s, management statistics are off, and there are no peer nodes to ping (decision
      # 52).
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: >-
        -rabbit quorum_tick_interval 30000 -rabbitmq_management_agent disable_metrics_collector true -aten heartbeat_interval 5000
    volumes: ["rabbitmq:/var/lib/rabbitmq", "broker-config:/broker:ro"]
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", ": </dev/tcp/127.0.0.1/5672"] # the port opens last

  # idempotent; resumes if interrupted
  migrate:
    <<: *ours
    restart: on-failure
    environment: *logins
    command: ["coursegate-ctl", "migrate"]
    healthcheck: {disable: true}
    depends_on: &servers
      postgres: {condition: service_healthy}
      rabbitmq: {condition: service_healthy}

  # restores lost exchanges, queues and bindings, which the daemons may not do
  keep-queues:
    <<: *daemon
    environment:
      AMQP_URL: ${AMQP_URL:?.env}
      AMQP_PREFIX: ${AMQP_PREFIX-}
      AMQP_CA_FILE: ${AMQP_CA_FILE-}
      MODULES: ${MODULES-}
    command: ["coursegate-ctl", "keep-queues"]
    # It has no port to ask, but `up --wait` of Compose 2.33 fails on a disabled check. This one only shows that it runs.
    healthcheck:
      test: ["CMD", "sh", "-c", "[ ! -e /dev/shm/started ] || sleep 1800; : >/dev/shm/started"]

  # ingests, segments and records live streams
  origin:
    <<: *media
    profiles: [stage, all]
    command: ["origin"]
    environment:
      MEDIA_TOKEN: ${MEDIA_TOKEN:?.env}
      MEDIA_DIR: /media
      GATE_ADDRESS: stage:8103
    ports: ["${RTMP_PORT:-1935}:1935"]
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", "curl -fsS -m 10 --noproxy 127.0.0.1 http://127.0.0.1:8104/ready"]

  # authorizes and serves viewers
  edge:
    <<: *media
    deploy: {replicas: "${INSTANCES_EDGE:-1}"}
    profiles: [stage, all]
    command: ["edge"]
    environment:
      MEDIA_TOKEN: ${MEDIA_TOKEN:?.env}
      GATE_ADDRESS: stage:8103
      ORIGIN_ADDRESS: origin:8104
      TRUSTED_PROXIES: ${TRUSTED_PROXIES-}
    volumes: []
    healthcheck:
      <<: *seldom
      test: ["CMD", "bash", "-c", *after_a_rest, "check", ": </dev/tcp/127.0.0.1/8105"]

  # docker compose run --rm ctl COMMAND
  ctl:
    <<: *ours
    profiles: [tools]
    restart: "no"
    entrypoint: ["coursegate-ctl"]
    command: ["help"]
    healthcheck: {disable: true}
    depends_on: *servers
    environment:
      <<: [*logins, *commands]

  caddy:
    profiles: [caddy]
    image: caddy:2.11
    environment: {APP_URL: "${APP_URL:?.env}"}
    volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", "caddy:/data", "caddy-config:/config"]
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN, NET_BIND_SERVICE, SETGID, SETUID]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 512m
    pids_limit: 256
    ulimits: {core: 0}
    logging: *logging
    ports: ["${HTTP_PORT:-80}:80", "${HTTPS_PORT:-443}:443"]
    depends_on: [web-gateway]

volumes:
  postgres:
  postgres-socket:
  rabbitmq:
  broker-config:
  caddy:
  caddy-config:
  media:
