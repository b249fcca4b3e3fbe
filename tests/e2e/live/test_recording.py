"""From the segments in the origin's folder to a recording that is watched, downloaded, put into a lesson and
deleted. The segments are made here, each in one colour; tests/integration/test_live_recording.py records real
streams."""
import itertools
import os
import subprocess
import time
import urllib.error
import urllib.request

import pytest

from support.box_office import SELLER, add_person, buy, seller
from support.recordings import await_recording, frame_colours, download, recording_files, segment_files, recording_of
from support.stage import add_live_show, go_live, token_of
from support.tickets import find_notifications
from support.world import COURSE, eventually

COLOUR_NAMES = {  # by whether the red, green and blue parts of a frame are bright
    (True, False, False): "red",
    (False, True, False): "lime",
    (False, False, True): "blue",
    (True, True, True): "white",
}


def encode_video(*scenes, size="320x180", has_sound=True, more=""):
    """An FLV of (colour, seconds), with 10 frames and one keyframe a second. `more` has further options."""
    graph = "".join(f"color={colour}:{size}:10:{seconds}[s{n}];" for n, (colour, seconds) in enumerate(scenes))
    graph += "".join(f"[s{n}]" for n in range(len(scenes))) + f"concat={len(scenes)}"
    sound = ["-f", "lavfi", "-i", f"sine=d={sum(seconds for _, seconds in scenes)}"] if has_sound else []
    return subprocess.run(
        [
            "ffmpeg",
            "-v",
            "error",
            "-f",
            "lavfi",
            "-i",
            graph,
            *sound,
            "-c:v",
            "libx264",
            "-preset",
            "ultrafast",
            "-g",
            "10",
            "-sc_threshold",
            "0",
            "-c:a",
            "aac",
            *more.split(),
            "-f",
            "flv",
            "pipe:1",
        ],
        capture_output=True,
        check=True,
    ).stdout


def write_segment(school, show, started_at, seconds, content):
    draft = school.media.folder / "draft"
    draft.write_bytes(content)
    os.utime(draft, (started_at + seconds, started_at + seconds))
    draft.rename(school.media.folder / "pieces" / f"{show['show_id']}-{started_at}.flv")


def set_stream_state(school, show, state, at):
    go_live(school, show, state)
    school.world.sql(
        "update stage.stream_states set at = to_timestamp(%s) where show_id = %s"
        " and at = (select max(at) from stage.stream_states where show_id = %s)",
        at,
        show["show_id"],
        show["show_id"],
    )


def scenes_of(video):
    """(colour, frame count) of each run of frames of one colour."""
    names = (COLOUR_NAMES[tuple(part > 127 for part in colour)] for colour in frame_colours(video))
    return [(name, len(list(frames))) for name, frames in itertools.groupby(names)]


def status_at_edge(school, show, token, file="index.m3u8"):
    try:
        return urllib.request.urlopen(
            f"{school.media.edge_url}/media/{token}/{show['show_id']}/recording/{file}", timeout=60
        ).status
    except urllib.error.HTTPError as rejection:
        return rejection.code


def notified_users(school, show):
    deduplication_key = f"recording/{recording_of(school, show)['version']}"
    eventually(
        120,
        "a holder is notified, and the staff last",
        lambda: find_notifications(school.world, f"{deduplication_key}/staff")
        and find_notifications(school.world, deduplication_key),
    )
    return [reader for reader, _, _ in find_notifications(school.world, deduplication_key)]


def assemble_recording(school, show, began_at):
    set_stream_state(school, show, "rehearsal", began_at - 60)
    set_stream_state(school, show, "live", began_at + 2.5)
    write_segment(school, show, began_at - 50, 1, encode_video(("red", 1)))
    write_segment(school, show, began_at, 7, encode_video(("red", 3), ("lime", 4)))
    write_segment(school, show, began_at + 10, 1, b"")
    write_segment(school, show, began_at + 20, 1, encode_video(("blue", 1), size="160x160", has_sound=False))
    write_segment(school, show, began_at + 30, 2, encode_video(("white", 2))[:-100])
    eventually(120, "the rehearsal's segment is deleted", lambda: len(segment_files(school, show)) == 4)
    set_stream_state(school, show, "ended", began_at + 40)
    created = await_recording(school, show, state="ready")
    assert (created["seconds"], created["skipped_segment_count"], created["reencoded_segment_count"]) == (
        7,
        1,
        1,
    ), created
    video = download(seller(school), show)
    scenes = scenes_of(video)
    assert (
        scenes[:2] == [("lime", 40), ("blue", 30)]
        and scenes[2:] in ([("white", 19)], [("white", 20)])
        and len(video) == created["bytes"]
    ), scenes
    eventually(
        120,
        "the download is in the audit log",
        lambda: school.world.sql("select 1 from accounts.audit_log where action = 'stream.recording_download'"),
    )
    eventually(
        120,
        "one copy is left",
        lambda: not segment_files(school, show)
        and recording_files(school, show) == [f"{created['version']}.mp4", "index.m3u8"],
    )
    return scenes


