"""People sign in by Google, Telegram and Stepik, link and unlink them: Google and Telegram are a real OpenID
provider on loopback (npm oidc-provider), Stepik is the sandbox. Then by Telegram's legacy widget, in a browser on
desktop and on a phone."""
import json
import subprocess

import pytest

from support.node import SCREENSHOTS, node_command, run_node
from support.world import COURSE, free_port

pytestmark = pytest.mark.modules()

BOT = "7654321:AAtest-token-of-nobody"


def test_sign_in_link_and_unlink_by_google_telegram_and_stepik(world):
    world.start("sandbox")
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    script = subprocess.Popen(
        node_command("identities.mjs", world.gateway_url), stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    )
    try:
        issuers = json.loads(next(line for line in script.stdout if line.startswith("{")))
        world.start(
            "web-gateway",
            APP_URL=world.gateway_url,
            STEPIK_URL=world.sandbox_url,
            GOOGLE_CLIENT_ID="google-client",
            GOOGLE_CLIENT_SECRET="google-secret-of-test",
            GOOGLE_ISSUER=issuers["google"],
            TELEGRAM_LOGIN_CLIENT_ID="telegram-client",
            TELEGRAM_LOGIN_CLIENT_SECRET="telegram-secret-of-test",
            TELEGRAM_LOGIN_ISSUER=issuers["telegram"],
            STEPIK_LOGIN_CLIENT_ID="sandbox-client",
            STEPIK_LOGIN_CLIENT_SECRET="sandbox-secret",
        )
        student, newcomer = world.control("POST", "/students", {"course": COURSE, "count": 2})["students"]
        world.gateway(
            "PUT",
            f"/v1/courses/{COURSE}",
            {"stepik_client_id": "sandbox-client", "stepik_client_secret": "sandbox-secret"},
        )
        for email, code in (("anna@example.org", "123456789"), ("boris@example.org", "223456789")):
            world.gateway("POST", "/v1/users", {"email": email, "boom_code": code, "locale": "en"})
        output, _ = script.communicate(
            json.dumps({"stepik": student["user"], "newcomer": newcomer["user"]}) + "\n", timeout=900
        )
        print(output, end="", flush=True)
        assert script.returncode == 0, "the browser's part failed"
    finally:
        script.kill()
        script.wait()
    linked = world.sql("select stepik_user_id, telegram_id, google_sub from accounts.users where email like 'anna%%'")
    assert linked == [(student["user"], 424242, None)], f"linked in the end: {linked}"
    signed_up = world.sql(
        "select stepik_user_id from accounts.users where email = %s and created_by = 'sign-in/stepik'",
        newcomer["email"],
    )
    assert signed_up == [(newcomer["user"],)], f"signed up by Stepik: {signed_up}"


def test_sign_in_by_telegrams_legacy_widget(world):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    telegram = free_port()
    world.register_bot("coursegate_bot")
    world.start(
        "web-gateway",
        APP_URL=world.gateway_url,
        TELEGRAM_BOT_TOKEN=BOT,
        TELEGRAM_WIDGET_URL=f"http://127.0.0.1:{telegram}",
        TELEGRAM_LOGIN_ISSUER=f"http://localhost:{telegram}",
    )
    for screen, code in (("desk", "123456784"), ("phone", "123456785")):
        world.gateway("POST", "/v1/users", {"email": f"{screen}@example.org", "boom_code": code, "locale": "en"})
    print(run_node("telegram_widget.mjs", world.gateway_url, SCREENSHOTS, telegram, "coursegate_bot", BOT))
    assert "auth_date" not in world.log("web-gateway"), "what Telegram signed is in the gateway's log"
