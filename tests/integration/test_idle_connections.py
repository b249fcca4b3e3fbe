"""Ten thousand silent connections from ten addresses (one may have 2,000), some of them in the middle of a request.

There are fewer where a process may open fewer files, or the machine is slow. libs/http tests that the server ends
such connections by itself."""
import resource
import socket
import urllib.parse

import pytest
from support.world import Failed, call, eventually

pytestmark = pytest.mark.modules()

TARGET_CONNECTIONS = 10_000
SLOW_SENDERS = 200
OTHER_FILES = 600  # of the gateway and of this script


def hold_connections(world, url, count, attempts_left=3):
    """Returns the connections. The server closes an idle one after 15 s; if not all are open by then, this starts
    over with a third as many."""
    silent = [
        socket.create_connection((url.hostname, url.port), timeout=30, source_address=(f"127.0.1.{1 + n % 10}", 0))
        for n in range(count)
    ]
    try:
        for connection in silent[:SLOW_SENDERS]:
            connection.sendall(b"GET /login HTTP/1.1\r\nHost: x\r\nX-Slow: ")
        eventually(
            20,
            f"the gateway holds {count} connections",
            lambda: world.metric("web-gateway", "process_open_fds") >= count,
        )
        return silent
    except (Failed, OSError):
        for connection in silent:
            connection.close()
        if attempts_left == 1:
            raise
    return hold_connections(world, url, count // 3, attempts_left - 1)


@pytest.fixture
def max_open_files():
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (hard, hard))
    yield hard
    resource.setrlimit(resource.RLIMIT_NOFILE, (soft, hard))


def test_others_are_served_beside_silent_connections(world, max_open_files):
    count = (
        TARGET_CONNECTIONS
        if max_open_files == resource.RLIM_INFINITY
        else min(TARGET_CONNECTIONS, max_open_files - OTHER_FILES)
    )
    world.start("web-gateway")
    url = urllib.parse.urlsplit(world.gateway_url)
    before = world.metric("web-gateway", "process_private_memory_bytes")
    silent = hold_connections(world, url, count)
    count = len(silent)
    try:
        for path in ("/", "/login"):
            assert call(world.gateway_url, "GET", path)[0] == 200, f"GET {path} beside {count} silent connections"
        bytes_per_connection = (world.metric("web-gateway", "process_private_memory_bytes") - before) / count
    finally:
        for connection in silent:
            connection.close()
    eventually(60, "the gateway has let them go", lambda: world.metric("web-gateway", "process_open_fds") < OTHER_FILES)
    world.assert_no_crashes()
    print(
        f"{count} silent connections: others served beside them; {bytes_per_connection / 1024:.1f} KB each in this build"
    )
