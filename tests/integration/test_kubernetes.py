"""Follows docs/operations/kubernetes.md on a real cluster, while students pass lessons and request pages. No pass is
lost or doubled, and no request fails during a rolling restart. The versions are those of support/versions.py."""
import contextlib
import json
import re
import shutil
import statistics
import threading

import pytest

from support.background import in_background
from support.external_commands import make_certificate, run
from support.fault_injection import prepare
from support.kubernetes_school import CERTIFICATE_MOUNT, CERTIFICATE_VOLUME, SITE_HOST, KubernetesSchool
from support.packages import build_image
from support.versions import consecutive_packages
from support.world import BOT_TOKEN, TOKEN, call, cookie_of, eventually

pytestmark = pytest.mark.long("kubernetes")

SETTINGS = f"""ADMIN_API_TOKEN={TOKEN}
STEPIK_URL=http://sandbox:8090
BOOMSTREAM_URL=http://sandbox:8090
TELEGRAM_API_URL=http://sandbox:8090
TELEGRAM_BOT_TOKEN={BOT_TOKEN}
"""


def load_images(school):
    """Returns the older and the newer version."""
    versions = []
    with pytest.MonkeyPatch.context() as patch:
        for packages in consecutive_packages():
            versions.append(re.search(r"_(.*)\+", next(packages.glob("coursegate_*.deb")).name)[1])
            patch.setenv("COURSEGATE_PACKAGES", str(packages))
            school.load_image(f"coursegate:{versions[-1]}", lambda name: build_image(name, "daemons"))
        school.load_image("sandbox:test", build_image)
    school.load_image("servers:test", lambda name: run("docker", "build", "-t", name, "tests/kubernetes"))
    return versions


def configure(school):
    school.edit("kustomization.yaml", "registry.example.org", school.registry)
    school.edit("kustomization.yaml", "namespace: coursegate", f"namespace: {school.namespace}")
    school.edit("kustomization.yaml", "newTag: [^}]*", f"newTag: {school.versions[0]}")
    (school.folder / ".env").write_text(SETTINGS)
    school.shell(school.commands("## Installing"))

    # `doctor` must trust the site's certificate.
    make_certificate("proxy", school.folder / "privkey.pem", school.folder / "fullchain.pem")
    ctl = {"name": "daemon", "env": [{"name": "SSL_CERT_FILE", "value": "/tls/tls.crt"}]}
    pod = {"containers": [ctl | {"volumeMounts": [CERTIFICATE_MOUNT]}], "volumes": [CERTIFICATE_VOLUME]}
    patch = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "ctl"}}
    patch["spec"] = {"template": {"spec": pod}}
    school.edit("kustomization.yaml", "patches:\n", f"patches:\n  - patch: '{json.dumps(patch)}'\n")


def assert_all_wait_for_the_database(school):
    def count_waiting():
        running = [pod["metadata"]["name"] for pod in school.pods("daemon") if pod["status"]["phase"] == "Running"]
        return sum("waiting for postgresql" in school.kubectl("logs", name) for name in running)

    eventually(180, "eight daemons say what they wait for", lambda: count_waiting() == 8, every=3)
    assert "waiting: PostgreSQL" in school.kubectl("logs", "-l", "tool=ctl", "-c", "migrate")
    assert not any(pod["status"]["containerStatuses"][0]["ready"] for pod in school.pods("daemon"))


def install_before_the_servers(school):
    *apply, wait_until_ready, add_administrator = school.commands("Then start everything").splitlines()
    school.shell("\n".join(apply))
    assert_all_wait_for_the_database(school)
    school.start_server("sandbox", "sandbox:test", 8090, ["sandbox"], PORT="8090")
    school.start_server("proxy", "servers:test", 8443, ["/serve", "proxy"], has_certificate=True)
    school.start_server("broker-host", "servers:test", 5672, ["/serve", "broker"])
    school.import_definitions()
    school.start_server("database-host", "servers:test", 5432, ["/serve", "database"])
    school.connect()
    school.shell(wait_until_ready)
    assert f"https://{SITE_HOST}/login/link" in school.shell(add_administrator)
    school.assert_no_crashes()


@pytest.fixture(scope="module")
def school(tmp_path_factory):
    run("tests/kubernetes/require-cluster")
    with KubernetesSchool("kubernetes") as school:
        school.versions = load_images(school)
        school.unpack(tmp_path_factory.mktemp("older") / "kubernetes")
        configure(school)
        install_before_the_servers(school)
        school.remaining, school.passed = prepare(school, 400)[::-1], []
        ((email,),) = school.sql("select email from accounts.users where stepik_user_id is not null limit 1")
        school.cookie = cookie_of(school.visitor(email))
        yield school


def wait_for_rollout(school):
    school.kubectl("rollout", "status", "deploy")
    eventually(120, "the old pods are gone", lambda: "deletionTimestamp" not in str(school.pods()), every=2)


