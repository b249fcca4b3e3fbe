"""What encoders and servers do to a stream, with real ffmpeg and nginx: bad settings, an encoder that hangs or dies,
a wrong key, RTMPS, an origin that is killed, and a stage that is down. Prints how soon the state follows; a build
with sanitizers does not check the times."""
import signal
import subprocess
import time

import pytest

from support.media import Encoder, write_certificate
from support.programs import is_sanitized
from support.stage import add_live_show, live_school, ingest_url
from support.studio import Studio
from support.world import World, eventually, free_port, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(15 * 60)]

# What the studio finds, and the encoder's settings. Neighbours must differ in their findings, or those of the previous
# encoder would end the wait.
BAD_SETTINGS = [
    (["rare_keyframes"], {"keyframe_seconds": 5}),
    (["slow_encoder"], {"speed": 0.5}),
    (["rare_keyframes"], {"keyframe_seconds": 2}),
    (["video_codec"], {"more": ["-c:v", "flv1"]}),
    (
        ["large_picture", "high_bit_rate"],
        {
            "source": "color=size=2560x1440:rate=2",
            "rate": 2,
            "more": ["-b:v", "7M", "-minrate", "7M", "-maxrate", "7M", "-bufsize", "7M", "-x264-params", "nal-hrd=cbr"],
        },
    ),
    (["video_profile"], {"more": ["-pix_fmt", "yuv444p"]}),
    (["audio_format"], {"more": ["-ac", "6"]}),
    (["video_profile", "audio_format"], {"more": ["-pix_fmt", "yuv420p10le", "-profile:a", "aac_main"]}),
    (["no_sound"], {"more": ["-an"]}),
    (["audio_codec"], {"more": ["-c:a", "libmp3lame", "-ar", "44100"]}),
    (["silence"], {"more": ["-af", "volume=0"]}),
    (["too_loud"], {"more": ["-af", "volume=20"]}),
]
missed_goals = []


def check_duration(label, goal, until):
    started_at = time.monotonic()
    until()
    elapsed = time.monotonic() - started_at
    print(f"{label}: {elapsed:.1f} s (goal {goal} s)", flush=True)
    if elapsed > goal:
        missed_goals.append(label)


def check_bad_encoders(studio, url):
    """Each encoder replaces the one before, which hangs. Viewers never read "back in a moment"."""
    with Encoder(url) as previous:
        check_duration("start → the studio says that all is fine", 8, studio.wait_for_encoder_stats)
        studio.start()
        for findings, settings in BAD_SETTINGS:
            previous.hang()
            encoder = Encoder(url, **settings)
            try:
                check_duration(
                    f"start → the studio finds {', '.join(findings)}",
                    16 if findings == ["slow_encoder"] else 12,
                    lambda: studio.wait_for_encoder_stats(*findings),
                )
            finally:
                previous.kill()
                previous = encoder
        assert studio.history() == ["rehearsal", "live"], studio.history()
        previous.hang()
        check_duration("the encoder hangs → interrupted", 13, lambda: studio.wait_for_state("interrupted"))
        previous.kill()


def check_unauthorized_encoders(studio, url):
    with Encoder(url):
        check_duration("the encoder is back → live", 3, lambda: studio.wait_for_state("live"))
        studio.wait_for_encoder_stats()
        states = studio.history()
        with Encoder(url[:-4] + "zzzz") as stranger:
            eventually(60, "a wrong key is refused", stranger.is_refused)
        played = subprocess.run(["ffprobe", "-v", "error", "-show_streams", url], capture_output=True, timeout=60)
        assert played.returncode != 0 and not played.stdout, "RTMP plays the stream"
        assert (
            studio.history() == states and studio.status()["encoder_statistics"]
        ), "a stranger has disturbed the stream"
    check_duration("the encoder dies → interrupted", 1, lambda: studio.wait_for_state("interrupted"))


def check_origin_crash(school, studio, url):
    world, media, port = school.world, school.media, free_port()
    with Encoder(url):
        studio.wait_for_encoder_stats()
        media.kill("origin")
        check_duration("the origin is killed → interrupted", 10, lambda: studio.wait_for_state("interrupted"))
    eventually(60, "the studio says that the origin is down", lambda: studio.status()["is_origin_down"], every=0.3)
    certificate, key = write_certificate(world.log_dir)
    media.start_origin(RTMPS_CERTIFICATE=certificate, RTMPS_KEY=key, RTMPS_PORT=str(port))
    with Encoder(url.replace(media.rtmp_url, f"rtmps://127.0.0.1:{port}/live")):
        check_duration("the origin is back, an encoder comes by RTMPS → live", 3, lambda: studio.wait_for_state("live"))
        studio.wait_for_encoder_stats()


def check_no_false_alarms(school, studio, url):
    """Changes of scene make segments of 1.0 to 1.7 s, and stage is killed meanwhile."""
    since = studio.column("encoder_connected_at")
    with Encoder(url, rate=10, more=("-force_key_frames", "expr:eq(mod(n,27),7)")):
        eventually(60, "the encoder is accepted", lambda: studio.column("encoder_connected_at") not in (since, None))
        studio.wait_for_encoder_stats()
        for reading in range(30):
            if reading == 10:
                school.world.kill_and_restart("stage")
                school.world.wait_ready("stage")
            wait(0.5)
            encoder_statistics = studio.status()["encoder_statistics"]
            assert (encoder_statistics["findings"], encoder_statistics["keyframe_seconds"]) == (
                [],
                1,
            ), encoder_statistics
        assert "#EXTINF:1.7" in (school.media.folder / "hls" / studio.id / "index.m3u8").read_text()


def check_stage_outage(school, studio, url):
    world = school.world
    daemon, settings = world.started["stage"]
    studio.wait_for_state("interrupted")
    world.stop("stage", signal.SIGKILL)
    with Encoder(url) as encoder:
        wait(3)
        world.start(daemon, **settings)
        check_duration("stage is back → the encoder that has waited is live", 2, lambda: studio.wait_for_state("live"))
        studio.wait_for_encoder_stats()
        assert not encoder.is_refused()
        world.stop("stage", signal.SIGKILL)
    wait(22)  # the origin gives its hook up after 20 s
    assert studio.column("state") == "live"
    world.start(daemon, **settings)
    check_duration("stage is back, the hook is lost → interrupted", 3, lambda: studio.wait_for_state("interrupted"))


def check_cancellation(school, studio, url):
    with Encoder(url) as encoder:
        studio.wait_for_state("live")
        school.world.sql("update tickets.shows set state = 'cancelled' where show_id = %s", studio.id)
        check_duration(
            "the show is cancelled → its encoder is dropped",
            5,
            lambda: eventually(60, "the encoder is dropped", encoder.is_refused),
        )
    assert studio.column("state") == "ended"


def test_studio_follows_a_stream_through_failures():
    with World("live_studio") as world:
        school = live_school(world)
        show = add_live_show(school)
        studio, url = Studio(school, show), ingest_url(school, show)
        check_bad_encoders(studio, url)
        check_unauthorized_encoders(studio, url)
        for step in (check_origin_crash, check_no_false_alarms, check_stage_outage, check_cancellation):
            step(school, studio, url)
        world.assert_no_crashes()
        if not is_sanitized("stage"):
            assert not missed_goals, f"too late: {'; '.join(missed_goals)}"
