"""An author films from the page, with Chromium's fake camera. Pieces of a browser without H.264 are encoded, whatever is sent twice or out
of turn; an SRT encoder gets in with the key's secret alone."""
import contextlib
import json
import os
import pathlib
import re
import signal
import subprocess
import uuid

from support import box_office
from support.stage import add_live_show
from support.world import Failed, eventually
from visitor import Refused  # world knows where it is

SOURCES = ["-f", "lavfi", "-i", "testsrc2=size=160x90:rate=10", "-f", "lavfi", "-i", "sine"]


def has_segment(school, show):
    return any((school.media.folder / "hls" / show["show_id"]).glob("*.m3u8"))


def send_piece(author, show, filming, take, piece, content=b"x", kind="video/webm;codecs=vp8,opus"):
    path = f"/admin{show['path']}/live/film"
    return json.loads(
        author.send(path, path, filming=filming, take=str(take), piece=str(piece), type=kind, bytes=content)
    )["answer"]


def expect(what, got, wanted):
    if got != wanted:
        raise Failed(f"{what}: {got}, not {wanted}")


def check_pieces(school, author):
    show, other = add_live_show(school), str(uuid.uuid4())
    video = subprocess.check_output(
        ["ffmpeg", "-v", "error", *SOURCES, "-t", "4", "-c:v", "libvpx", "-deadline", "realtime", "-f", "webm", "-"]
    )
    half = len(video) // 2

    def send_take():  # a machine that stands still for seconds loses a take, as it should
        filming = str(uuid.uuid4())
        answers = [
            send_piece(author, show, filming, 0, *piece)
            for piece in ((0, video[:half]), (0, video[:half]), (1, video[half:]))
        ]
        # ffmpeg has only two seconds after the take's end, so the end waits for the segments.
        eventually(
            120,
            "the take has become segments, or is lost",
            lambda: has_segment(school, show)
            or school.world.sql(
                "select 1 from stage.takes where filming_id = %s and (outcome is not null or piece_at < now() - interval '10 s')",
                filming,
            ),
        )
        answers.append(send_piece(author, show, filming, 0, 2, b""))
        return (
            has_segment(school, show)
            and answers[:2] == ["begun", "taken"]
            and set(answers[2:]) <= {"taken", "aired"}
            and filming
        )

    filming = eventually(120, "a take with a repeated piece becomes segments", send_take)

    expect("the button of another page", send_piece(author, show, other, 0, 0), "begun")
    expect("the first page's next take", send_piece(author, show, filming, 1, 0), "replaced")
    expect("a gap", send_piece(author, show, other, 0, 2), "lost")
    try:
        send_piece(author, show, other, 1, 0, kind="application/vnd.apple.mpegurl")
        raise Failed("a playlist was taken for video")
    except Refused:
        pass
    expect(
        "takes",
        school.world.sql("select filming_id::text, take from stage.takes where show_id = %s", show["show_id"]),
        [(other, 0)],
    )


def check_one_ffmpeg(school, author):
    """A take waits for the end of the last take's ffmpeg, which could connect late and pass for the new one."""
    world, show = school.world, add_live_show(school)
    key = world.gateway("GET", f"/v1/streams/{show['show_id']}/key")["key"]

    def begin_take():
        filming = str(uuid.uuid4())
        send_piece(author, show, filming, 0, 0)
        eventually(
            120,
            "the take is claimed",
            lambda: world.sql("select 1 from stage.takes where filming_id = %s and fed_since is not null", filming),
        )

    begin_take()
    hanging = int(
        eventually(
            120,
            "the take has its ffmpeg",
            lambda: subprocess.run(
                ["pgrep", "-P", str(world.processes["stage"].pid), "-f", "--", re.escape(key)], capture_output=True
            ).stdout,
        )
    )
    os.kill(hanging, signal.SIGSTOP)
    begin_take()
    state = pathlib.Path(f"/proc/{hanging}/cmdline")
    with contextlib.suppress(OSError):
        if state.read_bytes():
            raise Failed("a take was claimed while the ffmpeg of the take before still ran")


def open_srt(school, author):
    """Returns the show and its address."""
    show = add_live_show(school)
    studio = f"/admin{show['path']}/live"
    page = author.send(studio, f"{studio}/srt")
    address = school.world.gateway("PUT", f"/v1/streams/{show['show_id']}/srt", {})["address"]
    if f'value="{address}"' not in page:
        raise Failed(f"the studio lacks {address}")
    return show, address


def call_srt(address):
    return subprocess.run(
        [
            "ffmpeg",
            "-v",
            "error",
            "-readrate",
            "4",
            *SOURCES,
            "-t",
            "4",
            "-c:v",
            "libx264",
            "-preset",
            "ultrafast",
            "-g",
            "10",
            "-f",
            "mpegts",
            address,
        ],
        capture_output=True,
        text=True,
        timeout=120,
    )


def check_srt_outlasts_its_key(school, show, address):
    """The key is replaced as for a person who has left the team. Returns the new address."""
    world = school.world

    def encoder():
        return world.sql("select encoder_id from stage.streams where show_id = %s", show["show_id"])[0][0]

    def call_anew():
        nonlocal caller
        if not caller or caller.poll() is not None:  # the port may not listen yet
            caller = subprocess.Popen(
                [
                    "ffmpeg",
                    "-v",
                    "quiet",
                    "-re",
                    *SOURCES,
                    "-c:v",
                    "libx264",
                    "-preset",
                    "ultrafast",
                    "-g",
                    "10",
                    "-f",
                    "mpegts",
                    address,
                ],
                stdin=subprocess.DEVNULL,
            )
        return encoder()

    def arrived():
        return world.sql("select coalesce(max(bytes), 0) from stage.arrivals where show_id = %s", show["show_id"])[0][0]

    caller = None
    eventually(120, "the last encoder has gone", lambda: not encoder())
    try:
        connected = eventually(120, "an SRT encoder is connected", call_anew)
        world.sql("update stage.streams set key_salt = gen_random_uuid() where show_id = %s", show["show_id"])
        for _ in range(4):  # longer than a round of the listeners
            before = arrived()
            eventually(120, "the picture goes on", lambda before=before: arrived() > before or encoder() != connected)
        assert encoder() == connected
    finally:
        caller.kill()
        caller.wait()
    return world.gateway("PUT", f"/v1/streams/{show['show_id']}/srt", {})["address"]


def check(school):
    world, author = school.world, box_office.seller(school)
    by_srt, address = open_srt(school, author)
    check_pieces(school, author)
    check_one_ffmpeg(school, author)

    def is_aired():
        call_srt(address)
        return has_segment(school, by_srt)

    eventually(120, "an SRT encoder's picture has become segments", is_aired)
    address = check_srt_outlasts_its_key(school, by_srt, address)

    show = add_live_show(school)
    print(
        school.browse("live_film.mjs", link=school.sign_in_link(box_office.SELLER), path=f"/admin{show['path']}/live"),
        end="",
    )

    eventually(
        120,
        "the port listens again, and refuses a wrong passphrase",
        lambda: "Incorrect passphrase" in call_srt(address + "0").stderr,
    )
    world.gateway("POST", f"/v1/streams/{by_srt['show_id']}/end", {})
    eventually(
        120,
        "the stream is away after the button",
        lambda: world.gateway("GET", f"/v1/streams/{show['show_id']}")["state"] == "away",
    )
    eventually(120, "the port is free", lambda: not world.sql("select 1 from stage.srt_ports"))
