"""The year's shop: two courses, a channel, two accounts at each card provider, and a clock that waits for no retry."""
import contextlib
import html
import re
import signal
import time
import urllib.parse
import urllib.request

from support import channels
from support.renewal_year.model import WHOLE_COURSE
from support.renewals import AUTHOR, DAEMONS, HOUR, RenewalShop
from support.second_course import SECOND_COURSE, add_second_course
from support.world import COURSE, Failed, call, eventually, wait
from visitor import Refused

SECOND = HOUR / 3600

# What is under way, and when it is tried again. This only tells the test how long to wait, and judges nothing.
WORK = """
    select 'payment', next_check_at from billing.payments where state <> 'succeeded' and next_check_at is not null
        and (state <> 'open' or charged_method_token is not null or next_check_at <= now())
    union all select 'reversal', next_reversal_check_at from billing.payments where next_reversal_check_at is not null
    union all select 'refund', next_check_at from billing.refunds where next_check_at is not null
    union all select 'saved method', detach_at from billing.saved_methods where detach_at is not null
    union all select 'subscription', due_at from billing.subscriptions where due_at <= now() + interval '1 minute'
    union all select 'event', null from billing.outbox
    union all select 'event', null from telegram.outbox
    union all select 'update', null from telegram.updates where handled_at is null
    union all select 'message', null from telegram.messages where done_at is null
    union all select 'Stars', null from telegram.star_payments where charge_id not in (
        select provider_object_id from billing.payments where provider_object_id is not null)
    union all select 'list of Stars', null from telegram.v_bots where star_transactions_read_at < %s
    union all select 'notification', due_at from telegram.notification_recipients where user_id in (
        select user_id from telegram.notification_requests
        where notification_id is null and skip_reason is null and deduplication_key like 'subscription/%%')"""


