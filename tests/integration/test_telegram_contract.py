"""The check of our Telegram requests, which conftest.py runs after all scenarios, finds each kind of mistake."""
from support.telegram_contract import methods_in_code, problems_in, recorded_requests
from support.world import BOT_TOKEN, eventually, free_port


def test_each_wrong_request_is_reported():
    message = {"chat_id": 7, "text": "Hello"}
    good = [("sendMessage", message), ("getMe", {}), ("sendPhoto", {"chat_id": 7, "photo": {"upload": "a.png"}})]
    button = {"text": "Open", "url": "https://example.org", "colour": "red"}
    wrong = {
        "sendMesage": ("sendMesage", message),
        "'text' is missing": ("sendMessage", {"chat_id": 7}),
        "silent": ("sendMessage", {**message, "silent": True}),
        "BBCode": ("sendMessage", {**message, "parse_mode": "BBCode"}),
        "colour": ("sendMessage", {**message, "reply_markup": {"inline_keyboard": [[button]]}}),
        "'string' is not assignable to type 'number'": ("deleteMessage", {"chat_id": 7, "message_id": "8"}),
        "'null' is not assignable": ("sendMessage", {**message, "reply_markup": None}),
        "verbose": ("getMe", {"verbose": True}),
    }
    problems = problems_in([{"method": method, "arguments": sent} for method, sent in [*good, *wrong.values()]])
    assert len(problems) == len(wrong), problems
    for expected, problem in zip(wrong, problems):
        assert expected in problem


def test_methods_are_found_in_cpp_and_in_sql():
    found = methods_in_code()
    assert {"sendPhoto", "approveChatJoinRequest"} <= found and "sendDice" not in found


def test_requests_of_a_bot_with_a_webhook_are_recorded(world):
    """The bots of the other scenarios poll."""
    port = free_port()
    world.start("sandbox")
    world.start(
        "telegram-bot",
        ready=False,
        APP_URL="https://school.example.org",
        TELEGRAM_WEBHOOK_PORT=str(port),
        TELEGRAM_BOT_WEBHOOK_URL=f"http://127.0.0.1:{port}/telegram/main",
    )
    eventually(60, "the webhook is set", lambda: world.calls("telegram", "setWebhook"))
    world.stop("telegram-bot")
    world.ctl("doctor", check=False, env={"TELEGRAM_BOT_TOKEN": BOT_TOKEN, "TELEGRAM_API_URL": world.sandbox_url})
    world.start("telegram-bot", ready=False)
    eventually(60, "a bot that polls deletes the webhook", lambda: world.calls("telegram", "deleteWebhook"))
    assert {"setWebhook", "getWebhookInfo", "deleteWebhook"} <= {request["method"] for request in recorded_requests()}
