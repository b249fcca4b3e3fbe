"""The RTMP guard under attack, by RTMP and RTMPS, and the limits of origin and edge after a crash."""
import collections
import contextlib
import ctypes
import os
import re
import resource
import signal
import time
import urllib.request

import pytest

from support import media_attacks as attacks
from support.box_office import seller
from support.media import Encoder, write_certificate
from support.stage import add_live_show, ingest_url, live_school, token_of
from support.studio import Studio
from support.world import World, call, eventually, free_port

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised]


@pytest.fixture(scope="module")
def school():
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    with World("live_ingest") as world:
        school = live_school(world)
        school.ports = {"rtmp": school.media.rtmp_port, "rtmps": free_port()}
        certificate, key = write_certificate(world.log_dir)
        world.stop("origin")
        school.media.start_origin(RTMPS_CERTIFICATE=certificate, RTMPS_KEY=key, RTMPS_PORT=str(school.ports["rtmps"]))
        yield school
        world.assert_no_crashes()


@pytest.fixture
def held():
    """held(resource) keeps a connection or an encoder open until the test ends."""
    with contextlib.ExitStack() as connections:
        yield connections.enter_context


def new_stream(school, scheme="rtmp"):
    show = add_live_show(school)
    key = ingest_url(school, show).rsplit("/", 1)[1]
    return Studio(school, show), f"{scheme}://127.0.0.1:{school.ports[scheme]}/live/{key}"


def bytes_parsed_by_nginx(media):
    request = urllib.request.Request(f"{media.origin_url}/stat", headers={"X-Media-Token": media.token})
    with urllib.request.urlopen(request, timeout=60) as response:
        return int(re.search(rb"<bytes_in>(\d+)", response.read())[1])


def take_all_connections(school, held, source="127.0.0.1"):
    return [held(attacks.open_and_send(port, b"", source=source)) for _ in range(600) for port in school.ports.values()]


@pytest.mark.parametrize("scheme", ["rtmp", "rtmps"])
def test_nginx_reads_nothing_without_a_valid_key(school, scheme):
    studio, url = new_stream(school, scheme)
    studio.run_action("new-key")
    before = bytes_parsed_by_nginx(school.media)
    conversations = {**attacks.hostile_rtmp(studio.id), "a revoked key": attacks.publish(url.rsplit("/", 1)[1])}
    for name, sent in conversations.items():
        assert (
            attacks.wait_for_close(attacks.open_and_send(school.ports[scheme], sent, scheme == "rtmps"), 5) == "cut"
        ), name
    assert bytes_parsed_by_nginx(school.media) == before


@pytest.mark.parametrize("scheme", ["rtmp", "rtmps"])
def test_idle_connections_displace_only_each_other(school, scheme, held):
    (running, url), (starting, slow_url) = new_stream(school, scheme), new_stream(school, scheme)
    with Encoder(url):
        running.wait_for_encoder_stats()
        conversation = attacks.publish(slow_url.rsplit("/", 1)[1])
        slow = held(attacks.open_and_send(school.ports[scheme], conversation[:-1], scheme == "rtmps"))
        idle = take_all_connections(school, held, "127.0.0.2")
        assert [attacks.wait_for_close(idle[n], 1) for n in (0, -1)] == ["cut", "held"]
        slow.sendall(conversation[-1:])
        starting.wait_for_state("rehearsal")
        assert [attacks.wait_for_close(connection, 15) for connection in idle[-3:-1]] == ["cut", "cut"]
        assert running.history() == ["rehearsal"]


def test_encoder_overtakes_the_guesses_of_another_address(school, held):
    (studio, url), port = new_stream(school), school.media.rtmp_port
    guess = attacks.publish(f"{studio.id}?key={'0' * 32}")
    guesses = [held(attacks.open_and_send(port, guess, source="127.0.0.2")) for _ in range(900)]
    held(attacks.open_and_send(port, attacks.publish(url.rsplit("/", 1)[1])))
    studio.wait_for_state("rehearsal")
    assert attacks.wait_for_close(guesses[-10], 0.01) == "held"
    assert attacks.wait_for_close(guesses[-1], 30) == "cut"


def crash_by_author(school):
    studio, url = new_stream(school)
    with attacks.open_and_send(school.media.rtmp_port, attacks.publish(url.rsplit("/", 1)[1])) as connection:
        studio.wait_for_state("rehearsal")
        connection.sendall(attacks.NESTED_COMMAND)
        attacks.wait_for_close(connection, 30)
    return studio


def kill_worker(school):
    os.kill(*school.media.workers("origin"), signal.SIGKILL)


