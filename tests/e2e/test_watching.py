"""A student really watches: a video with sound plays in a frame of another site, in Chromium, Firefox and WebKit, on
phones either way up, and in Telegram. Where it cannot, the student has a way out."""
import json

import pytest

from support.node import SCREENSHOTS, run_node
from support.phone import Phone
from support.watching import WatchingSchool
from support.world import BOT_TOKEN, COURSE, call, eventually

pytestmark = pytest.mark.modules()

LONG = pytest.mark.long("browser")
# What each engine must confirm from inside the frame. It may lack the other features, but must not refuse them.
PERMISSIONS = {
    "chromium": {"fullscreen", "pictureInPicture", "drm", "autoplay"},
    "firefox": {"fullscreen", "drm"},
    "webkit": {"fullscreen"},
}


@pytest.fixture
def school(world):
    return WatchingSchool(world)


def watch(school, engine, **options):
    links = [school.world.gateway("POST", "/v1/sign-in-links", {"user": school.email})["path"] for _ in range(2)]
    capabilities = json.loads(run_node("watching.mjs", engine, SCREENSHOTS, school.facts(links=links, **options)))
    print(engine, capabilities)
    return capabilities


@pytest.mark.parametrize(
    "engine",
    [
        pytest.param("chromium", marks=pytest.mark.main_path),
        pytest.param("firefox", marks=LONG),
        pytest.param("webkit", marks=LONG),
    ],
)
def test_a_passed_lesson_plays_in_full_screen_and_resumes_on_another_device(world, school, engine):
    world.control("PUT", "/settings", {"player_cookie": "counts_devices"})
    capabilities = watch(school, engine)
    needs_press = capabilities.pop("needsPress")
    assert {name for name, is_allowed in capabilities.items() if is_allowed} >= PERMISSIONS[
        engine
    ] and False not in capabilities.values()
    assert not needs_press or engine != "chromium", "the tap on Watch was not enough"
    assert world.sql("select status from catalog.player_statuses") == [("reporting",)]


@LONG
@pytest.mark.parametrize("engine", PERMISSIONS)
def test_without_third_party_cookies_the_video_plays_in_a_window_of_its_own(world, school, engine):
    world.control("PUT", "/settings", {"player_cookie": "required", "allowed_domain": "127.0.0.1"})
    watch(school, engine, blocksCookies=True)
    assert world.sql("select left_for_window from accounts.playback_attempts") == [(True,)]


def test_the_picture_fits_a_phone_and_survives_turns_updates_and_telegrams_full_screen(world, school):
    school.pass_lesson()
    Phone(world, school.facts()["telegramId"]).send("/start")
    button = {
        "type": "web_app",
        "text": "Watch",
        "web_app": {"url": f"{world.gateway_url}/app/watch/{school.lesson}/next"},
    }
    assert call(world.sandbox_url, "POST", f"/bot{BOT_TOKEN}/setChatMenuButton", {"menu_button": button})[0] == 200
    run_node("player_frame.mjs", "screens", SCREENSHOTS, school.facts())


def test_a_preview_confirms_playback_and_a_locked_player_is_repaired(world, school):
    author = world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})
    world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
    school.pass_lesson()
    (buyer,) = world.buyers()
    deletion = {"code": buyer["subscription"], "hash": buyer["hash"]}
    call(world.sandbox_url, "POST", "/api/ppv/deletebuyer", deletion, token="sandbox-key")
    eventually(
        60,
        "the videos are checked",
        lambda: world.sql(
            "select 1 from catalog.v_course_readiness where unchecked_videos = 0 and students_read_at is not null"
        ),
    )
    run_node("player_frame.mjs", "help", SCREENSHOTS, school.facts(author=author["email"]))
