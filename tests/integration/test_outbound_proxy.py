"""The daemons and coursegate-ctl reach other services through tinyproxy, which asks for a password."""
import base64
import http.server
import re
import signal
import socket
import ssl
import subprocess
import threading

import pytest

from support.phone import Phone
from support.world import BOT_TOKEN, DAEMONS, call, eventually, free_port

pytestmark = pytest.mark.modules("billing", "monitor")

PASSWORD = "tunnel-4f9c2e71"


class Proxy:
    def __init__(self, world):
        self.world, self.port = world, free_port()
        self.url = f"http://anna:{PASSWORD}@localhost:{self.port}"
        self.start()

    def start(self):
        config = self.world.log_dir / "tinyproxy.conf"
        config.write_text(
            f"Listen 127.0.0.1\nPort {self.port}\nTimeout 600\nLogLevel Connect\nBasicAuth anna {PASSWORD}\n"
        )
        self.world.start_program("tinyproxy", ["tinyproxy", "-d", "-c", config], self.world.environment())
        eventually(60, "the proxy listens", lambda: socket.create_connection(("127.0.0.1", self.port)).close() is None)

    def targets(self):
        """The "host:port" of each tunnel that was requested."""
        return set(re.findall(r"CONNECT (\S+) HTTP/1.1", self.world.log("tinyproxy")))


@pytest.fixture
def proxy(world):
    yield Proxy(world)
    world.assert_no_crashes()
    for daemon in world.started:
        for secret in (PASSWORD, base64.b64encode(f"anna:{PASSWORD}".encode()).decode()):
            assert secret not in world.log(daemon)


@pytest.fixture
def tls_telegram(tmp_path):
    """A server with a certificate for localhost. It keeps the paths that were requested."""
    certificate, key = tmp_path / "certificate.pem", tmp_path / "key.pem"
    command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost"
    subprocess.run([*command.split(), "-out", certificate, "-keyout", key], check=True, capture_output=True)

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.server.paths.append(self.path)
            self.send_error(401)

    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate, key)
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        server.paths, server.certificate = [], str(certificate)
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


def test_main_job_runs_through_the_proxy_and_survives_its_crash(world, proxy):
    daemons = (*DAEMONS, "monitor", "billing")
    world.extra_env = {daemon: {"OUTBOUND_PROXY_URL": proxy.url, "LOG_LEVEL": "trace"} for daemon in daemons}
    for program in ("sandbox", *daemons):
        world.start(program)
    lesson = next(lesson for lesson, steps in world.connect_course() if steps > 0)
    world.attach_videos([lesson])
    [(student, _)] = world.enrol(1)
    assert call(world.gateway_url, "GET", "/shop")[0] == 200  # the gateway asks billing

    world.stop("tinyproxy", signal.SIGKILL)
    world.pass_lesson(student, lesson)
    eventually(60, "the log blames the proxy", lambda: "proxy: could not connect" in world.log("stepik-sync"))
    assert not world.buyers()
    proxy.start()
    eventually(120, "the video is open", world.grants)
    assert [buyer["created"] for buyer in world.buyers()] == [1]
    assert proxy.targets() == {world.sandbox_url.removeprefix("http://")}


def test_proxy_for_telegram_carries_the_bot_and_the_sign_in_only(world, proxy):
    world.extra_env = {daemon: {"TELEGRAM_PROXY_URL": proxy.url} for daemon in (*DAEMONS, "telegram-bot")}
    world.gateway_url, issuer = f"http://127.0.0.1:{free_port()}", f"127.0.0.1:{free_port()}"
    sign_in = {"CLIENT_ID": "123456", "CLIENT_SECRET": "sign-in-secret", "ISSUER": f"http://{issuer}"}
    world.start_all(
        web_gateway={"APP_URL": world.gateway_url, **{f"TELEGRAM_LOGIN_{k}": v for k, v in sign_in.items()}}
    )
    world.connect_course()
    call(world.gateway_url, "GET", "/login/telegram")
    assert proxy.targets() == {issuer}

    world.start("telegram-bot")
    phone = Phone(world, world.control("POST", "/telegram/users", {"first_name": "Anna"})["user"])
    phone.send("/start")
    eventually(60, "the bot responds", phone.messages)
    assert proxy.targets() == {issuer, world.sandbox_url.removeprefix("http://")}


def test_ctl_verifies_tls_through_the_tunnel(world, proxy, tls_telegram):
    port = tls_telegram.server_port

    def has_request_arrived(**changes):
        tls_telegram.paths.clear()
        settings = {
            "TELEGRAM_BOT_TOKEN": BOT_TOKEN,
            "TELEGRAM_API_URL": f"https://localhost:{port}",
            "OUTBOUND_PROXY_URL": proxy.url,
            "SSL_CERT_FILE": tls_telegram.certificate,
        }
        done = world.ctl("doctor", check=False, env={**settings, **changes})
        assert PASSWORD not in done.stdout + done.stderr
        return tls_telegram.paths == [f"/bot{BOT_TOKEN}/getWebhookInfo"]

    assert has_request_arrived(OUTBOUND_PROXY_BYPASS="example.org, LOCALHOST") and not proxy.targets()
    assert has_request_arrived() and proxy.targets() == {f"localhost:{port}"}
    assert not has_request_arrived(SSL_CERT_FILE="/dev/null")
    assert not has_request_arrived(
        TELEGRAM_API_URL=f"https://127.0.0.1:{port}"
    )  # only the proxy's name fits the certificate
    assert not has_request_arrived(TELEGRAM_PROXY_URL=proxy.url.replace("anna", "boris"))
    assert BOT_TOKEN not in world.log("tinyproxy")

    refused = world.ctl("doctor", check=False, env={"TELEGRAM_PROXY_URL": proxy.url.replace("http", "socks5")})
    output = refused.stdout + refused.stderr
    assert refused.returncode != 0 and "TELEGRAM_PROXY_URL is not" in output and PASSWORD not in output
