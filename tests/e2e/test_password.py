"""Students set passwords of their own by links in emails, which a real SMTP server (npm smtp-server) receives, and
sign in with them; then they change their email; the mail server rejects and fails in between. On a phone and on
desktop, each page checked with axe-core in both themes."""
import json

import pytest

from support.node import SCREENSHOTS, run_node
from support.world import eventually, free_port

pytestmark = pytest.mark.modules()


def test_students_set_passwords_and_change_addresses_by_email(world):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    mail = free_port()
    world.start(
        "web-gateway",
        APP_URL=world.gateway_url,
        SMTP_URL=f"smtp://127.0.0.1:{mail}/site.example.org",
        MAIL_FROM="site@example.org",
    )
    for screen, locale in (("desk", "en"), ("phone", "uk")):
        world.gateway("POST", "/v1/users", {"email": f"{screen}@example.org", "first_name": "Anna", "locale": locale})
    world.gateway("POST", "/v1/users", {"email": "refused@example.org", "first_name": "Boris"})
    output = run_node("password.mjs", world.gateway_url, SCREENSHOTS, mail)
    eventually(
        30,
        "an email that the mail server rejects is dropped",
        lambda: world.sql(
            "select m.state, m.problem like '550%%' from accounts.mail_queue m join accounts.users u on u.id = m.user_id"
            " where u.email = 'refused@example.org'"
        )
        == [("failed", True)],
    )
    waiting = world.sql(
        "select count(*) from accounts.mail_queue where state = 'waiting' or secret_ciphertext is not null"
    )[0][0]
    assert not waiting, f"{waiting} messages are still pending"
    log = world.log("web-gateway")
    for secret in json.loads(output.splitlines()[-1])["secrets"]:
        assert secret not in log, "a password or the token of a link is in the gateway's log"
