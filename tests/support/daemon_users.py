"""A part of integration/test_package.py. It runs as root on a machine where the package's daemons run under systemd, and needs nothing but Python.

Each daemon has a user of its own and only its own secrets. A spy, who is one daemon's user, reads along while all daemons restart and the
operator works, and catches no secret of the others. The spy runs outside the daemon's sandbox, so it sees more than a daemon would."""
import contextlib
import os
import pathlib
import pwd
import re
import subprocess
import sys

SETTINGS = pathlib.Path("/etc/coursegate/coursegate.env")
SECRET_FILE = pathlib.Path("/etc/coursegate/collector.secret")
IN_A_FILE = "OTEL_EXPORTER_OTLP_HEADERS"  # monitor reads it, and does nothing with it here
WANTED = pathlib.Path("/usr/lib/systemd/system/coursegate.target.wants")
COMPROMISED_DAEMON = "webhook-sender"

# Reads environment and arguments of the newest processes without a pause, and every 200th time those of all processes and the files that it is
# given. Prints each text once. Ends when its standard input does.
SPY = r"""
import glob, os, select, sys
seen = set()
def take(path):
    try:
        with open(path, "rb") as file:
            seen.add(file.read())
    except OSError:
        pass
def look(everywhere):
    last = int(open("/proc/loadavg").read().split()[4])
    for pid in filter(str.isdigit, os.listdir("/proc")) if everywhere else range(last, last - 12, -1):
        take(f"/proc/{pid}/environ")
        take(f"/proc/{pid}/cmdline")
    for pattern in sys.argv[1:] if everywhere else ():
        for path in glob.glob(pattern) or [pattern]:
            take(path)
print("watching", flush=True)
rounds = 0
while not select.select([0], [], [], 0)[0]:
    look(rounds % 200 == 0)
    rounds += 1
look(True)
sys.stdout.buffer.write(b"\n".join(seen))
"""


def expect(condition, sentence):
    if not condition:
        sys.exit(sentence)


