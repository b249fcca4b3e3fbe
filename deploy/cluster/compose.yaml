# High availability for deploy/production/compose.yaml: three of each server, any one of which may fail. In that
# folder, with this in .env:
#
#   COMPOSE_FILE=compose.yaml:../cluster/compose.yaml
#   REPLICATION_PASSWORD=…        two more secrets: openssl rand -hex 24
#   BROKER_COOKIE=…
#
#   docker compose up -d && ./scale stepik-sync 3 && ./scale boomstream-grant 2
#
# After an update restart the brokers one by one, each when the one before it serves again: `docker compose restart rabbitmq-1`, then `rabbitmq-2`,
# then `rabbitmq-3`. (`rabbitmq` is HAProxy here.)
#
# These databases start empty. To move from a single machine, run `docker compose run --rm -T ctl dump
# >coursegate.jsonl` there. Then run this here, with the same SECRET_KEY and before the first `up -d`:
#
#   docker compose up -d {etcd,postgres,rabbitmq}-{1,2,3} postgres rabbitmq
#   docker compose run --rm -T ctl load /dev/stdin <coursegate.jsonl
#
# ./backup supports a single machine only. Replicas copy mistakes too, so take a nightly dump here.
#
# On one machine, this survives the failure of any server. To survive a machine failure, run each numbered set of
# servers, and a set of daemons, on its own machine in one network (`docker swarm`, or their names in extra_hosts).

x-server: &server
  restart: unless-stopped
  stop_grace_period: 2m
  cap_drop: [ALL]
  cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID]
  security_opt: ["no-new-privileges:true"]
  mem_limit: ${SERVER_MEMORY:-2g}
  pids_limit: 1024
  ulimits: {core: 0}
  logging: {driver: local}

x-patroni: &patroni
  <<: *server
  image: coursegate-patroni
  build: ../cluster
  environment:
    PATRONI_SUPERUSER_PASSWORD: ${POSTGRES_PASSWORD:?.env}
    PATRONI_REPLICATION_PASSWORD: ${REPLICATION_PASSWORD:?.env}

x-rabbitmq: &rabbitmq
  <<: *server
  image: rabbitmq:4.2.5
  depends_on: {broker-config: {condition: service_completed_successfully}}

x-rabbitmq-environment: &rabbitmq-environment
  RABBITMQ_CONFIG_FILES: /cluster/*.conf
  RABBITMQ_ERLANG_COOKIE: ${BROKER_COOKIE:?.env}
  RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -run file eval /cluster/quorum-guard.erl

x-rabbitmq-files:
  # Without nocopy, the empty volume would take the owner of the image's /srv, and broker-config could not write to it.
  - &definitions broker-config:/srv:ro,nocopy
  - &settings ../cluster/rabbitmq.conf:/cluster/rabbitmq.conf:ro
  - &members ../cluster/members.conf:/cluster/members.conf:ro
  - &guard ../cluster/kubernetes/quorum-guard.erl:/cluster/quorum-guard.erl:ro

# The host names of the database and the broker resolve to a proxy, which routes to a working node.
x-proxy: &proxy
  image: haproxy:2.6
  entrypoint: ["haproxy", "-f", "/haproxy.cfg"]
  environment: {LISTEN_ON: 0.0.0.0, DNS: "127.0.0.11:53"}
  volumes: ["../cluster/haproxy.cfg:/haproxy.cfg:ro"]
  healthcheck: {test: ["CMD", "haproxy", "-c", "-f", "/haproxy.cfg"]}

services:
  postgres: *proxy
  rabbitmq: *proxy

  etcd-1: {<<: *patroni, command: ["/server", "etcd", "1"], volumes: ["etcd-1:/var/lib/etcd"]}
  postgres-1: {<<: *patroni, command: ["/server", "postgresql", "1"], volumes: ["postgres-1:/var/lib/postgresql"]}
  rabbitmq-1:
    <<: *rabbitmq
    hostname: rabbitmq-1
    environment: {<<: *rabbitmq-environment, RABBITMQ_NODENAME: "rabbit@rabbitmq-1"}
    volumes: ["rabbitmq-1:/var/lib/rabbitmq", *definitions, *settings, *members, *guard]

  etcd-2: {<<: *patroni, command: ["/server", "etcd", "2"], volumes: ["etcd-2:/var/lib/etcd"]}
  postgres-2: {<<: *patroni, command: ["/server", "postgresql", "2"], volumes: ["postgres-2:/var/lib/postgresql"]}
  rabbitmq-2:
    <<: *rabbitmq
    hostname: rabbitmq-2
    environment: {<<: *rabbitmq-environment, RABBITMQ_NODENAME: "rabbit@rabbitmq-2"}
    volumes: ["rabbitmq-2:/var/lib/rabbitmq", *definitions, *settings, *members, *guard]

  etcd-3: {<<: *patroni, command: ["/server", "etcd", "3"], volumes: ["etcd-3:/var/lib/etcd"]}
  postgres-3: {<<: *patroni, command: ["/server", "postgresql", "3"], volumes: ["postgres-3:/var/lib/postgresql"]}
  rabbitmq-3:
    <<: *rabbitmq
    hostname: rabbitmq-3
    environment: {<<: *rabbitmq-environment, RABBITMQ_NODENAME: "rabbit@rabbitmq-3"}
    volumes: ["rabbitmq-3:/var/lib/rabbitmq", *definitions, *settings, *members, *guard]

volumes:
  etcd-1:
  etcd-2:
  etcd-3:
  postgres-1:
  postgres-2:
  postgres-3:
  rabbitmq-1:
  rabbitmq-2:
  rabbitmq-3:
