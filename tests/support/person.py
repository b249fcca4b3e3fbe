"""A student with a browser, a chat with the bot and the Mini App, who presses the obvious button of each screen. The
three share no cookies. A screen without such a button is a dead end, and fails with the path that led there."""
import dataclasses
import hashlib
import hmac
import html.parser
import json
import re
import time
import urllib.request
from urllib.parse import parse_qs, quote, urlencode, urljoin, urlsplit

from support.phone import OFFSET, Phone
from support.world import BOT_TOKEN, Failed, eventually, wait
from visitor import Visitor

PASSWORD = "seven herons cross the river"
MAX_TAPS = 30
# The buttons that a person looks for, best first. Those of the sign-in method come between the two lists.
CONFIRMATIONS = ("Yes, this is me", "Merge accounts", "Return to Telegram", "Continue on Stepik", "Accept ", "▶️ Watch")
METHOD_BUTTONS = {
    "stepik": ("Sign in with Stepik",),
    "email": ("Send code", "Sign in on the site", "I already have an account"),
    "telegram": ("Sign in with Telegram", "Link Telegram"),
    "password": ("Sign in with password", "Sign in on the site", "I already have an account"),
    "access_code": ("Sign in on the site", "I already have an account"),
    "email_in_chat": ("Get a code by email", "I already have an account"),
    "phone": ("Share my phone number", "I already have an account"),
}
NEXT_STEPS = ("Connect Stepik", "Sign in and accept", "Sign in to accept", "Buy for", "Watch", "All my videos")


@dataclasses.dataclass
class Control:
    label: str
    target: str
    fields: dict = None  # of a form
    view: str = None  # the page that the Mini App shows before it sends the form
    kind: str = "url"  # or Telegram's callback_data and web_app


class Page(html.parser.HTMLParser):
    """The text, links and submit buttons of a page, without its header and footer."""

    def __init__(self, source):
        super().__init__()
        self.text, self.controls = "", []
        self._form = self._control = None
        source = re.sub(r"(?s)<template.*?</template>", "", source)
        self.feed(re.sub(r"(?s)^.*?<main|</main>.*", "<main", source))

    def handle_starttag(self, tag, attributes):
        attribute = dict(attributes)
        if tag == "form":
            self._form = (attribute.get("action"), {}, attribute.get("data-view"))
        elif (
            tag == "input"
            and self._form
            and "name" in attribute
            and (attribute.get("type") != "checkbox" or "checked" in attribute)
        ):
            self._form[1][attribute["name"]] = attribute.get("value") or ""
        elif tag == "a" or (tag == "button" and self._form):
            self._control = Control("", attribute.get("href", "")) if tag == "a" else Control("", *self._form)
            self.controls.append(self._control)
            if "name" in attribute:
                self._form[1].setdefault(attribute["name"], attribute.get("value"))

    def handle_endtag(self, tag):
        if tag in ("a", "button"):
            self._control = None
        elif tag == "form":
            self._form = None

    def handle_data(self, data):
        self.text += re.sub(r"\s+", " ", data)
        if self._control:
            self._control.label += data.strip()


