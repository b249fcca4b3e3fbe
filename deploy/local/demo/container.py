"""What differs when deploy/local/docker/run has started the demo in a container."""
import os
import socket
import subprocess

from processes import DemoError, reserve_port, spawn_process

CONTAINER = os.environ.get("DEMO_CONTAINER")


def reserve_public_port(wanted, is_site=False):
    """Reserves a port that the user's browser can reach. In a container it is one that the host has published: `wanted`
    for the site, and otherwise the next one of a range."""
    if not CONTAINER:
        return reserve_port(wanted)
    first, last = (wanted, wanted) if is_site else map(int, os.environ["DEMO_PUBLISHED_PORTS"].split("-"))
    port = reserve_port(first)
    if port > last:
        raise DemoError("the container has too few published ports; raise port_count in deploy/local/docker/run")
    # Docker delivers to the container's own address, while the programs listen on 127.0.0.1 as they do everywhere.
    address = socket.gethostbyname(socket.gethostname())
    listener = f"TCP4-LISTEN:{port},bind={address},fork,reuseaddr,nodelay,backlog=128"
    spawn_process(["socat", listener, f"TCP4:127.0.0.1:{port},nodelay"], stderr=subprocess.DEVNULL)
    return port


def shell_hints(logs):
    """For the user's shell, where a container's process IDs and paths would mean something else."""
    if not CONTAINER:
        return {"kill": "", "logs": logs, "stop": f"kill {os.getpid()}"}
    return {
        "kill": f"docker exec {CONTAINER} kill -9 PID: ",
        "logs": f"docker exec {CONTAINER} tail {logs}/web-gateway.log",
        "stop": f"docker stop {CONTAINER}",
    }
