"""`coursegate-ctl split-settings` gives each daemon of the package every setting that it reads, and nothing else.

Each setting has a unique value here, so a value in the wrong part is found under any name. The long test of the
package tries the same under systemd, with an attacker."""
import os
import pathlib
import re
import shlex
import subprocess

import pytest
from support.programs import program
from support.world import ROOT, services

KEEPER = "keep-queues"
DAEMONS = (*services.daemons(), KEEPER)
# Each daemon has its own, with its name as a suffix. Without a suffix, they are the operator's.
OWN = ("DATABASE_URL", "AMQP_URL", "GATEWAY_TOKEN", "INTERNAL_PORT", "ADMIN_PORT")
BOTS = {"TELEGRAM_BOTS": "dev"}  # makes two daemons read more settings
FIRST_SETTINGS = (
    "APP_URL TELEGRAM_BOT_TOKEN SMTP_URL MAIL_FROM STEPIK_LOGIN_CLIENT_ID STEPIK_LOGIN_CLIENT_SECRET MODULES".split()
)


def settings_read_by(daemon):
    output = subprocess.run([program(daemon), "--help"], env=BOTS, capture_output=True, text=True, timeout=60).stdout
    names = re.findall(r"^  ([A-Z][A-Z0-9_]*) ", output, re.M)
    assert "DATABASE_URL" in names, f"{daemon} --help says: {output}"
    return names


def name_in_file(daemon, name):
    return f"{name}_{services.env_var_name(daemon)}" if name in OWN and daemon != KEEPER else name


def split_settings(work, daemon):
    # systemd runs the command with the daemon's settings from its last start, which must be ignored.
    stale = {
        "AMQP_URL": "stale",
        name_in_file(daemon, "DATABASE_URL"): "stale",
        "SECRET_KEY": "stale",
        "TELEGRAM_BOTS": "old",
    }
    return subprocess.run(
        [program("coursegate-ctl"), "split-settings", daemon, work / "run" / f"{daemon}.env"],
        capture_output=True,
        text=True,
        timeout=60,
        env={**os.environ, **stale, "COURSEGATE_SETTINGS": str(work / "all.env")},
    )


def read_daemon_settings(work, daemon):
    done, path = split_settings(work, daemon), work / "run" / f"{daemon}.env"
    assert (
        done.returncode == 0 and not done.stdout
    ), f"split-settings {daemon}: exit {done.returncode}\n{done.stdout}{done.stderr}"
    assert path.stat().st_mode & 0o777 == 0o600, f"others than its owner may read {path.name}"
    return dict(line.split("=", 1) for line in shlex.split(path.read_text()))


def check_daemon_settings(daemon, names, part, values):
    for name in names:
        if name in ("DAEMON_TOKENS", "DAEMON_URLS"):  # lists of the other daemons' tokens and ports
            assert daemon == "web-gateway", f"{daemon} reads {name}"
            listed = set(re.findall(r"<(\w+)>", part.pop(name, "")))
            assert listed and all(
                source.startswith(("GATEWAY_TOKEN_", "INTERNAL_PORT_")) for source in listed
            ), f"{name} is made of {listed}"
        else:
            found = part.pop(name, None)
            assert found == values[name_in_file(daemon, name)], f"{daemon} gets {name}={found}"
    assert not part, f"{daemon} gets what it does not read: {part}"


def test_each_daemon_has_its_own_user():
    unit = (ROOT / "deploy/package/coursegate@.service").read_text()
    (user,) = re.findall(r"^User=(.*)", unit, re.M)
    users = {user.replace("%i", daemon) for daemon in DAEMONS}
    assert (
        len(users) == len(DAEMONS) and max(map(len, users)) <= 31
    ), f"each daemon needs a user with a name of at most 31 characters: {users}"


def test_no_unit_gets_the_whole_settings_file():
    for path in filter(pathlib.Path.is_file, (ROOT / "deploy/package").rglob("*")):
        assert not re.search(
            r"^EnvironmentFile=.*/etc/", path.read_text(), re.M
        ), f"{path.name} hands the whole settings file to a process"


@pytest.fixture(scope="module")
def settings_by_daemon():
    """The names of the settings that each daemon reads."""
    settings_by_daemon = {daemon: settings_read_by(daemon) for daemon in services.daemons()} | {
        KEEPER: ["AMQP_URL", "AMQP_PREFIX", "AMQP_CA_FILE", "MODULES"]
    }
    assert "TELEGRAM_BOT_DEV_TOKEN" in settings_by_daemon["telegram-bot"], "TELEGRAM_BOTS adds no setting"
    return settings_by_daemon


