"""A newcomer plays a student on the sandbox's pages, in a real browser on desktop and on a phone: passes a lesson by
clicking and sees its video unlock, through all daemons; talks to a bot on the student's phone and opens the
site's Mini App there."""
import pytest

from support.node import SCREENSHOTS, run_node
from support.world import free_port

pytestmark = pytest.mark.modules()

BOT = "8090000001:sandbox-bot-token-known-to-everyone"
TELEGRAM_OFFSET = 6_000_000_000  # how much higher a student's id at the sandbox's Telegram is


@pytest.mark.long("browser")
def test_lesson_passed_on_the_sandbox_page_opens_its_video(world):
    world.sandbox_url, world.gateway_url = (f"http://127.0.0.1:{free_port()}" for _ in range(2))
    world.register_bot()
    world.start_all(
        web_gateway={
            "APP_URL": world.gateway_url,
            "TELEGRAM_BOT_TOKEN": BOT,
            "TELEGRAM_WEB_URL": world.sandbox_url,
        }
    )
    lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]
    world.attach_videos(lessons)
    world.enrol(3)
    world.sql(
        "update accounts.users set telegram_id = stepik_user_id + %s, telegram_verified_at = now(), locale = 'en' where stepik_user_id is not null",
        TELEGRAM_OFFSET,
    )
    print(run_node("sandbox_page.mjs", world.sandbox_url, SCREENSHOTS, world.gateway_url, BOT, timeout=3600))
    # one lesson on desktop, one on the phone, each with one click
    world.assert_settled(expected=2, subscriptions=2)
