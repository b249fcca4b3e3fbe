# Limits and health checks, which the services of compose.yaml and deploy/compose.modules.yaml extend.

x-restricted: &restricted
  restart: unless-stopped # after a reboot, in any order: a daemon that finds no database or broker yet tries again
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  ulimits: {core: 0}

# Runs the container's HEALTH_CHECK. After a success the next check sleeps for five minutes first, because each check
# costs the engine 150 ms of processor time. A server that fails meanwhile makes every daemon unhealthy.
x-infrequent-check: &infrequent-check
  test: [CMD, bash, -c, 'rm /dev/shm/healthy 2>/dev/null && sleep 300; eval "$$HEALTH_CHECK" && touch /dev/shm/healthy']
  interval: 2s
  timeout: 6m
  start_period: 3m
  retries: 3

# A server starts as root, to hand its volume to its own user.
x-server: &server
  <<: *restricted
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
  mem_limit: ${SERVER_MEMORY:-2g}
  pids_limit: 1024
  healthcheck: *infrequent-check

services:
  # Our programs write only to the database and the broker.
  program: &program
    <<: *restricted
    image: coursegate-dev:core
    pull_policy: never # one service builds each image, and the others use it
    read_only: true
    tmpfs: [/tmp]
    mem_limit: ${PROGRAM_MEMORY:-1g}
    pids_limit: 256

  tool:
    <<: *program
    healthcheck: {disable: true}

  media-server:
    <<: *program
    image: coursegate-dev:media
    healthcheck: *infrequent-check

  postgres:
    <<: *server
    read_only: true
    tmpfs: [/tmp, /var/run/postgresql]
    environment:
      HEALTH_CHECK: pg_isready -h 127.0.0.1 -U coursegate -d coursegate

  # It writes its own configuration, so it is not read_only.
  rabbitmq:
    <<: *server
    hostname: rabbitmq
    environment:
      HEALTH_CHECK: ": </dev/tcp/127.0.0.1/5672" # the port opens last
      # The image may change the owner of /etc/rabbitmq, and broker-config could not write there again.
      RABBITMQ_CONFIG_FILES: "/broker/*.conf"
      # Less work when idle (decision 52).
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: >-
        -rabbit quorum_tick_interval 30000 -rabbitmq_management_agent disable_metrics_collector true
        -aten heartbeat_interval 5000
