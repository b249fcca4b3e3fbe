"""Runs Debian's Prometheus and exporters with the configuration in deploy/monitoring, to check that every metric in
the alerts and dashboards exists."""
import contextlib
import json
import re
import subprocess
import urllib.parse

import yaml
from support.world import ROOT, Failed, call, eventually, free_port

FOLDER = ROOT / "deploy" / "monitoring"
# A test's site has no certificate and no backups, and some of monitor's metrics take minutes to appear.
ABSENT = {
    "probe_ssl_earliest_cert_expiry",
    "coursegate_backup_age_seconds",
    "coursegate_backup_failed",
    "coursegate_canary_broken",
    "coursegate_access_seconds",
}
NAMES = re.compile(r"\b(?:coursegate|node|pg|probe|process|rabbitmq)_\w+")
PORTS = {"rabbitmq": 15692, "postgres": 9187, "machine": 9100, "site": 9115}


def enable_broker_metrics(servers, port):
    """Enables the Prometheus plugin of a running RabbitMQ. Disables it first, as it may still have an earlier port."""
    plugins = servers / "rabbit" / "enabled_plugins"
    output = subprocess.run(
        [
            ROOT / "deploy/local/servers",
            "eval",
            servers,
            f'Switch = fun(Plugins) -> file:write_file("{plugins}", Plugins), rabbit_plugins:ensure("{plugins}") end, Switch("[]."), '
            f"application:load(rabbitmq_prometheus), application:set_env(rabbitmq_prometheus, tcp_config, [{{port, {port}}}, "
            f'{{ip, "127.0.0.1"}}]), Switch("[rabbitmq_prometheus].").',
        ],
        capture_output=True,
        text=True,
    )
    if not output.stdout.startswith("{ok, {ok,"):
        raise Failed(f"RabbitMQ shows no metrics: {output.stdout}{output.stderr}")


def dashboard_expressions():
    """(location, expression) of every panel."""
    for file in sorted((FOLDER / "grafana/dashboards").glob("*.json")):
        for panel in json.loads(file.read_text(encoding="utf-8"))["panels"]:
            for target in panel["targets"]:
                yield f"{file.stem}: {panel['title']}", target["expr"]


@contextlib.contextmanager
def run_prometheus(servers, daemons, site, folder):
    """Yields ask(path, **query), once it has read everything. `servers`: the folder of deploy/local/servers. `daemons`: {name: admin port}."""
    ports = {job: free_port() for job in PORTS}
    own = free_port()
    targets = [{"targets": [f"127.0.0.1:{port}"], "labels": {"daemon": name}} for name, port in daemons.items()]
    targets.append(
        {
            "targets": [f"127.0.0.1:{ports['site']}"],
            "labels": {
                "job": "site",
                "instance": site,
                "__metrics_path__": "/probe",
                "__param_target": f"{site}/login",
            },
        }
    )
    (folder / "targets.json").write_text(json.dumps(targets), encoding="utf-8")
    (folder / "alerts.yml").write_text((FOLDER / "alerts.yml").read_text(encoding="utf-8"), encoding="utf-8")
    settings = (
        (FOLDER / "prometheus.yml")
        .read_text(encoding="utf-8")
        .replace("/etc/coursegate/", f"{folder}/")
        .replace(" 15s", " 2s")
    )
    for job, port in PORTS.items():
        settings = settings.replace(f"127.0.0.1:{port}", f"127.0.0.1:{ports[job]}")
    (folder / "prometheus.yml").write_text(settings, encoding="utf-8")
    enable_broker_metrics(servers, ports["rabbitmq"])
    database = re.search(r"OWNER_DATABASE_URL='(.*)'", (servers / "env").read_text())[1]

    def ask(path, **query):
        status, response = call(f"http://127.0.0.1:{own}", "GET", f"/api/v1/{path}?{urllib.parse.urlencode(query)}")
        if status == 503:  # it has not read its own disk yet
            raise OSError(response)
        if status != 200:
            raise Failed(f"Prometheus does not understand {query}: {response}")
        return response["data"]

    def is_read():  # Each target must have been scraped twice, or rate() has no value.
        seen = {
            one["metric"].get("daemon", one["metric"]["job"])
            for one in ask("query", query="sum_over_time(up[1m]) > 1")["result"]
        }
        if missing := {*daemons, *PORTS} - seen:
            raise OSError(f"nothing of {missing}")
        return True

    with contextlib.ExitStack() as started:
        for args, environment in (
            (["prometheus-node-exporter", f"--web.listen-address=127.0.0.1:{ports['machine']}"], {}),
            (
                ["prometheus-postgres-exporter", f"--web.listen-address=127.0.0.1:{ports['postgres']}"],
                {"DATA_SOURCE_NAME": f"{database}?sslmode=disable"},
            ),
            (
                [
                    "prometheus-blackbox-exporter",
                    "--config.file=/etc/prometheus/blackbox.yml",
                    f"--web.listen-address=127.0.0.1:{ports['site']}",
                ],
                {},
            ),
            (
                [
                    "prometheus",
                    f"--config.file={folder}/prometheus.yml",
                    f"--storage.tsdb.path={folder}/data",
                    f"--web.listen-address=127.0.0.1:{own}",
                ],
                {},
            ),
        ):
            with open(folder / f"{args[0]}.log", "wb") as log:
                program = started.enter_context(
                    subprocess.Popen(args, env={"PATH": "/usr/bin", **environment}, stdout=log, stderr=log)
                )
            started.callback(program.kill)
        eventually(300, "Prometheus reads everything", is_read, every=1)
        yield ask


def check_metrics_exist(*system):
    """`system`: as run_prometheus() takes it."""
    with run_prometheus(*system) as ask:
        alerts = [
            rule
            for group in yaml.safe_load((FOLDER / "alerts.yml").read_text(encoding="utf-8"))["groups"]
            for rule in group["rules"]
        ]
        empty = [
            (where, text) for where, text in dashboard_expressions() if not ABSENT.intersection(NAMES.findall(text))
        ]

        def has_all():  # some timers come every 15 seconds
            known = set(ask("label/__name__/values")) | ABSENT
            errors = [
                f"{rule['alert']} uses {name}, which nothing exports"
                for rule in alerts
                for name in NAMES.findall(rule["expr"])
                if name not in known
            ]
            empty[:] = [(where, text) for where, text in empty if not ask("query", query=text)["result"]]
            errors += [f"{where} has no data: {text}" for where, text in empty]
            if errors:
                raise OSError("; ".join(errors))
            return True

        eventually(300, "all metrics of the alerts and dashboards exist", has_all, every=1)
        firing = ask("query", query='ALERTS{alertstate="firing",alertname!="CanaryBroken"}')[
            "result"
        ]  # the canary may not have run yet
        if firing:
            raise Failed(f"alerts fire in a healthy system: {[one['metric'] for one in firing]}")
    return f"{len(alerts)} alerts and {len(list(dashboard_expressions()))} dashboard queries use only exported metrics"
