"""An author streams from the browser, with Chromium's fake camera. Chunks from a browser without H.264 are
transcoded, even if some are sent twice or out of order."""
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import uuid

import pytest

from support import box_office
from support.rejected_requests import expect_rejection
from support.stage import add_live_show
from support.world import eventually

SOURCES = ["-f", "lavfi", "-i", "testsrc2=size=160x90:rate=10", "-f", "lavfi", "-i", "sine"]


def has_segment(school, show):
    return any((school.media.folder / "hls" / show["show_id"]).glob("*.m3u8"))


def send_chunk(author, show, browser_stream_id, take, chunk, content=b"x", kind="video/webm;codecs=vp8,opus"):
    """A take is one run of the browser's recorder, and an empty chunk ends it. Returns the server's answer."""
    path = f"/admin{show['path']}/live/browser-stream"
    return json.loads(
        author.send(
            path, path, browser_stream_id=browser_stream_id, take=str(take), chunk=str(chunk), type=kind, bytes=content
        )
    )["answer"]


@pytest.fixture
def author(school):
    return box_office.seller(school)


def test_repeated_missing_and_foreign_chunks(school, author):
    show, other = add_live_show(school), str(uuid.uuid4())
    video = subprocess.check_output(
        ["ffmpeg", "-v", "error", *SOURCES, "-t", "4", "-c:v", "libvpx", "-deadline", "realtime", "-f", "webm", "-"]
    )
    half = len(video) // 2

    def send_take():
        """Returns the stream's id, or False if a stall of the machine lost the take and it must be sent again."""
        browser_stream_id = str(uuid.uuid4())
        responses = [
            send_chunk(author, show, browser_stream_id, 0, *chunk)
            for chunk in ((0, video[:half]), (0, video[:half]), (1, video[half:]))
        ]
        # ffmpeg has only two seconds after the take's end, so the end waits for the segments.
        eventually(
            120,
            "the take has become segments, or is lost",
            lambda: has_segment(school, show)
            or school.world.sql(
                "select 1 from stage.ingest_sessions where browser_stream_id = %s and (outcome is not null or last_chunk_at < now() - interval '10 s')",
                browser_stream_id,
            ),
        )
        responses.append(send_chunk(author, show, browser_stream_id, 0, 2, b""))
        return (
            has_segment(school, show)
            and responses[:2] == ["begun", "taken"]
            and set(responses[2:]) <= {"taken", "aired"}
            and browser_stream_id
        )

    browser_stream_id = eventually(120, "a take with a repeated chunk becomes segments", send_take)

    assert send_chunk(author, show, other, 0, 0) == "begun", "the button of another page"
    assert send_chunk(author, show, browser_stream_id, 1, 0) == "replaced", "the first page's next take"
    assert send_chunk(author, show, other, 0, 2) == "lost", "a gap"
    assert expect_rejection(send_chunk, author, show, other, 1, 0, kind="application/vnd.apple.mpegurl")
    assert school.world.sql(
        "select browser_stream_id::text, sequence_number from stage.ingest_sessions where show_id = %s", show["show_id"]
    ) == [(other, 0)], "only the take of the other page is left"


def test_only_one_ffmpeg_runs_for_a_show(school, author):
    """A take waits for the end of the last take's ffmpeg, which could connect late and pass for the new one."""
    world, show = school.world, add_live_show(school)
    key = world.gateway("GET", f"/v1/streams/{show['show_id']}/key")["key"]

    def begin_take():
        browser_stream_id = str(uuid.uuid4())
        send_chunk(author, show, browser_stream_id, 0, 0)
        eventually(
            120,
            "the take is claimed",
            lambda: world.sql(
                "select 1 from stage.ingest_sessions where browser_stream_id = %s and claimed_since is not null",
                browser_stream_id,
            ),
        )

    begin_take()
    stopped_ffmpeg_pid = int(
        eventually(
            120,
            "the take has its ffmpeg",
            lambda: subprocess.run(
                ["pgrep", "-P", str(world.processes["stage"].pid), "-f", "--", re.escape(key)], capture_output=True
            ).stdout,
        )
    )
    os.kill(stopped_ffmpeg_pid, signal.SIGSTOP)
    begin_take()
    command_line = pathlib.Path(f"/proc/{stopped_ffmpeg_pid}/cmdline")
    with contextlib.suppress(OSError):
        assert not command_line.read_bytes(), "a take was claimed while the ffmpeg of the take before still ran"


def test_author_streams_from_the_browser(school):
    world = school.world
    show = add_live_show(school)
    print(
        school.browse(
            "live_browser_stream.mjs", link=school.sign_in_link(box_office.SELLER), path=f"/admin{show['path']}/live"
        ),
        end="",
    )
    eventually(
        120,
        "the stop button has interrupted the stream",
        lambda: world.gateway("GET", f"/v1/streams/{show['show_id']}")["state"] == "interrupted",
    )
