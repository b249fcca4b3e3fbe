"""`doctor` says "ok" only with evidence, and names a cause without its consequences."""
import contextlib
import http.server
import json
import threading

import pytest

from support.world import BOT_TOKEN, call, eventually, free_port

pytestmark = pytest.mark.modules()

NO_SERVER = "nobody:none@127.0.0.1:1"


def ask_doctor(world, **changes):
    """The findings, except about this machine and its backups, and the whole report."""
    ports = {f"ADMIN_PORT_{name.upper().replace('-', '_')}": str(port) for name, port in world.admin_ports.items()}
    site = {"APP_URL": world.gateway_url, "TELEGRAM_API_URL": world.sandbox_url, "TELEGRAM_BOT_TOKEN": BOT_TOKEN}
    report = json.loads(world.ctl("doctor", "--json", check=False, env=ports | site | changes).stdout)
    found = [finding for finding in report["findings"] if finding["part"] != "machine"]
    return [f"{finding['part']}: {finding['message']}. {finding['fix']}" for finding in found], report


@contextlib.contextmanager
def blocked_daemon():
    """Yields the admin port of a fake daemon that RabbitMQ is blocking. A real alarm would stop other tests."""

    class Admin(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200 if self.path == "/metrics" else 503)
            self.end_headers()
            self.wfile.write(b'\ncoursegate_amqp_blocked{role="publisher"} 1\n')

    with http.server.HTTPServer(("127.0.0.1", 0), Admin) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield str(server.server_port)
        server.shutdown()


def assert_token_is_enough(world):
    (finding,), _ = ask_doctor(world, ADMIN_PORT_TELEGRAM_BOT="")
    assert finding.startswith("bot: the daemons were not started with this token")
    world.start("telegram-bot")
    eventually(
        30, "the sign-in page has Telegram", lambda: "/login/telegram" in call(world.gateway_url, "GET", "/login")[1]
    )
    findings, report = ask_doctor(world)
    assert findings == [] and report["notes"]["bot"] == ["@sandbox_bot"]
    assert set(report["skipped"]) == {"settings", "work", "probe", "backup"}
    assert "bot" in ask_doctor(world, TELEGRAM_BOT_TOKEN="")[1]["skipped"]


def assert_local_backup_is_a_warning(world):
    world.sql("insert into accounts.backups values ('backup', now(), now(), '')")
    ((database,),) = world.sql("select current_database()")
    world.sql(f'alter database "{database}" set coursegate.backups_on_database_disk = true')
    findings, report = ask_doctor(world)
    assert findings == [] and "the database's own disk" in report["warnings"][0]["message"]


def assert_only_upgrade_migrates(world, settings):
    ((record,),) = world.sql("select obj_description('accounts'::regnamespace)")
    world.sql("comment on schema accounts is '0.9.0 '")
    (finding,), _ = ask_doctor(world)
    assert finding.endswith("coursegate-ctl upgrade")
    servers = "--database", world.database_url(), "--broker", world.amqp_url
    refused = world.ctl("setup", "--yes", *servers, check=False, env={"COURSEGATE_SETTINGS": str(settings)})
    assert "Run coursegate-ctl upgrade first" in refused.stderr
    world.sql("comment on schema accounts is %s", record)


@pytest.mark.long("operations")
def test_each_cause_gives_one_finding(world, tmp_path):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.start_all(web_gateway={"APP_URL": world.gateway_url, "TELEGRAM_BOT_TOKEN": BOT_TOKEN})
    assert_token_is_enough(world)
    assert_local_backup_is_a_warning(world)
    assert_only_upgrade_migrates(world, tmp_path / "coursegate.env")

    with blocked_daemon() as port:
        for part, changes in (
            ("broker: RabbitMQ is blocking", {"ADMIN_PORT_STEPIK_SYNC": port, "ADMIN_PORT_BOOMSTREAM_GRANT": port}),
            ("broker", {"AMQP_URL": f"amqp://{NO_SERVER}"}),
            ("database", {"MIGRATE_DATABASE_URL": f"postgresql://{NO_SERVER}/none"}),
        ):
            (finding,), report = ask_doctor(world, **changes)
            assert finding.startswith(part) and {"daemons", "bot", "work"} <= set(report["skipped"])

    world.stop("web-gateway")
    (finding,), report = ask_doctor(world)
    assert finding.endswith("restart coursegate@web-gateway") and "site" in report["skipped"]
    world.stop("telegram-bot")
    (finding,), report = ask_doctor(world)
    assert finding.endswith("restart coursegate.target") and "bot" in report["skipped"]
