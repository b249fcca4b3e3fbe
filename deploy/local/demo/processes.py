"""Child processes and reserved ports, which belong to one demo and do not outlive it."""
import contextlib
import http.client
import json
import os
import signal
import socket
import subprocess
import sys
import threading
import time
import urllib.parse


class DemoError(Exception):
    """A fatal error whose message is shown to the user."""


def print_line(text, file=None):
    try:
        print(text, file=file, flush=True)
    except OSError:  # the terminal or the pipe was closed
        sys.stdout = sys.stderr = open(os.devnull, "w", encoding="ascii")
        os.kill(os.getpid(), signal.SIGTERM)


@contextlib.contextmanager
def step(title, progress=lambda: ""):
    """Prints a step's title, then its progress every few seconds. `progress()` returns a short status text."""
    started_at, ended = time.monotonic(), threading.Event()

    def repeat():
        while not ended.wait(8):
            print_line(
                f"  … {time.monotonic() - started_at:.0f} s{': ' + status_text if (status_text := progress()) else ''}"
            )

    print_line(title)
    threading.Thread(target=repeat, daemon=True).start()
    try:
        yield
    finally:
        ended.set()


def wait_for(title, probe, interval=0.1):
    deadline = time.monotonic() + 300
    while not (found := probe()):
        if time.monotonic() > deadline:
            raise DemoError(f"{title} timed out after five minutes")
        time.sleep(interval)
    return found


def spawn_process(command, **options):
    """Starts a child in its own session, so that only we handle Ctrl-C. It gets SIGTERM when we die for any reason."""
    return subprocess.Popen(
        ["setpriv", "--pdeathsig", "TERM", *map(str, command)],
        stdin=subprocess.DEVNULL,
        start_new_session=True,
        **options,
    )


def run_process(command, **options):
    """Runs a child and returns its exit code. If interrupted, stops the child first."""
    process = spawn_process(command, **options)
    try:
        return process.wait()
    finally:
        if process.poll() is None:
            process.terminate()
            process.wait()


reservations = []


def reserve_port(wanted):
    """Reserves the first free port from `wanted` on. Two demos may search at once, and a restarting daemon briefly
    frees its port. So each port also has a named socket, which one process holds until it exits."""
    for port in range(wanted, wanted + 200):
        name, listener = socket.socket(socket.AF_UNIX), socket.socket()
        with listener:
            listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            try:
                name.bind(f"\0coursegate port {port}")
                listener.bind(("127.0.0.1", port))
                listener.listen()
            except (OSError, OverflowError):
                name.close()
                continue
        reservations.append(name)
        return port
    raise DemoError(f"no port from {wanted} to {wanted + 199} is free, or this user may use none of them")


def call(method, url, body=None, token=None):
    """(status, parsed JSON or None). Status 0: no response."""
    target_url = urllib.parse.urlsplit(url)
    connection = http.client.HTTPConnection(target_url.hostname, target_url.port, timeout=10)
    headers = {"Content-Type": "application/json", **({"Authorization": f"Bearer {token}"} if token else {})}
    try:
        connection.request(
            method, target_url._replace(scheme="", netloc="").geturl(), body and json.dumps(body), headers
        )
        response = connection.getresponse()
        return response.status, json.loads(response.read() or b"null")
    except ValueError:
        return response.status, None
    except (OSError, http.client.HTTPException):
        return 0, None
    finally:
        connection.close()


class Daemon:
    """`role` is the one argument of a program that has several roles, and then the daemon's name."""

    def __init__(self, program, environment, log, role=None):
        self.argv, self.name = [program, role] if role else [program], role or program.name
        self.environment, self.log = environment, log
        self.starts = []
        self.start()

    def start(self):
        if self.starts:  # the workers of a killed nginx would keep its ports
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGKILL)
        self.starts.append(time.monotonic())
        with open(self.log, "ab") as log:
            self.process = spawn_process(self.argv, env=self.environment, stdout=log, stderr=log)

    def has_ended(self):
        return self.process.poll() is not None

    def describe_exit(self):
        code = self.process.returncode
        return f"was killed ({signal.Signals(-code).name})" if code < 0 else f"exited with code {code}"

    @property
    def admin_port(self):
        return self.environment["ADMIN_PORT"]

    def age(self):
        return time.monotonic() - self.starts[-1]

    def is_ready(self):
        """The port is reserved, so any response comes from this daemon."""
        return call("GET", f"http://127.0.0.1:{self.admin_port}/ready")[0] in (200, 204)

    def log_tail(self):
        return "\n  ".join([f"Last lines of {self.log}:", *self.log.read_text(errors="replace").splitlines()[-5:]])