class YearShop(RenewalShop):
    def __init__(self, world, clock):
        self._browsers = {}
        world.extra_env["telegram-bot"] |= {"TELEGRAM_CHAT_MESSAGES_PER_SECOND": "0"}
        super().__init__(world, clock)
        self._stars_charged_at = self.now()
        channels.set_limits(self, per_second=0)
        second = [lesson for lesson, steps in world.lessons() if steps > 0][1]
        world.attach_videos([second])
        self.lessons = {
            "first lesson": (COURSE, self.lesson),
            "second lesson": (COURSE, second),
            "other course": (SECOND_COURSE, add_second_course(world, 1)[0]),
        }
        ((author,),) = world.sql("select id from accounts.users where email = %s", AUTHOR)
        world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": SECOND_COURSE})
        self._browsers.clear()
        self.visit(AUTHOR).send("/admin/sales", "/admin/sales/shop", **{f"course-{SECOND_COURSE}": "on"})
        self.chat, self.channel = channels.connect_channel(self)
        self.daemons = [daemon for daemon in DAEMONS if daemon != "stepik-sync"]
        world.stop("stepik-sync")  # it would read both courses after each step of the clock
        self._products = {}

    # ---- time ------------------------------------------------------------------------------------
    def wake(self, *daemons):
        for daemon in daemons:
            self.world.processes[daemon].send_signal(signal.SIGUSR1)

    def skip(self, duration):
        self.jump_to(self.now() + duration)
        self.wake("billing")

    def renew_at_telegram(self):
        self._stars_charged_at = self.now()
        super().renew_at_telegram()

    def hurry(self, expectation, probe, pace=10 * SECOND):
        """Like eventually(), while the clock runs fast enough to end leases and the pauses before retries."""
        for _ in range(120):
            with contextlib.suppress(Failed):
                return eventually(1 / 3, expectation, probe)
            self.skip(pace)
        return eventually(1, expectation, probe)

    def settle(self, limit=120):
        deadline, changed_at, last = time.monotonic() + limit, None, None
        while (work := self.world.sql(WORK, self._stars_charged_at)) or last != []:
            assert time.monotonic() < deadline, f"still under way: {work}\n{self.world.log_tail('billing')}"
            if work != last:
                last, changed_at = work, time.monotonic()
            elif time.monotonic() > changed_at + 0.4:
                self.skip(max(5 * SECOND, min(at or self.now() for _, at in work) - self.now()))
                if ("list of Stars", None) in work:
                    self.wake("telegram-bot")
                last = None
            wait(0.08)

    # ---- the seller ------------------------------------------------------------------------------
    def set_channel_paused(self, is_paused):
        """Waits for the bot, because settle() cannot see an update that is still at Telegram."""
        channels.set_rights(self, self.chat, ("post_messages",) if is_paused else channels.ALL_RIGHTS)
        known = "select from telegram.channels where channel_id = %s and can_invite <> %s"
        self.hurry("the bot knows its rights", lambda: self.world.sql(known, self.channel, is_paused))

    def contents(self, goods):
        out = [{"course_id": COURSE, "item_id": self.channel}] if "channel" in goods else []
        if goods >= WHOLE_COURSE:
            return [*out, {"course_id": COURSE}]
        return out + [
            {"course_id": c, "lesson_id": lesson} for part, (c, lesson) in self.lessons.items() if part in goods
        ]

    def sell(self, title, goods, **fields):
        fields["contents"] = self.contents(goods)
        product = self.add_product(title, **fields)
        self._products[product] = fields
        return product

    def edit_product(self, subscription, **changed):
        self._products[subscription.product] |= changed
        self.add_product(subscription.title, subscription.product, **self._products[subscription.product])

    def submit(self, path, **fields):
        """Posts one of the seller's forms."""
        author = self.visit(AUTHOR)
        return author.get(path, {"csrf": re.search(r'"csrf" value="([^"]+)', author.get("/profile"))[1], **fields})

    def save_new_key(self, provider, account, **confirmation):
        """The provider issues a new key for account 0 or 1, and revokes its old one. Returns whether it was saved."""
        path, key = f"/admin/sales/payment-methods/{provider}", f"live_{int(self.now().timestamp())}"
        self._browsers.clear()  # the form needs a recent sign-in
        url = re.search(r'id="notifications"[^>]* value="([^"]+)"', self.visit(AUTHOR).get(path))[1]
        if provider == "stripe":
            fields = {"secret": f"sk_{key}", "webhook_secret": "whsec_sandbox"}
            at_provider = {
                "secret_key": ("sk_live_sandbox", "sk_live_second")[account],
                "rotated_key": fields["secret"],
            }
        else:
            fields = {"secret": key, "shop_id": str(100500 + account)}
            at_provider = {"secret_key": key, "shop": fields["shop_id"]}
        self.world.control("PUT", f"/payments/{provider}", {**at_provider, "webhook_url": url})
        for _ in range(30):
            try:
                return bool(self.visit(AUTHOR).send(path, path, **fields, **confirmation))
            except Refused as refusal:
                if "not responding" not in str(refusal):
                    assert "cannot charge your subscribers" in str(refusal)
                    return False
        raise Failed(f"{provider} never responds")

    def restore(self, is_database_readable):
        super().restore(is_database_readable)
        self._browsers.clear()

    # ---- buyers ----------------------------------------------------------------------------------
    def visit(self, email):
        key = email, self.now().date()
        if key not in self._browsers:
            self._browsers[key] = super().visit(email)
        return self._browsers[key]

    def pay(self, buyer, order):
        ready = "select from billing.payments where order_id = %s and state = 'open' and pay_url <> ''"
        self.hurry("the payment page is ready", lambda: self.world.sql(ready, order))
        self.skip(SECOND)  # billing asks about a payment once a second at most
        charges = "select count(*) from telegram.star_payments"
        before = self.world.sql(charges)
        super().pay(buyer, order)
        if buyer.provider == "stars":  # Telegram gives the bot ten seconds, so the clock must not jump
            eventually(60, "the bot has the payment", lambda: self.world.sql(charges) > before)

    def wait_until_paid(self, order):
        paid = "select from billing.orders where order_id = %s and state = 'paid'"
        self.hurry(f"order {order} is paid", lambda: self.world.sql(paid, order), pace=60 * SECOND)

    def can_enter_channel(self, subscription):
        for link in channels.links_of(self, self.chat):
            if not link["is_revoked"] and subscription.phone.id not in channels.pending_join_requests(self, self.chat):
                channels.request_to_join(self, subscription.phone, link["invite_link"])
        return subscription.phone.id in channels.members_of(self, self.chat)

    def can_watch(self, subscription, part):
        """Asks Boomstream about the player that the buyer has open. If that fails, the buyer presses Watch."""
        if self._plays(subscription.person.players.get(part)):
            return True
        browser, path = self.visit(subscription.email), f"/lessons/{self.lessons[part][1]}"
        with contextlib.suppress(Refused):
            if frame := re.search(r'<iframe[^>]* src="([^"]+)', browser.send(path, f"{path}/watch")):
                opener = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(browser.cookies))
                with opener.open(urllib.parse.urljoin(browser.site, html.unescape(frame[1])), timeout=30) as player:
                    subscription.person.players[part] = urllib.parse.urlsplit(player.url)
                if self._plays(subscription.person.players[part]):
                    browser.get(f"{html.unescape(frame[1])}/watched", {"played": 1, "position": 1, "length": 150})
        return self._plays(subscription.person.players.get(part))

    def _plays(self, player):
        return bool(
            player and call(self.world.sandbox_url, "GET", f"{player.path}/config?{player.query}")[1]["mediaData"]
        )
