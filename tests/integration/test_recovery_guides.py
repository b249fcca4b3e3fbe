"""The commands of lost-secret-key.md and changing-the-domain.md, in each form of deployment. Only the domains and the
image's name are replaced. test_lost_secret_key.py checks the effects on a school."""
import json
import re

import pytest

from support import one_container
from support.compose_servers import compose_server
from support.debian_machines import debian_machines
from support.documented_commands import commands_after
from support.external_commands import require_docker, run
from support.packages import build_image
from support.subscriptions import pass_lessons
from support.world import COURSE, eventually

pytestmark = [pytest.mark.optimised, pytest.mark.timeout(40 * 60)]

OLD, NEW = "localhost", "school.localhost"  # Caddy issues their certificates itself.
MISSING_KEYS = "Stepik client secret and Boomstream API key"
COURSE_KEYS = {"stepik_client_secret": "sandbox-secret", "boomstream_api_key": "sandbox-key"}


def curl(port, arguments):
    return f"curl -kfsS --max-time 30 --noproxy '*' --connect-to ::127.0.0.1:{port} {arguments}"


def wait_for_site(server, port):
    command = curl(port, f"https://{NEW}/login")
    eventually(120, "the site responds", lambda: server.attempt(command).returncode == 0, every=2)


def change_domain(server, heading, port):
    commands = commands_after("changing-the-domain.md", heading)
    output = server.run("set -e\n" + commands.replace("learn.example.org", OLD).replace("school.example.com", NEW))
    wait_for_site(server, port)
    redirect = server.run(curl(port, f"-w '%{{http_code}} %{{redirect_url}}' 'https://{OLD}/certificates/A?b=c'"))
    assert redirect == f"308 https://{NEW}/certificates/A?b=c"
    return output


def discard_commands(heading):
    """The preview, and the block that follows it."""
    preview = commands_after("lost-secret-key.md", heading)
    return preview + commands_after("lost-secret-key.md", preview)


def replace_key(server, heading, port, token):
    assert MISSING_KEYS in server.run("set -e\n" + discard_commands(heading))
    wait_for_site(server, port)
    request = f"-X PUT -H 'Authorization: Bearer {token}' --json '{json.dumps(COURSE_KEYS)}'"
    server.run(curl(port, f"{request} https://{NEW}/v1/courses/{COURSE}"))
    server.assert_videos_open()


@pytest.mark.long("packages")
def test_package():
    with debian_machines() as boot:
        machine = boot("recovery")
        machine.install("--no-install-recommends /root/coursegate_*.deb postgresql rabbitmq-server caddy")
        machine.run(
            f"sed s/DOMAIN/{OLD}/ /usr/share/coursegate/Caddyfile >/etc/caddy/Caddyfile; systemctl reload caddy"
        )
        machine.start_sandbox()
        machine.add_settings(APP_URL=f"https://{OLD}")
        machine.set_up(modules="")
        machine.wait_ready()
        machine.assert_videos_open()
        assert f"https://{NEW}/login/stepik/callback" in change_domain(machine, "### With the package", 443)
        assert machine.run("coursegate-ctl link olga@example.org").startswith(f"https://{NEW}/")
        replace_key(machine, "### With the package", 443, machine.setting("ADMIN_API_TOKEN"))

        machine.run("coursegate-ctl rotate-logins --dry-run && coursegate-ctl rotate-keys --dry-run")
        machine.run("systemctl stop coursegate.target")
        assert "the daemons are stopped" in machine.attempt("coursegate-ctl rotate-keys --dry-run").stderr


@pytest.mark.long("production")
def test_compose(tmp_path):
    with compose_server(tmp_path / "server") as server:
        server.assert_videos_open()
        change_domain(server, "### With Compose", server.https_port)
        assert f"https://{NEW}/" in server.ctl("admin --email olga@example.org")
        replace_key(server, "### With Compose", server.https_port, server.run("sed -n 's/^ADMIN_API_TOKEN=//p' .env"))


@pytest.mark.long("one-container")
def test_one_container(tmp_path):
    require_docker()
    build_image(one_container.IMAGE, "one-container")
    with one_container.Platform("recovery_guide", modules=[]) as platform:
        platform.deploy()
        lessons = [lesson for lesson, steps in platform.connect_course() if steps > 0][:1]
        platform.attach_videos(lessons)
        pass_lessons(platform, lessons)
        platform.live.stop()
        refused = platform.launch(SECRET_KEY="A" * 43 + "=")
        assert refused.exit_code() == 1 and "discard-secrets" in refused.log()

        settings = tmp_path / "coursegate.env"
        settings.write_text("".join(f"{name}={value}\n" for name, value in platform.settings.items()))
        commands = discard_commands("### With one container")
        commands = commands.replace("coursegate-one-container:1.0.0", one_container.IMAGE)
        assert MISSING_KEYS in run("sh", "-ec", commands, cwd=tmp_path)
        key = re.search(r"^SECRET_KEY=(.*)", settings.read_text(), re.M)[1]
        platform.deploy(SECRET_KEY=key, APP_URL=f"https://{NEW}")
        assert f"https://{NEW}/" in platform.ctl("admin", "--email", "olga@example.org").stdout
        platform.connect_course()
        eventually(60, "the video has a new code", lambda: platform.sql("select from access.v_buyer_hashes"))
