# shellcheck shell=bash
# To be sourced by tests of the Debian package: bare Debians with systemd, in containers. Leaves with 77 where no Docker engine is.
#
#   machine NAME [PACKAGE…]     starts one that has these Debian packages
#   on NAME COMMAND…            runs it there, as root
#   install NAME                the package of the programs in COURSEGATE_BIN, or of those that lie in COURSEGATE_PACKAGES
#   until_true SECONDS COMMAND…
#   ready NAME                  all daemons are, by their own word
#
# What a machine's journal says last is printed where the test fails.
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
timeout 20 docker info >/dev/null 2>&1 || { echo "left out: no Docker engine here"; exit 77; }
work=$(mktemp -d)
packages=${COURSEGATE_PACKAGES:-$work/packages}
machines=()
others=() # processes that end with the test
finish() {
  local code=$? name
  for name in "${machines[@]}"; do
    [[ $code -eq 0 ]] || { echo "== $name"; on "$name" journalctl --no-pager -n 60; } || true
    docker rm -fv "$name-$$" >/dev/null 2>&1 || true
  done
  [[ ${#others[@]} -eq 0 ]] || kill "${others[@]}" 2>/dev/null || true
  rm -rf "$work"
  exit $code
}
trap finish EXIT

on() { docker exec "$1-$$" "${@:2}"; }
until_true() {
  local end=$((SECONDS + $1))
  shift
  until "$@" >/dev/null 2>&1; do
    [[ $SECONDS -lt $end ]] || { echo "never came true: $*"; return 1; }
    read -rt 0.5 <> <(:) || true
  done
}

machine() {
  docker build -t coursegate-machine - >"$work/log" 2>&1 <<MACHINE || { tail -n 20 "$work/log"; return 1; }
FROM debian:bookworm-slim
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends systemd systemd-sysv dbus curl ${*:2}
CMD ["/lib/systemd/systemd"]
MACHINE
  # SYS_PTRACE: root reads the environment of other users' processes, as on a real machine.
  docker run -d --name "$1-$$" --hostname "$1" --cap-add SYS_ADMIN --cap-add SYS_PTRACE --security-opt seccomp=unconfined --security-opt apparmor=unconfined \
    --cgroupns=host -v /sys/fs/cgroup:/sys/fs/cgroup:rw --tmpfs /run:exec --tmpfs /tmp coursegate-machine >/dev/null
  machines+=("$1")
  until_true 30 on "$1" systemctl is-system-running
}

install() {
  docker cp "$packages/." "$1-$$:/root/"
  on "$1" sh -c 'apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq /root/coursegate_*.deb' >"$work/log" 2>&1 ||
    { tail -n 20 "$work/log"; return 1; }
}

ready() {
  on "$1" sh -c 'sed -n "s/^ADMIN_PORT_\(.*\)=/\1 /p" /etc/coursegate/coursegate.env | tr A-Z_ a-z- | while read -r daemon port; do
    [ ! -x "/usr/lib/coursegate/$daemon" ] || ADMIN_PORT=$port coursegate-ctl ready || exit 1
  done'
}

[[ -d $packages ]] || deploy/package/make "${COURSEGATE_BIN:-build/bin}" "$packages" >/dev/null

# What plays the outside world for a machine, and a course that is taught there.
sandbox=http://127.0.0.1:8090
play_outside() {
  on "$1" sh -c 'apt-get install -y -qq /root/coursegate-sandbox_*.deb && systemd-run -q --setenv=PORT=8090 /usr/lib/coursegate/sandbox' >/dev/null 2>&1
}
set_up() { # NAME
  docker exec -e STEPIK_CLIENT_ID=sandbox-client -e STEPIK_CLIENT_SECRET=sandbox-secret -e BOOMSTREAM_API_KEY=sandbox-key \
    -e BOOMSTREAM_SUBSCRIPTION=SBXGROUP "$1-$$" coursegate-ctl setup --yes --admin olga@example.org --course 247644 --set STEPIK_URL=$sandbox \
    --set BOOMSTREAM_URL=$sandbox --set STEPIK_REQUESTS_PER_SECOND=20 --set STEPIK_SWEEP_SECONDS=2
}
videos_open() { docker exec -e SANDBOX_URL=$sandbox "$1-$$" coursegate-ctl demo | tail -n 1 | grep 'videos opened'; }
