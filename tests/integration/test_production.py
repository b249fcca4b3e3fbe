"""deploy/production/compose.yaml as an operator starts it, with the sandbox as the outside world. Behind Caddy's
HTTPS a passed lesson unlocks its video, and two edges serve a live stream. Every container is restricted, no
daemon knows another's login, and the operator's own nginx can replace Caddy."""
import contextlib
import os
import re
import sys

import pytest

from support.external_commands import attempt, make_certificate, require_compose, run
from support.packages import build_image
from support.world import COURSE, ROOT, eventually, free_port

pytestmark = [pytest.mark.long("production"), pytest.mark.optimised, pytest.mark.timeout(60 * 60)]

LIMITS = (
    "{{.Name}} {{.HostConfig.RestartPolicy.Name}} {{.HostConfig.ReadonlyRootfs}} {{.HostConfig.CapDrop}}"
    " {{.HostConfig.Memory}} {{.HostConfig.PidsLimit}} {{.HostConfig.SecurityOpt}}"
)
OVERRIDES = """services:
  nginx:
    profiles: [own-proxy]
    image: nginx:1.30
    ports: ["${HTTPS_PORT}:443"]
    volumes: ["./nginx.conf:/etc/nginx/nginx.conf:ro", "%s:/etc/nginx/certificates:ro"]
  sandbox: {image: "coursegate:local", command: ["sandbox"], environment: {PORT: "8090"}}
  ctl: {environment: {SANDBOX_URL: "http://sandbox:8090"}}
"""


def new_settings():
    generated = run("docker", "run", "--rm", "coursegate:local", "coursegate-ctl", "settings", "--compose")
    return f"""{generated.replace("#MODULES=", "MODULES=all")}
APP_URL=https://localhost
COURSEGATE_IMAGE=coursegate:local
COURSEGATE_IMAGE_MEDIA=coursegate-media:local
RTMP_PORT={free_port()}
INSTANCES_EDGE=2
RECORDING_MIN_FREE_PERCENT=0
HTTP_PORT={free_port()}
HTTPS_PORT={free_port()}
STEPIK_URL=http://sandbox:8090
STEPIK_REQUESTS_PER_SECOND=20
STEPIK_SWEEP_SECONDS=2
STEPIK_COURSE_ID={COURSE}
STEPIK_CLIENT_ID=sandbox-client
STEPIK_CLIENT_SECRET=sandbox-secret
BOOMSTREAM_URL=http://sandbox:8090
BOOMSTREAM_API_KEY=sandbox-key
BOOMSTREAM_SUBSCRIPTION=SBXVIDEO
"""


class Deployment(contextlib.AbstractContextManager):
    def __init__(self, folder):
        env_file, overrides, certificates = folder / ".env", folder / "outside.yaml", folder / "certificates"
        env_file.write_text(new_settings())
        overrides.write_text(OVERRIDES % certificates)
        certificates.mkdir()
        make_certificate("localhost", certificates / "privkey.pem", certificates / "fullchain.pem")
        self.settings = dict(re.findall(r"^(\w+)=(.*)$", env_file.read_text(), re.MULTILINE))
        self.env_file = env_file
        self.url, self.proxy = f"https://localhost:{self.settings['HTTPS_PORT']}", "caddy"
        self.command = [*require_compose(), "-p", f"coursegate-production-{os.getpid()}", "--env-file", env_file]
        for file in ("deploy/production/compose.yaml", overrides):
            self.command += ["-f", file]

    def __exit__(self, kind, value, trace):
        if kind:
            print(self.attempt("ps").stdout, self.attempt("logs", "--tail", 20).stdout)
        self.attempt("down", "-v", "--remove-orphans")

    def compose(self, *arguments):
        return run(*self.command, *arguments)

    def attempt(self, *arguments):
        return attempt(*self.command, *arguments)

    def use_nginx(self):
        self.proxy = "nginx"
        self.env_file.write_text(self.env_file.read_text().replace("#COURSEGATE_PROXY=", "COURSEGATE_PROXY=own-proxy"))

    def ctl(self, *arguments):
        return self.compose("run", "--rm", "-T", "ctl", *arguments)


@pytest.fixture(scope="module", autouse=True)
def images():
    require_compose()
    build_image("coursegate:local")
    build_image("coursegate-media:local", "media")


def assert_site_responds(site):
    curl = ("curl", "-kfsS", "--max-time", 30)
    eventually(120, f"{site.proxy} responds", lambda: attempt(*curl, f"{site.url}/healthz").returncode == 0, every=0.5)
    assert "<form" in run(*curl, f"{site.url}/login")


def assert_videos_open(site):
    assert "videos unlocked" in site.ctl("demo").splitlines()[-1]


def assert_stream_works(site):
    rtmp = f"rtmp://127.0.0.1:{site.settings['RTMP_PORT']}/live"
    ffmpeg = "docker run --rm --network host coursegate-media:local ffmpeg".split()
    arguments = (site.url, site.settings["ADMIN_API_TOKEN"], site.url, rtmp, *ffmpeg)
    environment = {**os.environ, "PYTHONPATH": f"{ROOT}/tests:{ROOT}/deploy/local"}
    run(sys.executable, "-m", "support.deployed_stream", *arguments, env=environment)
    logs = site.attempt("logs")
    assert not re.findall(r".*/media/[A-Za-z0-9_-]{44}/", logs.stdout + logs.stderr), "a log has a viewer's token"


def assert_proxy_logs_no_secret(site):
    """A proxy logs the most about a request that it cannot pass on."""
    url = f"{site.url}/T/s3cr3t"
    site.compose("stop", "web-gateway")
    assert re.match(r"HTTP/\S+ 50[24]", run("curl", "-ksi", "--max-time", 90, "--referer", url, url))
    site.compose("start", "web-gateway")
    logs = site.attempt("logs", site.proxy)
    assert logs.returncode == 0 and "s3cr3t" not in logs.stdout + logs.stderr
    assert_site_responds(site)


def assert_least_privilege(site):
    limits = run("docker", "inspect", "-f", LIMITS, *site.compose("ps", "-q").split())
    for line in limits.splitlines():
        if not re.search(r"([_-])(migrate|broker-config|sandbox)\1", line):
            assert re.search(r"unless-stopped .* \[ALL\] [1-9]\d+ [1-9]\d* \[no-new-privileges:true\]", line), line
    assert re.search(r"web-gateway.* unless-stopped true ", limits)

    of_billing = run("docker", "inspect", "-f", "{{json .Config.Env}}", site.compose("ps", "-q", "billing"))
    for name in ("AMQP_URL_WEB_GATEWAY", "DATABASE_URL_WEB_GATEWAY", "ADMIN_API_TOKEN", "POSTGRES_PASSWORD"):
        assert site.settings[name] not in of_billing, name


def start_and_check(site):
    site.compose("up", "-d")
    assert_site_responds(site)
    assert_videos_open(site)
    assert "https://localhost/login/link" in site.ctl("admin", "--email", "olga@example.org")
    assert len(site.compose("ps", "-q", "edge").split()) == 2
    assert_stream_works(site)
    assert_least_privilege(site)
    assert_proxy_logs_no_secret(site)

    site.compose("rm", "-sf", "caddy")
    site.use_nginx()
    site.compose("up", "-d")
    assert_site_responds(site)
    assert_stream_works(site)


def test_production_works_behind_caddy_and_nginx(tmp_path):
    with Deployment(tmp_path) as site:
        start_and_check(site)