def attach_to_lesson(school, show, lesson):
    """The browser has asked for the upload."""
    world, code = school.world, await_recording(school, show, upload="done")["boom_media"]
    student = school.enrol()
    world.pass_lesson(student["user"], lesson)
    eventually(
        120,
        "the video unlocks for a student who has passed the lesson",
        lambda: world.sql(
            "select 1 from access.grants where user_id = %s and boom_media = %s and state = 'confirmed'",
            student["id"],
            code,
        ),
    )

    # Manually: the code is typed in.
    world.gateway("PUT", f"/v1/courses/{COURSE}/lessons/{lesson}/media", {"parts": []})
    seller(school).send(
        f"/admin/events/{show['show_id']}/live/recording",
        f"/admin/courses/{COURSE}/media/lesson",
        lesson=str(lesson),
        **{"video-0": code},
    )
    assert world.sql("select lesson_id from catalog.lesson_media where boom_media = %s", code) == [(lesson,)]

    # As if the end of the upload had been lost: the second request finds the file at Boomstream.
    world.gateway("PUT", f"/v1/courses/{COURSE}/lessons/{lesson}/media", {"parts": []})
    world.sql("update catalog.uploads set state = 'not_arrived' where show_id = %s", show["show_id"])
    world.gateway("POST", f"/v1/courses/{COURSE}/uploads", {"show_id": show["show_id"], "lesson_id": lesson})
    assert world.sql("select upload_url from catalog.uploads where show_id = %s", show["show_id"]) == [(None,)]
    return code


def reassemble_recording(school, show, began_at, scenes):
    school.world.sql(
        "update stage.recordings set concatenated_until = to_timestamp(%s) where show_id = %s",
        began_at + 40,
        show["show_id"],
    )
    set_stream_state(school, show, "live", began_at + 50)
    write_segment(school, show, began_at + 50, 1, encode_video(("lime", 1)))
    go_live(school, show, "ended")
    await_recording(school, show, state="ready", seconds=8)
    assert scenes_of(download(seller(school), show)) == [*scenes, ("lime", 10)]


def expire(school, show, holder):
    world, page = school.world, f"/admin/events/{show['show_id']}/live/recording"
    world.sql(
        "update stage.streams set ended_at = now() - interval '60 days' where show_id = %s;"
        "update stage.recordings set delete_at = now() where show_id = %s",
        show["show_id"],
        show["show_id"],
    )
    assert "Срок вашего доступа к записи истёк" in holder.get(f"/live/{show['show_id']}")
    eventually(120, "the author is warned", lambda: find_notifications(world, f"recording_ends/{show['show_id']}/%"))
    kept = "select round(extract(epoch from delete_at - now()) / 86400), state from stage.recordings where show_id = %s"
    assert world.sql(kept, show["show_id"]) == [(7, "ready")]
    assert "1 запись будет удалена" in seller(school).get("/admin")
    seller(school).send(page, f"{page}/keep")
    assert "будет удалена" not in seller(school).get("/admin")
    assert world.sql(kept, show["show_id"]) == [(90, "ready")]
    world.gateway("POST", f"/v1/shows/{show['show_id']}/cancellation", {"refund": False})
    assert frame_colours(download(seller(school), show)) and f'href="/live/{show["show_id"]}"' not in seller(
        school
    ).get(page)
    world.sql(
        "update stage.recordings set delete_at = now(), deletion_warned_at = now() - interval '7 days' where show_id = %s",
        show["show_id"],
    )
    eventually(120, "the files are deleted", lambda: not recording_files(school, show))
    assert recording_of(school, show)["state"] == "deleted"


