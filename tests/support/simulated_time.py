"""A World whose wall clock a test moves. It has a PostgreSQL of its own, which reads the same clock."""
import contextlib
import os
import re
import shutil
import subprocess

from support.fault_scenarios import SimulatedHost
from support.world import ROOT, World


@contextlib.contextmanager
def database_with_clock(name):
    """Yields (the owner's URL, SimulatedHost)."""
    folder = ROOT / ".local" / f"{name}-{os.getpid()}"
    folder.mkdir(parents=True, exist_ok=True)
    clock = SimulatedHost(folder)

    def servers(*arguments, **environment):
        command = [ROOT / "deploy/local/servers", arguments[0], folder, *arguments[1:]]
        subprocess.run(command, check=True, timeout=300, env={**os.environ, **environment})

    try:
        servers("up", "--in-memory", "--no-broker")
        servers("restart-database", **clock.environment())
        yield re.search(r"OWNER_DATABASE_URL='(.*)'", (folder / "env").read_text())[1], clock
    finally:
        servers("down")
        shutil.rmtree(folder, ignore_errors=True)


@contextlib.contextmanager
def world_with_clock(name, daemons):
    """Yields (World, SimulatedHost). The sandbox and these daemons get the clock when they are started."""
    with database_with_clock(name) as (owner_url, clock):
        world = World(name, extra_env={daemon: clock.environment() for daemon in (*daemons, "sandbox")})
        world.owner_url = owner_url
        with world:
            yield world, clock
            world.assert_no_crashes()
