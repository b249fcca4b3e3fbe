"""Every crash point of signing in by email: a new user requests a verification code, gets the email and enters it;
web-gateway dies before and after each socket call. The user only sends the same form again, and must end signed
in, with one account. CRASH_STRIDE=10 takes every tenth."""
import concurrent.futures
import contextlib
import email
import email.policy
import http.client
import re

import pytest
from aiosmtpd.controller import Controller

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.world import Failed, eventually, free_port, wait
from visitor import Visitor

pytestmark = [pytest.mark.long("crash sign-ins"), pytest.mark.timeout(35 * 60)]


def retry_until_response(request):
    """Reloads while the gateway is down. A rejection ends the test."""
    for _ in range(3000):
        try:
            return request()
        except (OSError, http.client.HTTPException):
            wait(0.1)
    raise Failed("the gateway did not come back")


def hidden_fields(page):
    return dict(re.findall(r'type="hidden" name="(csrf|id)" value="([^"]+)"', page))


class SignInCrashRun(CrashRun):
    def run(self, shares):
        self.codes, self.sign_ins, self.browsers = {}, [], concurrent.futures.ThreadPoolExecutor()
        mail = Controller(self, hostname="127.0.0.1", port=free_port(), ready_timeout=30)
        mail.start()
        with contextlib.ExitStack() as cleanup, self.world as world:
            cleanup.callback(mail.stop)
            world.gateway_url = f"http://127.0.0.1:{free_port()}"
            world.extra_env["web-gateway"] = {
                "APP_URL": world.gateway_url,
                "MAIL_FROM": "site@example.org",
                "UNVERIFIED_EMAILS_PER_DAY": "100000",  # each crash point requests an email
                "SMTP_URL": f"smtp://127.0.0.1:{mail.port}/site.example.org",
            }
            world.start_all()
            tried = [self.points(*share) for share in shares]
            eventually(300, "the last stranger is signed in", self.settled)
            accounts = world.sql(
                "select count(*), count(distinct email), count(email_verified_at), (select count(*)"
                " from accounts.sessions)"
                " from accounts.users where email like 'stranger%%'"
            )
            assert accounts == [
                (self.operation_count,) * 4
            ], f"{self.operation_count} strangers have accounts, addresses, verifications and sessions: {accounts}"
        return tried

    async def handle_DATA(self, _server, _session, envelope):
        subject = email.message_from_bytes(envelope.content, policy=email.policy.default)["Subject"]
        if digits := re.search(r"\d{8}", subject):
            self.codes[envelope.rcpt_tos[0]] = digits[0]
        return "250 OK"

    def start(self, daemon, at):
        # Expires the claim on an email that was being sent, and resets the rate limit of this machine's IP address.
        self.world.sql(
            "update accounts.mail_queue set due_at = now() where state in ('waiting', 'sending');"
            " delete from accounts.sign_in_failures"
        )
        return super().start(daemon, at)

    def start_operation(self):
        self.sign_ins.append(self.browsers.submit(self.sign_in, f"stranger{self.operation_count}@example.org"))

    def sign_in(self, address):
        browser = Visitor(self.world.gateway_url)
        form = hidden_fields(retry_until_response(lambda: browser.get("/login")))
        form = hidden_fields(retry_until_response(lambda: browser.get("/login/email", {**form, "email": address})))
        digits = eventually(300, f"an email to {address}", lambda: self.codes.get(address))
        retry_until_response(lambda: browser.get("/login/email/code", {**form, "code": digits}))
        assert address in retry_until_response(lambda: browser.get("/profile")), f"{address} is locked out"

    def settled(self):
        """Raises the error of a sign-in that has failed."""
        return all(attempt.done() and attempt.result() is None for attempt in self.sign_ins)


@pytest.mark.parametrize("when", ["before", "after"])
def test_sign_in_creates_one_account_and_one_session(when):
    assert run_crash_points(when, ("web-gateway", 1, STRIDE), run=SignInCrashRun) > 0
