"""The recording is what was sent, less a second for each break at most: the encoder is killed, the origin is killed,
and stage is killed while it joins and while it uploads. A rehearsal is not in it. Then the disk fills up:
recording stops and says so, the stream goes on, and the recording is joined once there is space. The disk is a
tmpfs; where mounting is not allowed, the threshold is moved instead. PIECE_SECONDS sets how long each encoder
sends."""
import contextlib
import os
import re
import shutil
import signal
import subprocess

import pytest

from support.box_office import seller
from support.media import Encoder
from support.recordings import await_recording, frame_colours, download, recording_files, segment_files, recording_of
from support.stage import add_live_show, go_live, live_school, ingest_url
from support.studio import Studio
from support.world import COURSE, World, call, eventually, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(10 * 60)]

SECONDS = int(os.environ.get("PIECE_SECONDS", 10))
FRAME_RATE = 15


@contextlib.contextmanager
def small_disk(folder):
    """Mounts a tmpfs at `folder` where that is allowed."""
    folder.mkdir()
    is_mounted = (
        subprocess.run(
            ["mount", "-t", "tmpfs", "-o", "size=64m", "none", folder], capture_output=True, timeout=60
        ).returncode
        == 0
    )
    try:
        yield
    finally:
        if is_mounted:
            subprocess.run(["umount", "--lazy", folder], check=True, timeout=60)


def state_of(school, show):
    return school.world.sql("select state from stage.live_shows() where show_id = %s", show["show_id"])[0][0]


def start_encoder(school, show, colour, state="live"):
    """Returns an encoder once its video has arrived, in a private preview if `state` is "rehearsal". Its frames()
    gives the number of frames that it has sent."""
    progress = school.world.log_dir / f"{colour}.progress"
    before = segment_files(school, show)
    if state == "live":
        go_live(school, show, "interrupted")  # so that the first frame is live, as after an interruption
    encoder = Encoder(
        ingest_url(school, show),
        source=f"color={colour}:320x180:{FRAME_RATE}",
        more=("-progress", progress, "-stats_period", "0.05"),
    )
    encoder.frames = lambda: int(re.findall(r"^frame=(\d+)$", progress.read_text(), re.M)[-1])
    eventually(
        60,
        "the video arrives",
        lambda: set(segment_files(school, show)) - set(before) and state_of(school, show) == state,
    )
    return encoder


def frames_by_colour(video):
    colours = [tuple(part > 127 for part in colour) for colour in frame_colours(video)]
    return {
        name: colours.count(bits)
        for name, bits in {"red": (1, 0, 0), "lime": (0, 1, 0), "blue": (0, 0, 1), "white": (1, 1, 1)}.items()
    }


def restart_stage(world, **settings):
    world.stop("stage", signal.SIGKILL)
    world.start("stage", **{**world.started["stage"][1], **settings})


def record_with_interruptions(school):
    world, sent = school.world, {}
    show = add_live_show(school, minutes=120)
    with start_encoder(school, show, "red", "rehearsal"):
        wait(2)
    eventually(60, "the rehearsal has ended", lambda: state_of(school, show) == "waiting")
    world.sql("update tickets.shows set starts_at = now() where show_id = %s", show["show_id"])
    for colour in ("lime", "blue", "white"):
        wait(1)  # a segment's name has whole seconds
        with start_encoder(school, show, colour) as encoder:
            wait(SECONDS)
            sent[colour] = encoder.frames()
            if colour == "blue":
                school.media.kill("origin")
                school.media.start_origin()
    go_live(school, show, "ended")
    eventually(60, "stage joins", lambda: "part0.ts" in recording_files(school, show), every=0.002)
    world.stop("stage", signal.SIGKILL)
    assert world.sql("select state from stage.recordings") == [("joining",)], "stage was not killed while it joined"
    restart_stage(world)
    recording = await_recording(school, show, state="ready")
    recorded = frames_by_colour(download(seller(school), show))
    print(
        f"frames sent {sent}, recorded {recorded}; {recording['seconds']} s, {recording['reencoded_segment_count']} segments re-encoded"
    )
    assert (
        not recorded["red"]
        and not recording["reencoded_segment_count"]
        and not any(abs(recorded[colour] - frames) > FRAME_RATE for colour, frames in sent.items())
    ), "the recording is not what was sent"
    eventually(
        60, "one copy is left", lambda: not segment_files(school, show) and len(recording_files(school, show)) == 2
    )
    return show


def assert_uploaded_once(school, show):
    """stage is killed after Boomstream has got the file, and before the response arrives."""
    world = school.world
    world.stop("stage")
    world.gateway("POST", f"/v1/courses/{COURSE}/uploads", {"show_id": show["show_id"], "lesson_id": school.lessons[0]})
    world.control(
        "POST",
        "/faults",
        {"target": "boomstream", "kind": "timeout_after", "count": 1, "path": "/api/media/file", "millis": 3000},
    )
    restart_stage(world)
    eventually(
        60,
        "the file has arrived",
        lambda: show["title"]
        in str(
            call(world.sandbox_url, "POST", "/api/media/folder", {"limit": 1, "sortdirection": "desc"}, "sandbox-key")
        ),
    )
    world.stop("stage", signal.SIGKILL)
    assert world.sql("select ended_at from stage.uploads") == [(None,)], "stage was not killed while it uploaded"
    restart_stage(world)
    await_recording(school, show, upload="done")
    assert (
        eventually(60, "the sandbox has counted the call", lambda: world.calls("boomstream", "/api/media/file")) == 1
    ), "the file was sent twice"


