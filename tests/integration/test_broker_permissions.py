"""From RabbitMQ 4.2.7 on, a passive declaration needs any one permission on its queue or exchange. Our brokers are
older, so a proxy records the daemons' declarations, and the test applies that rule itself."""
import contextlib
import json
import re
import socket
import socketserver
import struct
import threading
import urllib.parse

import pika
import pytest

from support import slices
from support.world import World, eval_on_broker, eventually, services

METHOD_FRAME = 1
DECLARE_METHODS = (struct.pack("!HH", 40, 10), struct.pack("!HH", 50, 10))  # exchange.declare and queue.declare
DAEMONS = ("stepik-sync", "monitor")


class DeclarationRecorder(socketserver.StreamRequestHandler):
    def handle(self):
        with socket.create_connection(self.server.broker) as broker, contextlib.suppress(OSError):
            threading.Thread(target=self.relay_responses, args=[broker], daemon=True).start()
            broker.sendall(self.rfile.read(8))  # the protocol header
            while len(header := self.rfile.read(7)) == 7:
                kind, _, size = struct.unpack("!BHI", header)
                payload = self.rfile.read(size + 1)
                if kind == METHOD_FRAME and payload.startswith(DECLARE_METHODS):
                    self.server.names.append(payload[7 : 7 + payload[6]].decode())
                broker.sendall(header + payload)

    def relay_responses(self, broker):
        with contextlib.suppress(OSError):
            while data := broker.recv(65536):
                self.request.sendall(data)


@contextlib.contextmanager
def recording_proxy(world):
    url = urllib.parse.urlsplit(world.amqp_url)
    with socketserver.ThreadingTCPServer(("127.0.0.1", 0), DeclarationRecorder) as proxy:
        proxy.daemon_threads, proxy.broker, proxy.names = True, (url.hostname, url.port), []
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            yield proxy
        finally:
            proxy.shutdown()


def url_of(world, daemon, port=None):
    return f"amqp://{world.prefix}-{daemon}:test@127.0.0.1:{port or urllib.parse.urlsplit(world.amqp_url).port}"


@pytest.fixture(scope="module")
def world():
    with World("broker-permissions", modules=slices.with_required(["monitor"])) as world:
        urls = {f"AMQP_URL_{services.env_var_name(daemon)}": url_of(world, daemon) for daemon in DAEMONS}
        definitions = json.loads(world.ctl("definitions", env=urls).stdout)
        for part in "vhosts", "users", "permissions":
            del definitions[part][0]  # Other tests share the virtual host and the administrator.
        world.permissions = {entry["user"]: entry for entry in definitions["permissions"]}
        eval_on_broker(f"ok = rabbit_definitions:import_raw(<<{json.dumps(json.dumps(definitions))}>>).")
        yield world
    for user in world.permissions:
        eval_on_broker(f'rabbit_auth_backend_internal:delete_user(<<"{user}">>, <<"tests">>).')


@pytest.mark.parametrize(
    "daemon, awaited", [("stepik-sync", "unrouted"), ("monitor", "web-gateway.event-log.retry.10m")]
)
def test_daemon_has_a_permission_on_all_that_it_inspects(world, daemon, awaited):
    with recording_proxy(world) as proxy:
        url = url_of(world, daemon, proxy.server_address[1])
        world.start(daemon, AMQP_URL=url, APP_URL="http://127.0.0.1:1", GATEWAY_URL="http://127.0.0.1:1")
        eventually(60, f"{daemon} inspects {awaited}", lambda: f"{world.prefix}.{awaited}" in proxy.names)
        world.stop(daemon)
    allowed = "{read}|{write}".format(**world.permissions[f"{world.prefix}-{daemon}"])
    names = {*proxy.names, f"{world.prefix}.events-missed"}  # A daemon inspects this one only after publishing.
    assert not [name for name in names if not re.search(allowed, name)]


def test_permission_to_inspect_allows_nothing_else(world):
    """monitor has the most permissions of this kind."""
    prefix = world.prefix

    def assert_refused(method, *args):
        with pika.BlockingConnection(pika.URLParameters(url_of(world, "monitor"))) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="ACCESS_REFUSED"):
                getattr(channel, method)(*args)

    for queue in f"{prefix}.boomstream-grant.passes", f"{prefix}.unrouted", f"{prefix}.events-missed":
        for method in "basic_get", "queue_purge", "queue_delete":
            assert_refused(method, queue)
        assert_refused("basic_publish", "", queue, b"forged")
        for exchange in "events", "listeners", "unrouted", "monitor.copies":
            for method in "queue_bind", "queue_unbind":
                assert_refused(method, queue, f"{prefix}.{exchange}", "key")
    for exchange in "events", "listeners", "unrouted", "boomstream-grant.copies":
        assert_refused("exchange_bind", f"{prefix}.{exchange}", f"{prefix}.monitor.copies", "key")
        for key in "", "lesson_passed.v1":
            assert_refused("basic_publish", f"{prefix}.{exchange}", key, b"forged")