class Person:
    """`codes` has the last verification code or password link that was mailed to each address."""

    def __init__(self, world, codes, student):
        self.world, self.codes = world, codes
        self.stepik_id, self.email = student["user"], student["email"]
        self.stepik_email, self.other_email = self.email, f"other.{self.email}"
        self.phone, self.phone_number = Phone(world, self.stepik_id + OFFSET), f"79{self.stepik_id}"
        profile = {"student": self.stepik_id, "language_code": "en", "phone": self.phone_number}
        world.control("POST", "/telegram/users", profile)
        self.method, self.url, self.trail = "stepik", "", []
        self.new_browser()

    def new_browser(self):
        self.visitor = Visitor(self.world.gateway_url)

    def _request(self, url, fields=None, has_cookies=True, **headers):
        # Limits are per network, so each person has their own.
        headers |= {
            "Accept-Language": "en",
            "X-Forwarded-For": f"11.{self.stepik_id // 256 % 256}.{self.stepik_id % 256}.1",
        }
        cookies = [urllib.request.HTTPCookieProcessor(self.visitor.cookies)] if has_cookies else []
        body = None if fields is None else urlencode(fields).encode()
        request = urllib.request.Request(urljoin(self.world.gateway_url, url), body, headers)
        opener = urllib.request.OpenerDirector()  # follows no redirects, and raises on no status
        for handler in (urllib.request.HTTPHandler(), *cookies):
            opener.add_handler(handler)
        with opener.open(request, timeout=30) as response:
            self.status = response.status
            return response.headers.get("Location"), response.read().decode()

    def _show(self, place, url, text, controls):
        self.place, self.url, self.path, self.text, self.controls = place, url, urlsplit(url).path, text, controls

    def open(self, url, fields=None, stop_at=None):
        """Opens a URL in the browser. A redirect to `stop_at` is returned instead of followed."""
        url = urljoin(self.world.gateway_url, url)
        if "/sandbox_bot?start=" in url:
            return self.say("/start " + url.split("start=")[1])
        location, source = self._request(url, fields)
        if location:
            return location if stop_at and stop_at in location else self.open(urljoin(url, location), stop_at=stop_at)
        page = Page(source)
        self._show("browser", url, page.text, page.controls)

    def open_app(self, path="/dashboard"):
        launch = self.world.control("POST", "/telegram/init-data", {"user": self.phone.id})["init_data"]
        _, session = self._request("/app/session", {"init_data": launch}, has_cookies=False)
        assert self.status == 200, session
        self.app = json.loads(session)
        self._show_view(path)

    def _request_in_app(self, path, fields=None):
        return self._request(f"/app{path}", fields, has_cookies=False, Authorization=f"Bearer {self.app['token']}")

    def _show_view(self, path):
        _, source = self._request_in_app(f"/parts{path}")
        page = Page(source)
        hint = [Control("I already have an account", self.app["been_here"])] if self.app["been_here"] else []
        self._show("app", path, page.text, page.controls + hint)

    def _chat(self, action, **details):
        before = self.phone.messages()
        self.world.control("POST", f"/telegram/{action}", {"user": self.phone.id, **details})

        def replies():  # notifications arrive at any time
            return [m for m in self.phone.messages() if m not in before and not m["text"].startswith(("🔔", "🎉", "🎬"))]

        self.message = eventually(30, f"the bot answers after {self.trail}", replies)[-1]
        buttons = [Control(label, value, kind=kind) for label, kind, value in Phone.buttons(self.message)]
        self._show("chat", "", self.message["text"], buttons)

    def say(self, text):
        self._chat("send", text=text)

    def find(self, *labels):
        return next((control for label in labels for control in self.controls if label in control.label), None)

    def form(self, action):
        return next(
            (
                control
                for control in self.controls
                if control.fields is not None and re.fullmatch(action, control.target or "")
            ),
            None,
        )

    def press(self, control, **typed):
        self.trail.append(f"{self.place} {self.path}: {control.label}")
        target = urlsplit(control.target)
        if control.kind == "callback_data":
            self._chat("press", message=self.message["message_id"], data=control.target)
        elif control.kind == "web_app":
            path = re.sub(r"/watch/(\d+)/\w+", r"/lessons/\1", target.path.removeprefix("/app"))
            self.open_app(path or "/dashboard")
        elif self.place == "app" and target.path == "/connect/stepik":  # as app.js does
            lesson = re.match(r"/lessons/(\d+)", self.path)
            self.open(self.app["connect_stepik"] + (quote(f"&lesson={lesson[1]}") if lesson else ""))
        elif self.place == "app" and control.view:
            self._show_view(control.view)
        elif self.place == "app" and control.fields is not None:
            self._show_view(self._request_in_app(control.target, control.fields)[0] or self.url)
        elif self.place == "app" and target.path.startswith("/lessons/"):
            self._show_view(control.target)
        elif control.fields is None:
            self.open(control.target)
        else:
            known = {"email": self.email} if "email" in control.fields else {}
            self.open(control.target, control.fields | known | typed)

    def consent_on_stepik(self, stop_at=None):
        self.trail.append("consent on Stepik")
        fields = self.form("/oauth2/authorize/").fields | {"user": self.stepik_id, "allow": "yes"}
        return self.open(f"{self.world.sandbox_url}/oauth2/authorize/", fields, stop_at)

    def _consent_on_telegram(self):
        """Does the work of Telegram's widget, which is a script."""
        self.trail.append("consent on Telegram")
        widget = parse_qs(urlsplit(self.url).query).get("return_to", [self.url])[0]
        fields = {"auth_date": int(time.time()), "first_name": f"Anna {len(self.trail)}", "id": self.phone.id}
        signed = "\n".join(f"{name}={value}" for name, value in fields.items()).encode()
        fields["hash"] = hmac.new(hashlib.sha256(BOT_TOKEN.encode()).digest(), signed, "sha256").hexdigest()
        self.open(f"/login/telegram/callback?{urlsplit(widget).query}&{urlencode(fields)}")

    def _mailed_code(self):
        return eventually(30, f"a code for {self.email} after {self.trail}", lambda: self.codes.pop(self.email, None))

    def step(self):
        """Does what the screen asks for. Returns False if it asks for nothing."""
        if self.path == "/oauth2/authorize/":
            self.consent_on_stepik()
        elif self.path in ("/auth", "/login/telegram/widget"):
            self._consent_on_telegram()
        elif form := self.form("/login/email/code"):
            self.press(form, code=self._mailed_code())
        elif form := self.form("/login/password"):
            self.press(form, password=PASSWORD)
        elif self.method == "access_code" and (form := self.form("/login")):
            self.press(form, code=self.stepik_id)
        elif "Enter your email address" in self.text:
            self.say(self.email)
            self.say(self._mailed_code())
        elif "Tap the button below the message field" in self.text:
            self._chat("contact")
        elif "Sign in another way" in self.text:
            self.press(self.find("Sign in"))
            self.press(self.find("Sign in with Stepik"))
        elif "once with Telegram" in self.text:
            self.press(self.find("Sign in with Telegram"))
        elif self.path == "/profile/sign-in-methods":
            self.press(self.find("Sign in with Stepik"))
        elif "You seem to have another account" in self.text:
            self.press(self.find("Sign in to my other account"))
            self.press(self.find("Send code"), email=self.stepik_email)
            self.email = self.stepik_email
        elif "with your usual method" in self.text:
            self.press(self.find("Send code"))
        elif control := self.find(*CONFIRMATIONS, *METHOD_BUTTONS[self.method], *self._next_steps()):
            self.press(control)
        elif "I will notify you when a video unlocks" in self.text:  # The link may precede the first grant.
            eventually(30, f"the bot has a video after {self.trail}", lambda: self.say("/start") or self.find("Watch"))
        else:
            return False
        return True

    def _next_steps(self):
        return ("Sign in with Stepik", *NEXT_STEPS) if self.place == "chat" else NEXT_STEPS

    def go_until(self, has_arrived):
        began, last_tap = time.monotonic(), len(self.trail) + MAX_TAPS
        max_seconds = 30
        while not has_arrived(self):
            if len(self.trail) < last_tap and self.step():
                continue
            if "Checking your progress on Stepik" in self.text:
                max_seconds = 120  # Emails are matched one at a time, newest first, and twenty people come at once.
            is_late = time.monotonic() - began > max_seconds
            if self.place == "chat" or self.status != 200 or len(self.trail) >= last_tap or is_late:
                labels = [c.label for c in self.controls][:12]
                raise Failed(f"a dead end at {self.place} {self.url}: {self.text[:400]} {labels}, after {self.trail}")
            wait(0.2)  # pages update themselves while a check or a grant is pending
            self.reload()

    def reload(self):
        (self._show_view if self.place == "app" else self.open)(self.url)

    def go_to_button(self, label):
        self.go_until(lambda _: self.find(label))
        return self.find(label)

    def confirm_everything(self):
        for _ in range(MAX_TAPS):
            if self.path == "/dashboard" or self.place == "app" or not self.step() or self.find("Try another method"):
                return
        raise Failed(f"the questions do not end: {self.trail}")

    def sign_in(self, method, email=None):
        """Signs in on the site in a new browser."""
        self.method, self.email = method, email or self.email
        self.new_browser()
        self.open("/login?next=/profile")
        self.go_until(lambda _: self.path == "/profile")

    def set_password(self):
        self.visitor.send("/profile/password", "/profile/password/email")
        self.open(self._mailed_code())
        self.press(self.find("Set password"), password=PASSWORD, again=PASSWORD)

    def sees_video(self, lesson=r"\d+"):
        return self.path.startswith("/lessons/") and self.form(f"/lessons/{lesson}/watch")