@pytest.fixture
def school():
    with World("live_recording") as world, small_disk(world.log_dir / "media"):
        yield live_school(world)
        world.assert_no_crashes()


def test_recording_survives_kills_and_is_uploaded_once(school):
    assert_uploaded_once(school, record_with_interruptions(school))


def test_full_disk_stops_the_recording_but_not_the_stream(school):
    is_mounted = school.media.folder.is_mount()
    world, ballast = school.world, school.media.folder / "ballast"

    def fill_disk(free_share):
        if not is_mounted:
            return restart_stage(world, RECORDING_MIN_FREE_PERCENT="100" if free_share < 0.1 else "0")
        ballast.write_bytes(b"")
        disk = shutil.disk_usage(ballast.parent)
        ballast.write_bytes(bytes(max(0, disk.free - int(disk.total * free_share))))

    def reported_problems():
        return [
            problem["kind"]
            for problem in world.gateway("GET", "/v1/problems")["problems"]
            if problem["kind"].startswith("recording")
        ]

    show = add_live_show(school)
    if is_mounted:
        restart_stage(world, RECORDING_MIN_FREE_PERCENT="10")
        eventually(
            60, "the small disk is reported before the stream", lambda: reported_problems() == ["recording_disk"]
        )
    with start_encoder(school, show, "lime") as encoder:
        wait(SECONDS / 2)
        fill_disk(0.05)
        eventually(60, "the stop is reported", lambda: reported_problems() == ["recording_stopped"])
        assert "запись не идёт" in seller(school).get(
            f"/admin/events/{show['show_id']}/live"
        ), "the studio does not say that recording has stopped"
        playlist = school.media.folder / "hls" / show["show_id"] / "index.m3u8"
        before = playlist.read_text()
        unwanted = eventually(60, "new segments keep coming", lambda: segment_files(school, show)[2:])[0]
        eventually(60, "a segment from the pause is deleted", lambda: not unwanted.exists())
        assert playlist.read_text() != before and not encoder.is_refused(), "the stream has stopped with the recording"
        fill_disk(1)
        await_recording(school, show, is_paused=False)
        wait(SECONDS / 2)
        sent = encoder.frames() / FRAME_RATE
    if is_mounted:
        fill_disk(0)
    go_live(school, show, "ended")
    if is_mounted:
        await_recording(school, show, state="failed", problem="storage_full")
        assert reported_problems() == [
            "recording_failed"
        ], f"a recording without room, and the problems are {reported_problems()}"
        fill_disk(1)
        page = f"/admin/events/{show['show_id']}/live/recording"
        seller(school).send(page, f"{page}/retry")
    recording = await_recording(school, show, state="ready")
    print(
        f"{'tmpfs' if is_mounted else 'threshold'}: {sent:.1f} s sent, {recording['paused_seconds']} s without room,"
        f" {recording['seconds']} s recorded"
    )
    # a stop and a start, and both numbers are rounded
    assert (
        abs(sent - recording["paused_seconds"] - recording["seconds"]) <= 3
    ), "the recording lacks more than the time without room"
    world.gateway("DELETE", f"/v1/streams/{show['show_id']}/recording")
    eventually(60, "the author's deletion frees the disk", lambda: not recording_files(school, show))
    assert (
        recording_of(school, show)["state"] == "deleted" and not reported_problems()
    ), "the deleted recording is still reported"


def test_recording_begins_at_go_live_whatever_the_encoders_clock(school):
    """The preview is red. At half speed its six seconds take twelve, so a cut by the clock would drop the rest."""
    show, progress = add_live_show(school), school.world.log_dir / "preview.progress"
    source = f"color=red:160x90:{FRAME_RATE}:6[a];color=lime:160x90:{FRAME_RATE}[b];[a][b]concat"

    def wait_for_second(second):
        def frames():
            return int(([0] + re.findall(r"^frame=(\d+)$", progress.read_text(), re.M))[-1])

        eventually(120, f"{second} s are sent", lambda: progress.exists() and frames() >= second * FRAME_RATE)

    with Encoder(ingest_url(school, show), source=source, speed=0.5, more=("-progress", progress)):
        wait_for_second(6)
        Studio(school, show).start()
        wait_for_second(12)
    go_live(school, show, "ended")
    await_recording(school, show, state="ready")
    recorded = frames_by_colour(download(seller(school), show))
    assert not recorded["red"] and recorded["lime"] >= 3 * FRAME_RATE, recorded
