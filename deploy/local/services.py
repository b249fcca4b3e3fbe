"""Builds each program's environment from the services' own folders.

deploy/demo, the tests' world.py and compose.yaml (written by deploy/docker/write-compose) all take it from here.
A new daemon brings services/NAME/slice.json and services/NAME/demo.env, and is started, gets its logins and its
secrets everywhere.

demo.env has a line NAME=value for each setting that is the service's own; a line NAME= passes the caller's value
through. Tests omit what follows [demo]; what follows [compose] is for Compose alone. Values may contain
placeholders that depend on the deployment:

    {url:sandbox}     where our programs reach a service that has a PORT
    {site:sandbox}    where browsers reach it
    {cross_site:sandbox}  the same under another host name, so that browsers treat it as a third party
    {secret:NAME}     generated on first use
    {daemon_tokens}   a token for each daemon that has a GATEWAY_TOKEN, as web-gateway reads them
    {daemon_urls}     where web-gateway reaches each daemon that has an INTERNAL_PORT (internal only)
"""
import json
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]


def services_with_file(file):
    return sorted(path.parent.name for path in (ROOT / "services").glob("*/" + file))


def programs():
    """Everything that runs: the daemons, and the sandbox."""
    return services_with_file("demo.env")


def daemons():
    """The services with a slice. Each has its own database and broker login."""
    return services_with_file("slice.json")


def declaration(daemon):
    return json.loads((ROOT / "services" / daemon / "slice.json").read_text(encoding="utf-8"))


def core():
    return [daemon for daemon in daemons() if declaration(daemon)["kind"] == "core"]


def modules():
    return [daemon for daemon in daemons() if declaration(daemon)["kind"] == "module"]


def programs_with(enabled):
    """What runs with these modules."""
    return sorted(set(programs()) - set(modules()) | set(enabled))


def enabled_modules(text):
    """The sorted names in a value of MODULES. Raises ValueError for an unknown name or a missing requirement."""
    chosen = {name.strip() for name in text.split(",")} - {""}
    if chosen == {"all"}:
        return modules()
    for name in sorted(chosen):
        if name not in modules():
            raise ValueError(f"'{name}' is not a module; choose from {', '.join(modules())}, or use all")
        if missing := set(declaration(name).get("requires", [])) - chosen:
            raise ValueError(f"{name} also requires {', '.join(sorted(missing))}")
    return sorted(chosen)


def env_var_name(name):
    return name.upper().replace("-", "_")


def database_role(daemon):
    return "coursegate_" + daemon.replace("-", "_")


def settings(program, place="demo"):
    """The unexpanded demo.env for `tests`, `demo` or `compose`. Each section includes the earlier ones."""
    out = {}
    places = ("tests", "demo", "compose")
    path = ROOT / "services" / program / "demo.env"
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if line in ("[demo]", "[compose]"):
            if places.index(line[1:-1]) > places.index(place):
                break
            continue
        if not line or line.startswith("#"):
            continue
        if not re.match(r"[A-Z][A-Z0-9_]*=", line):
            raise ValueError(f"{path}:{number}: expected NAME=value, got '{line}'")
        name, value = line.split("=", 1)
        out[name] = value
    if (path.parent / "slice.json").exists():
        out.setdefault("STEPIK_URL", "{url:sandbox}")  # with the real Stepik, daemons reject the public demo secrets
    return out


def setting_by_program(setting, among=None):
    """{program: its value} of all whose demo.env has it, or only of those in the list `among`."""
    return {program: value for program in among or programs() if (value := settings(program).get(setting))}


def expand_placeholders(text, resolve, among=None):
    """Expands the placeholders in `text` using resolve(kind, name). `among` limits the lists of daemons."""

    def expand(match):
        if match[1] == "daemon_tokens":
            return ",".join(
                f"{daemon}:{expand_placeholders(token, resolve)}"
                for daemon, token in setting_by_program("GATEWAY_TOKEN", among).items()
            )
        if match[1] == "daemon_urls":
            return ",".join(
                f"{daemon}={resolve('inner', daemon)}" for daemon in setting_by_program("INTERNAL_PORT", among)
            )
        return resolve(match[1], match[2])

    return re.sub(r"\{([a-z_]+)(?::([A-Za-z0-9_-]+))?\}", expand, text)


def environment(program, resolve, for_tests=False):
    """The environment of `program`, except HOST and ADMIN_PORT. Also calls resolve() for the `database` and `broker`
    URLs."""
    own = settings(program, "tests" if for_tests else "demo")
    if program in daemons():
        own = {
            "SECRET_KEY": "{secret:SECRET_KEY}",
            "DATABASE_URL": f"{{database:{program}}}",
            "AMQP_URL": f"{{broker:{program}}}",
            **own,
        }
    return {name: expand_placeholders(value, resolve) for name, value in own.items()}


def logins(resolve, among=None):
    """What coursegate-ctl migrate, definitions, status and dead-letters need: the owner's logins, and each daemon's."""
    out = {"MIGRATE_DATABASE_URL": resolve("database", "owner"), "AMQP_URL": resolve("broker", "admin")}
    for daemon in among or daemons():
        out["DATABASE_URL_" + env_var_name(daemon)] = resolve("database", daemon)
        out["AMQP_URL_" + env_var_name(daemon)] = resolve("broker", daemon)
    return out
