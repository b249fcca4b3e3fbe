"""Runs other people's client libraries against the sandbox, to prove that it answers as the real services do."""
import os
import pathlib
import subprocess

from support.world import ROOT, Failed, call, eventually, free_port


def run_against_sandbox(script, *arguments):
    """Runs tests/e2e/SCRIPT with the address of a new sandbox and `arguments`."""
    port, admin = free_port(), free_port()
    env = {name: os.environ[name] for name in ("PATH", "HOME", "ASAN_OPTIONS", "UBSAN_OPTIONS") if name in os.environ}
    sandbox = subprocess.Popen(
        [pathlib.Path(os.environ["COURSEGATE_BIN"]) / "sandbox"],
        env={**env, "PORT": str(port), "ADMIN_PORT": str(admin)},
    )
    try:
        eventually(30, "the sandbox is ready", lambda: call(f"http://127.0.0.1:{admin}", "GET", "/ready")[0] == 200)
        done = subprocess.run(
            ["/usr/bin/node", ROOT / "tests" / "e2e" / script, f"http://127.0.0.1:{port}", *arguments],
            capture_output=True,
            text=True,
            timeout=300,
        )
        if done.returncode != 0:
            raise Failed(f"{script} failed:\n{done.stderr}")
    finally:
        sandbox.terminate()
        code = sandbox.wait(30)
    if code != 0:
        raise Failed(f"the sandbox ended with {code}")
    print(done.stdout, end="")