@contextlib.contextmanager
def students_at_work(school, label, may_fail=False):
    """A lesson is passed every two seconds. Afterwards each has exactly one grant and one buyer."""
    done = threading.Event()

    def pass_lessons():
        while not done.wait(2):
            school.passed.append(school.remaining.pop())
            eventually(30, "the sandbox responds", lambda: school.pass_lesson(*school.passed[-1]) or True)

    with school.requesting_pages(school.cookie) as outcomes:
        passing = in_background(pass_lessons)
        try:
            yield
            wait_for_rollout(school)
        finally:
            done.set()
    passing.result(60)
    print(f"\n{label}: {len(school.passed)} passes so far; requests: {outcomes}")
    assert outcomes["200"] and (may_fail or set(outcomes) == {"200"})
    school.assert_settled(len(school.passed), len(school.passed), limit=300, pairs=school.passed)


def scale(school, count):
    school.shell(school.commands("## Scaling").replace("count: 3", f"count: {count}"))
    eventually(60, f"{count} pods run", lambda: len(school.pods("daemon=stepik-sync")) == count, every=2)


def test_no_pass_or_request_is_lost_in_scaling_and_a_rolling_restart(school):
    with students_at_work(school, "scaling and a restart"):
        for count in 1, 3, 1:
            scale(school, count)
        school.kubectl("rollout", "restart", "deploy")


def test_no_pass_is_lost_with_deleted_pods(school):
    with students_at_work(school, "deleted pods", may_fail=True):
        for daemon in "stepik-sync", "boomstream-grant", "web-gateway":
            school.kubectl("delete", "pods", "-l", f"daemon={daemon}", "--force", "--grace-period=0")
            wait_for_rollout(school)


def test_no_pass_or_request_is_lost_in_an_upgrade_and_a_rollback(school, tmp_path):
    (older, newer), old_folder = school.versions, school.folder
    school.unpack(tmp_path / "kubernetes")
    for name in ".env", "kustomization.yaml":
        shutil.copy(old_folder / name, school.folder)
    school.shell(school.commands("## Upgrading").replace("1.1.0", newer))
    school.import_definitions()
    for school.folder, version in (school.folder, newer), (old_folder, older), (school.folder, newer):
        with students_at_work(school, f"to {version}"):
            school.shell(school.commands("Then replace the pods"))
        states = re.findall(r"(?m)^(not running|running version \S+):", school.ctl("upgrade", "--check").stdout)
        assert states == [f"running version {version}"]
        assert school.sql("select distinct version from access.schema_migrations") == [(newer,)]


def test_a_dump_restores_the_school(school):
    school.shell(school.commands("## Backups"))
    school.gateway("POST", "/v1/users", {"email": "late@example.org"})
    school.shell(school.commands("**To restore**"))
    assert not school.sql("select from accounts.users where email = 'late@example.org'")
    assert school.grants() == len(school.passed)


def test_doctor_passes_once_its_advice_is_followed(school):
    school.kubectl("delete", "deploy/boomstream-grant", "--cascade=foreground")
    assert call(school.gateway_url, "GET", "/healthz?deep=1")[1]["failing"] == ["boomstream-grant"]
    (finding,) = json.loads(school.ctl("doctor", "--json", check=False).stdout)["findings"]
    school.shell(finding["fix"])
    wait_for_rollout(school)
    assert "skipped backup" in school.ctl("doctor").stdout
    eventually(30, "the heartbeat is back", lambda: call(school.gateway_url, "GET", "/healthz?deep=1")[0] == 200)


def test_a_module_is_enabled_without_downtime_and_all_are_restricted(school):
    modules = ", ".join(f"modules/{file.name}" for file in (school.folder / "modules").iterdir())
    school.edit("kustomization.yaml", r"resources: \[.*\]", f"resources: [{modules}]")
    school.shell("kubectl apply -k . --dry-run=server")
    school.edit("kustomization.yaml", r"resources: \[.*\]", "resources: [modules/billing.yaml]")
    with students_at_work(school, "enabling billing"):
        school.shell("echo MODULES=billing >>.env; ./apply")
    assert len(re.findall(r"secret/coursegate-", school.kubectl("get", "secrets", "-o", "name"))) == 1
    school.gateway("GET", "/v1/sellers")


def test_more_pods_read_a_slow_stepik_faster(school):
    def pages_a_second():
        school.sql("update learning.courses set sweep_due_at = now()")
        finished = "select pages_done / extract(epoch from finished_at - started_at)::float from learning.sweeps"
        finished += " where started_at > %s - interval '1 second' and finished_at is not null and pages_done >= 200"
        ((now,),) = school.sql("select now()")
        return eventually(300, "a sweep ends", lambda: school.sql(finished, now), every=1)[0][0]

    school.edit(".env", r"\Z", "STEPIK_REQUESTS_PER_SECOND=1000\nSTEPIK_CONCURRENCY=64\nSTEPIK_SWEEP_SECONDS=3600\n")
    scale(school, 1)
    wait_for_rollout(school)
    school.control("POST", "/students", {"count": 4000})
    pages_a_second()  # This sweep stores every student.
    eventually(300, "its events are published", school.outboxes_empty)
    school.control("PUT", "/settings", {"latency_ms": 1000})
    rates = []
    for count in 1, 2, 3:
        scale(school, count)
        rates.append(statistics.median(pages_a_second() for _ in range(3)))
        print(f"\n{count} pods, with a second for each call: {rates[-1]:.0f} pages of 20 students a second")
    assert rates == sorted(rates) and rates[2] > 1.5 * rates[0]