@pytest.fixture
def values(settings_by_daemon, tmp_path):
    """Writes the whole settings file into tmp_path, and returns its values."""
    names = {name_in_file(daemon, name) for daemon in settings_by_daemon for name in settings_by_daemon[daemon]} - {
        "DAEMON_TOKENS",
        "DAEMON_URLS",
    }
    values = {name: f"<{name}>" for name in (*names, *OWN, "MIGRATE_DATABASE_URL", "NEW_SECRET_KEY")} | BOTS
    written = dict(values)
    for name in ("AMQP_URL", "DATABASE_URL_BILLING", "SMTP_URL"):  # the operator's, one daemon's, two daemons'
        values[name] += ' "quoted" back\\slash'
        (tmp_path / name).write_text(values[name] + "\n")
        del written[name]
        written[name + "_FILE"] = tmp_path / name
    (tmp_path / "all.env").write_text("".join(f"{name}={value}\n" for name, value in written.items()))
    return values


@pytest.mark.parametrize("daemon", DAEMONS)
def test_a_daemon_gets_what_it_reads_and_nothing_else(settings_by_daemon, values, tmp_path, daemon):
    check_daemon_settings(daemon, settings_by_daemon[daemon], read_daemon_settings(tmp_path, daemon), values)


@pytest.mark.parametrize(
    "modules, daemon, code",
    [("", "billing", 1), ("billing", "billing", 0), ("", "web-gateway", 0), ("", KEEPER, 0), ("biling", "billing", 0)],
)
def test_systemd_skips_only_a_module_that_a_valid_file_omits(tmp_path, modules, daemon, code):
    (tmp_path / "all.env").write_text(f"MODULES={modules}\n")
    env = {**os.environ, "MODULES": "all", "COURSEGATE_SETTINGS": str(tmp_path / "all.env")}  # from the last start
    assert subprocess.run([program("coursegate-ctl"), "should-start", daemon], env=env, timeout=60).returncode == code


@pytest.mark.usefixtures("values")
def test_a_missing_file_stops_only_its_daemon(tmp_path):
    (tmp_path / "DATABASE_URL_BILLING").unlink()
    refused = split_settings(tmp_path, "billing")
    assert refused.returncode == 1
    assert f"{tmp_path}/DATABASE_URL_BILLING, which cannot be read" in refused.stderr
    read_daemon_settings(tmp_path, "monitor")


@pytest.mark.parametrize("form", [[], ["--compose"]], ids=["package", "compose"])
def test_an_old_file_with_all_modules_becomes_short_and_keeps_its_values(settings_by_daemon, tmp_path, form):
    names = {name_in_file(daemon, name) for daemon, read in settings_by_daemon.items() for name in read}
    generated = {name for name in names if name.startswith(OWN) or name.endswith(("SECRET_KEY", "MEDIA_TOKEN"))}
    own = {"APP_URL": "https://a.example", "MODULES": "all", "MIGRATE_DATABASE_URL": "postgresql://me:pw@db/school"}
    own |= dict.fromkeys(("TELEGRAM_BOT_TOKEN", "CANARY_SECONDS", "DEVICES_PER_TICKET", "MAX_BROWSER_STREAMS"), "2")
    values = dict.fromkeys((*generated, "ADMIN_API_TOKEN", "GATEWAY_TOKEN", "GATEWAY_URL"), "1") | own
    lines = [f"\n# explained\n#{name}=\n" for name in (*names, "ACCESS_TARGET_SECONDS")]
    (tmp_path / "all.env").write_text("".join(lines + [f"{name}={value}\n" for name, value in values.items()]))

    env = {**os.environ, "COURSEGATE_SETTINGS": str(tmp_path / "all.env")}
    done = subprocess.run(
        [program("coursegate-ctl"), "settings", *form], env=env, capture_output=True, text=True, timeout=60, check=True
    )
    assert done.stdout.count("\n") <= 120
    assert re.findall(r"^#?(\w+)=", done.stdout, re.M)[:7] == FIRST_SETTINGS
    written = dict(re.findall(r"^(\w+)=(.*)", done.stdout, re.M))
    assert (own if form else values).items() <= written.items()  # compose.yaml sets the ports
    assert not done.stderr


def test_the_file_for_kubernetes_begins_with_the_same_settings():
    guide = (ROOT / "docs/operations/kubernetes.md").read_text("utf-8")
    assert re.findall(r"^#?(\w+)=", guide, re.M)[:7] == FIRST_SETTINGS