def kill_guard(school):
    os.kill(*school.media.workers("origin", "stage rtmp-guard"), signal.SIGKILL)


@pytest.mark.parametrize("crash", [crash_by_author, kill_worker, kill_guard])
def test_encoder_gets_in_within_ten_seconds_of_a_crash(school, crash, held):
    studio, url = new_stream(school)
    encoder = held(Encoder(url))
    studio.wait_for_state("rehearsal")
    since = studio.column("encoder_connected_at")
    take_all_connections(school, held)
    crash(school)
    crashed_at = time.monotonic()

    def is_back():
        nonlocal encoder
        if encoder.is_refused():
            encoder = held(Encoder(url))
        return studio.column("encoder_connected_at") not in (since, None) and studio.column("state") == "rehearsal"

    eventually(60, "the encoder is back", is_back)
    seconds = time.monotonic() - crashed_at
    print(f"{crash.__name__}: the encoder is back after {seconds:.1f} s (goal 10 s)")
    assert seconds <= 10
    studio.wait_for_encoder_stats()


def test_operator_is_told_of_a_crash_and_of_the_connected_events(school, held):
    (studio, url), (idle, _) = new_stream(school), new_stream(school)
    held(Encoder(url))
    studio.wait_for_encoder_stats()
    school.world.sql("delete from stage.origin_crashes")
    culprit = crash_by_author(school)

    def reports():
        return [
            problem
            for problem in school.world.gateway("GET", "/v1/problems")["problems"]
            if problem["kind"] == "origin_crashes"
        ]

    report = str(eventually(30, "the crash is reported", reports, every=0.3))
    assert [str(stream.id) in report for stream in (culprit, studio, idle)] == [True, True, False]


def test_hanging_guard_is_reported(school):
    studio, _ = new_stream(school)
    (guard,) = school.media.workers("origin", "stage rtmp-guard")
    os.kill(guard, signal.SIGSTOP)
    try:
        assert call(school.media.origin_url, "GET", "/ready")[0] == 504
        eventually(60, "the studio reports the outage", lambda: studio.status()["is_origin_down"], every=0.3)
    finally:
        os.kill(guard, signal.SIGCONT)
    assert call(school.media.origin_url, "GET", "/ready")[0] == 204


@pytest.mark.parametrize("server, limit, refusal", [("edge", 8, 429), ("origin", 1024, 503)])
def test_recordings_have_a_budget_that_a_crash_restores(school, held, server, limit, refusal):
    media, show = school.media, add_live_show(school)
    segment, recording, _ = attacks.viewer_paths(school, show, token_of(seller(school), show))
    port = edge_port = int(media.edge_url.rsplit(":", 1)[1])
    if server == "origin":
        port, recording = media.origin_port, "/recordings/{0}/{0}.mp4".format(show["show_id"])

    def status(port, path):
        return attacks.read_status(
            held(attacks.request_without_reading(port, path, f"X-Media-Token: {media.token}\r\n"))
        )

    assert collections.Counter(status(port, recording) for _ in range(limit + 5)) == {200: limit, refusal: 5}
    assert status(edge_port, segment) == 200
    (worker,) = media.workers(server)
    os.kill(worker, signal.SIGKILL)
    eventually(60, "a new worker runs", lambda: set(media.workers(server)) - {worker})
    assert status(port, recording) == 200


def test_librtmp_can_publish(school):
    """OBS uses a fork of this library, which Debian's curl brings."""
    studio, url = new_stream(school)
    librtmp, address = ctypes.CDLL("librtmp.so.1"), ctypes.create_string_buffer(url.encode())
    librtmp.RTMP_Alloc.restype = ctypes.c_void_p
    session = ctypes.c_void_p(librtmp.RTMP_Alloc())
    librtmp.RTMP_Init(session)
    assert librtmp.RTMP_SetupURL(session, address)
    librtmp.RTMP_EnableWrite(session)
    assert librtmp.RTMP_Connect(session, None) and librtmp.RTMP_ConnectStream(session, 0)
    assert studio.column("state") == "rehearsal"
    librtmp.RTMP_Close(session)
    studio.wait_for_state("waiting")


def test_chunk_size_may_precede_connect(school, held):
    """OBS begins like this, unlike ffmpeg and librtmp."""
    studio, url = new_stream(school)
    commands = attacks.publish(url.rsplit("/", 1)[1]).removeprefix(attacks.HANDSHAKE)
    chunk_size = attacks.rtmp_message(1, (4096).to_bytes(4, "big"), 2)
    held(attacks.open_and_send(school.media.rtmp_port, attacks.HANDSHAKE + chunk_size + commands))
    studio.wait_for_state("rehearsal")