def run(*command, check=True, **options):
    done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, **options)
    expect(
        not check or done.returncode == 0, f"{' '.join(command)}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    )
    return done


def account(daemon):
    return pwd.getpwnam("coursegate-" + daemon)


def as_user(daemon):
    return {
        "user": account(daemon).pw_uid,
        "group": account(daemon).pw_gid,
        "extra_groups": [],
        "env": {"PATH": "/usr/bin"},
        "cwd": "/",
    }


def pid_of(daemon):
    return int(run("systemctl", "show", "--property=MainPID", "--value", f"coursegate@{daemon}.service").stdout)


def wait_until_ready():
    for port in re.findall(r"^ADMIN_PORT_\w+=(\d+)$", SETTINGS.read_text(), re.M):
        run(
            "curl",
            "-fsS",
            "--retry",
            "60",
            "--retry-delay",
            "1",
            "--retry-all-errors",
            f"http://127.0.0.1:{port}/ready",
        )


def secrets_and_owners():
    """{name: (value, the daemons that may have it)}, written down here independently of what the daemons ask for."""
    values = dict(
        re.findall(r"^(\w*(?:DATABASE_URL|AMQP_URL|TOKEN|SECRET_KEY)\w*)=\"?([^\"\n]+)", SETTINGS.read_text(), re.M)
    )
    owners = {
        "MIGRATE_DATABASE_URL": set(),
        "AMQP_URL": {"keep-queues"},
        "SECRET_KEY": set(DAEMONS) - {"keep-queues"},
        "ADMIN_API_TOKEN": {"web-gateway"},
        "GATEWAY_TOKEN": {"web-gateway"},
        "MEDIA_TOKEN": {"stage"},
    }
    expect(owners.keys() <= values.keys(), f"the settings file has only {sorted(values)}")
    for daemon in DAEMONS:
        suffix = daemon.upper().replace("-", "_")
        owners |= {
            f"DATABASE_URL_{suffix}": {daemon},
            f"AMQP_URL_{suffix}": {daemon},
            f"GATEWAY_TOKEN_{suffix}": {daemon, "web-gateway"},
        }
    expect(values.keys() <= owners.keys(), f"this test does not know whose these are: {values.keys() - owners.keys()}")
    out = {
        name: (re.sub(r"^\w+://[^:]*:([^@]*)@.*", r"\1", value), owners[name]) for name, value in values.items()
    }  # of a URL the password
    return out | {IN_A_FILE: (SECRET_FILE.read_text().strip(), {"monitor"})}


def secrets_in(text):
    return {name for name, (value, _) in SECRETS.items() if value.encode() in text}


def secrets_of(daemon):
    return {name for name, (_, owners) in SECRETS.items() if daemon in owners}


@contextlib.contextmanager
def collect_leaked_secrets():
    """Yields a set. After the block it has the names of the other daemons' and the operator's secrets that the spy has seen."""
    files = ["/etc/coursegate/*", "/run/coursegate/*", *(f"/run/coursegate/{daemon}.env" for daemon in DAEMONS)]
    spy = subprocess.Popen(
        ["/usr/bin/python3", "-c", SPY, *files],
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        bufsize=0,
        **as_user(COMPROMISED_DAEMON),
    )
    expect(spy.stdout.readline() == b"watching\n", "the spy does not start")
    caught = set()
    yield caught
    seen = spy.communicate(timeout=60)[0]
    expect(spy.returncode == 0, f"the spy ended with {spy.returncode}")
    caught |= secrets_in(seen) - secrets_of(COMPROMISED_DAEMON)


def check_processes():
    ids = {}
    for daemon in DAEMONS:
        pid = pid_of(daemon)
        expect(pid != 0, f"{daemon} does not run")
        status = dict(line.split(":", 1) for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines())
        uid, gid = str(account(daemon).pw_uid), str(account(daemon).pw_gid)
        expect(
            set(status["Uid"].split()) == {uid} and set((status["Gid"] + status["Groups"]).split()) == {gid},
            f"{daemon} runs as {status['Uid']}, in the groups {status['Gid']} {status['Groups']}",
        )
        ids[daemon] = uid, gid
        has = secrets_in(pathlib.Path(f"/proc/{pid}/environ").read_bytes())
        expect(
            has == secrets_of(daemon),
            f"{daemon} has {has - secrets_of(daemon)} of others, and lacks {secrets_of(daemon) - has}",
        )
        may_signal = run("sh", "-c", f"kill -0 {pid}", check=False, **as_user(COMPROMISED_DAEMON)).returncode == 0
        expect(
            may_signal == (daemon == COMPROMISED_DAEMON),
            f"whether the user of {COMPROMISED_DAEMON} may signal {daemon}: {may_signal}",
        )
        # D-Bus tells anybody the arguments of all processes, the operator's too
        expect(os.listdir("/run/dbus") and not os.listdir(f"/proc/{pid}/root/run/dbus"), f"{daemon} reaches D-Bus")
    expect(
        all(len(set(column) - {"0"}) == len(DAEMONS) for column in zip(*ids.values())),
        f"users and groups are not all different: {ids}",
    )
    # Debian's PostgreSQL lets a Unix user in as the role of the same name, without a password
    peer = run(
        "psql",
        "-XwAt",
        "-U",
        "coursegate",
        "-d",
        "coursegate",
        "-c",
        "select 1",
        check=False,
        **as_user(COMPROMISED_DAEMON),
    )
    expect("Peer authentication failed" in peer.stderr, f"a daemon's user asks for the database's owner: {peer}")


DAEMONS = sorted(re.fullmatch(r"coursegate@(.*)\.service", path.name)[1] for path in WANTED.iterdir())
expect(
    {COMPROMISED_DAEMON, "keep-queues", "monitor", "web-gateway"} <= set(DAEMONS),
    f"the package has the daemons {DAEMONS}",
)
SECRET_FILE.touch(mode=0o600)
SECRET_FILE.write_text(f"key={os.urandom(16).hex()}\n")
SETTINGS.write_text(SETTINGS.read_text() + f"{IN_A_FILE}_FILE={SECRET_FILE}\n")
SECRETS = secrets_and_owners()

with collect_leaked_secrets() as caught:  # the control: a unit that gives a process of the spy's user the whole file
    run(
        "systemd-run",
        "--quiet",
        "--wait",
        "--collect",
        f"--property=User=coursegate-{COMPROMISED_DAEMON}",
        f"--property=EnvironmentFile={SETTINGS}",
        "/bin/sleep",
        "2",
    )
expect(
    {"MIGRATE_DATABASE_URL", "ADMIN_API_TOKEN", "DATABASE_URL_BILLING"} <= caught,
    f"the spy is blind: in the control it caught only {caught}",
)

before = {daemon: pid_of(daemon) for daemon in DAEMONS}
with collect_leaked_secrets() as caught:
    run("coursegate-ctl", "upgrade")  # migrates, and restarts all daemons
    wait_until_ready()
    run("systemctl", "restart", *(f"coursegate@{daemon}.service" for daemon in DAEMONS))
    wait_until_ready()
    run("coursegate-ctl", "doctor", check=False)  # it fails, because no backups are configured
    run(
        "systemctl", "start", "coursegate-backup.service", check=False
    )  # starts with all settings, and fails for the same reason
expect(not caught, f"the user of {COMPROMISED_DAEMON} caught {sorted(caught)}")
expect(all(pid_of(daemon) != pid for daemon, pid in before.items()), "not all daemons were restarted")
check_processes()

run("systemctl", "reset-failed", "coursegate-backup.service", check=False)
SETTINGS.write_text(re.sub(rf"^{IN_A_FILE}_FILE=.*\n", "", SETTINGS.read_text(), flags=re.M))
SECRET_FILE.unlink()
print(
    f"{len(DAEMONS)} daemons have a user each, and only their own of {len(SECRETS)} secrets; a spy catches the control's, and no other"
)
