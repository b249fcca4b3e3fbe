"""No proxy of deploy/ logs a secret URL, not even while the daemons are down."""
import os
import re
import shutil
import subprocess

import pytest
import yaml

from support.media import write_certificate
from support.media_attacks import open_and_send, read_status
from support.proxies import production_nginx
from support.world import ROOT, call, eventually, free_port

SECRET = "s3cr3t"


def secret_paths():
    slices = "".join(path.read_text() for path in ROOT.glob("services/*/slice.json"))
    declared = {re.sub(r"\{\w+\}", SECRET, path) for path in re.findall(r'"path": "([^"]*\{secret_[^"]*)"', slices)}
    assert {f"/T/{SECRET}", f"/entrance/{SECRET}", f"/invite/{SECRET}"} <= declared
    return [*declared, f"/login/link?token={SECRET}", f"/media/{SECRET}/index.m3u8", f"/telegram/{SECRET}"]


def logs_after_requests(folder, command, plain_port, secure_port=None):
    environment = {"PATH": os.environ["PATH"], "HOME": str(folder)}
    with open(folder / "output.log", "w") as log:
        proxy = subprocess.Popen(command, stdout=log, stderr=log, env=environment)
    try:
        eventually(60, "the proxy responds", lambda: call(f"http://127.0.0.1:{plain_port}", "GET", "/")[0])
        for port in filter(None, (plain_port, secure_port)):
            for path in secret_paths():
                request = f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nReferer: https://school.example{path}\r\n\r\n"
                with open_and_send(port, request.encode(), port == secure_port) as connection:
                    assert read_status(connection) in (301, 502), path
    finally:
        proxy.terminate()
        proxy.wait(60)
    return "".join(path.read_text() for path in folder.glob("*.log"))


def test_nginx(tmp_path):
    ports = free_port(), free_port()
    write_certificate(tmp_path)
    down = [(name, "127.0.0.1:1") for name in ("web-gateway:8080", "edge:8105", "telegram-bot:8443")]
    logs = logs_after_requests(tmp_path, production_nginx(tmp_path, *ports, *down), *ports)
    assert "GET 502" in logs and SECRET not in logs


@pytest.mark.skipif(not shutil.which("caddy"), reason="needs caddy; test_production.py checks it in Docker")
@pytest.mark.parametrize("deployment", ["package", "production"])
def test_caddy(tmp_path, deployment):
    port, text = free_port(), (ROOT / "deploy" / deployment / "Caddyfile").read_text()
    for old, new in (
        (r"\A\{", "{\nadmin off"),
        (r"\S+:8\d\d\d", "127.0.0.1:1"),
        (r"dynamic a [^}]*\}", "to 127.0.0.1:1"),
        (r"lb_try_duration \w+", ""),
        (r"DOMAIN|\{\$APP_URL\}", f"http://127.0.0.1:{port}"),
    ):
        text = re.sub(old, new, text)
    (tmp_path / "Caddyfile").write_text(text)
    logs = logs_after_requests(
        tmp_path, ["caddy", "run", "--adapter", "caddyfile", "--config", tmp_path / "Caddyfile"], port
    )
    assert '"status":502' in logs and SECRET not in logs


def test_no_ingress_has_an_access_log():
    settings = {
        manifest["metadata"]["name"]: manifest["metadata"]["annotations"].get(
            "traefik.ingress.kubernetes.io/router.observability.accesslogs"
        )
        for path in (ROOT / "deploy/kubernetes").rglob("*.yaml")
        for manifest in yaml.safe_load_all(path.read_text())
        if isinstance(manifest, dict) and manifest.get("kind") == "Ingress"
    }
    assert settings == {"site": "false", "media": "false"}