def test_recording_is_joined_watched_put_into_a_lesson_and_deleted(school):
    world, began_at, lesson = school.world, int(time.time()) - 200, school.lessons[-1]
    show = add_live_show(school, ticket_types=(("С записью", "500", None), ("Без записи", "0", None)))
    world.sql(
        "update tickets.ticket_types set recording_days = 0 where ticket_type_id = %s",
        show["ticket_types"][1]["ticket_type_id"],
    )
    holder, other = add_person(school), add_person(school)
    buy(school, holder, show)
    buy(school, other, show, kind=1)
    live_token = token_of(other, show)

    scenes = assemble_recording(school, show, began_at)
    assert status_at_edge(school, show, live_token) == 403 and "Запись не входит в ваш доступ" in other.get(
        f"/live/{show['show_id']}"
    )
    school.browse(
        "live_recording.mjs",
        show=show["show_id"],
        lesson=str(lesson),
        author=school.sign_in_link(SELLER),
        viewer=school.sign_in_link(holder.email),
    )
    assert notified_users(school, show) == [holder.id]

    code = attach_to_lesson(school, show, lesson)
    reassemble_recording(school, show, began_at, scenes)
    assert notified_users(school, show) == [holder.id]
    expire(school, show, holder)
    await_recording(school, show, upload="done", boom_media=code)
    assert world.calls("boomstream", "/api/media/upload") == 1


def red_then_blue_segment(offset=2.1, more="", seconds=2, **changes):
    """Red, and then blue after a new codec configuration."""
    file_header = 13
    second = encode_video(("blue", seconds), more=f"-output_ts_offset {offset} {more}", **changes)
    return encode_video(("red", seconds)) + second[file_header:]


def without_second_configuration(flv):
    """Turns the second H.264 configuration into a tag of unknown type, so that only the keyframes announce a change."""
    tag_header = 11
    at = flv.rindex(b"\x17\0\0\0\0\1") - tag_header
    return flv[:at] + b"\x1f" + flv[at + 1 :]


def record(school, segments):
    show, began_at = add_live_show(school), int(time.time()) - 200
    set_stream_state(school, show, "live", began_at)
    for number, content in enumerate(segments):
        write_segment(school, show, began_at + 20 * number, 10, content)
    set_stream_state(school, show, "ended", began_at + 60)
    return show


def frame_formats(video):
    listing = "ffprobe -v error -of default=nw=1:nk=1 -show_entries frame=width,height,pix_fmt,channels pipe:0"
    run = subprocess.run(listing.split(), input=video, capture_output=True, check=True)
    assert not run.stderr
    return set(run.stdout.decode().split())


FORMAT_CHANGES = {  # the segments; how many are encoded; the width, height and channels of the recording
    "turned phone": (lambda: [red_then_blue_segment(size="180x320")], 1, "320 180 1"),
    "repeated configuration": (lambda: [red_then_blue_segment()], 0, "320 180 1"),
    "other profile": (lambda: [red_then_blue_segment(more="-preset fast")], 1, "320 180 1"),
    "other microphone": (lambda: [red_then_blue_segment(more="-ar 48000 -ac 2")], 0, "320 180 2"),
    "resized window": (
        lambda: [
            without_second_configuration(red_then_blue_segment(size="160x160", more="-x264-params repeat-headers=1"))
        ],
        1,
        "320 180 1",
    ),
    "4:4:4 and 5.1": (lambda: [encode_video(("red", 2), ("blue", 2), more="-pix_fmt yuv444p -ac 6")], 1, "320 180 2"),
    "huge and tiny": (
        lambda: [encode_video(("red", 2), size="4096x4096"), encode_video(("blue", 2), size="64x64")],
        2,
        "1080 1080 1",
    ),
}


@pytest.mark.parametrize(
    "change",
    [pytest.param(name, marks=() if name == "turned phone" else pytest.mark.long("live")) for name in FORMAT_CHANGES],
)
def test_whole_recording_plays_in_one_format(school, change):
    segments, reencoded_segment_count, expected_format = FORMAT_CHANGES[change]
    show = record(school, segments())
    created = await_recording(school, show, state="ready")
    assert (created["seconds"], created["reencoded_segment_count"]) == (4, reencoded_segment_count)
    video = download(seller(school), show)
    assert [colour for colour, _ in scenes_of(video)] == ["red", "blue"]
    assert frame_formats(video) == {"yuv420p", *expected_format.split()}


def test_segments_stay_if_the_recording_lacks_video(school):
    """The encoder's clock starts again, and ffmpeg drops the second half without an error."""
    show = record(school, [red_then_blue_segment(offset=0, seconds=5)])
    await_recording(school, show, state="failed", problem="broken")
    assert len(segment_files(school, show)) == 1
    school.world.gateway("DELETE", f"/v1/streams/{show['show_id']}/recording")
