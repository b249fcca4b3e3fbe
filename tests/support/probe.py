"""Runs `coursegate-ctl probe` against the sandbox, with a simulated person and an intercepting proxy."""
import contextlib
import http.client
import http.server
import json
import re
import subprocess
import threading
import urllib.parse

from support.world import COURSE, call

NO_STEPIK = {"STEPIK_CLIENT_SECRET": "wrong"}  # saves time where only Boomstream matters


def send(url, method="GET", body=None, headers=None):
    """Returns the response and its body, and follows no redirect."""
    target_url = urllib.parse.urlsplit(url)
    with contextlib.closing(http.client.HTTPConnection(target_url.netloc, timeout=60)) as connection:
        connection.request(method, url.split(target_url.netloc, 1)[1], body, headers or {})
        response = connection.getresponse()
        return response, response.read()


@contextlib.contextmanager
def intercepting_proxy(upstream, change):
    """Yields the URL of a proxy. change(path, body) runs after the call took effect, and returns the body to send."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            response, body = send(upstream + self.path, self.command, sent or None, dict(self.headers))
            body = change(self.path, body)
            with contextlib.suppress(ConnectionError):  # the caller may have been killed
                self.send_response_only(response.status)
                self.send_header("Content-Length", len(body))
                self.end_headers()
                self.wfile.write(body)

        do_POST = do_GET

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


class Probe:
    """Resets the sandbox to a course of three lessons, whose gradebook has two pages."""

    def __init__(self, world, folder):
        self.world, self.report = world, folder / "report.json"
        world.control("POST", "/reset", {})
        world.control("PUT", "/settings", {"page_size": 2})
        lessons = world.control("GET", "/subscriptions")["lessons"][1:]  # the first one has no task
        for lesson in lessons[2:]:
            world.control("POST", "/course/remove-lesson", {"lesson": lesson["lesson"]})
        self.lessons = lessons[:2]
        students = [{"date_joined": f"2025-01-0{day}T00:00:00Z", "passed_lessons": 1} for day in (1, 2, 3)]
        first, *_, self.student = world.control("POST", "/students", {"list": students})["students"]
        reviewed = world.control("POST", "/course/insert-step", {"lesson": lessons[1]["lesson"]})["step"]
        world.control("POST", "/course/configure-step", {"step": reviewed, "review": True})
        world.control("POST", "/send-for-review", {"user": first["user"], "step": reviewed})
        self.ppv("create", name="CG-test-of-the-author", subscription_type="password", period=30)
        self.ppv("addbuyer", code="SBXVIDEO", media=lessons[0]["media"], email=self.student["email"], hash="111222333")
        self.before = self.project()

    def ppv(self, method, **body):
        return call(self.world.sandbox_url, "POST", f"/api/ppv/{method}", body, "sandbox-key")[1]

    def project(self):
        buyers = self.world.control("GET", "/ledger")["buyers"]
        return self.ppv("list", ver="1.2").get("Items", []), [(b["email"], b["deleted"]) for b in buyers]

    def start(self, *flags, stdin=subprocess.PIPE, **env):
        """The environment names no database and no broker."""
        settings = {name: value for name, value in self.world.environment().items() if name.endswith("SAN_OPTIONS")}
        settings.update(dict.fromkeys(("STEPIK_URL", "BOOMSTREAM_URL", "BOOMSTREAM_PLAY_URL"), self.world.sandbox_url))
        for application in "STEPIK", "STEPIK_LOGIN":
            settings[f"{application}_CLIENT_ID"] = "sandbox-client"
            settings[f"{application}_CLIENT_SECRET"] = "sandbox-secret"
        settings.update(BOOMSTREAM_API_KEY="sandbox-key", BOOMSTREAM_SUBSCRIPTION="SBXVIDEO")
        settings.update(STEPIK_REQUESTS_PER_SECOND="1000", APP_URL="https://school.example")
        command = [self.world.program("coursegate-ctl"), "probe", "--course", str(COURSE), "--report", self.report]
        command += ["--learner", self.student["email"], *flags]
        for lesson in self.lessons:
            command += ["--video", lesson["media"]]
        self.process = subprocess.Popen(command, env=settings | env, stdin=stdin, stdout=subprocess.PIPE, text=True)

    def run(self, *flags, reply=None, **env):
        """Returns {assumption: verdict}, and sets `output` and `exit_code`."""
        self.start(*flags, **env)
        self.output = ""
        with self.process:
            while character := self.process.stdout.read(1):
                self.output += character
                if self.output.endswith(("(yes/no): ", "(leave empty to skip): ")):
                    print((reply or self.act)(self.output), file=self.process.stdin, flush=True)
                    self.output = ""
        self.exit_code = self.process.returncode
        assert self.exit_code in (0, 3), self.output
        return {a["id"]: a["verdict"] for a in json.loads(self.report.read_text())["assumptions"]}

    def act(self, question):
        """Does what the probe asks of the person, and returns the reply."""
        sandbox = self.world.sandbox_url
        if link := re.search(r"/oauth2/authorize/\?(\S+)", question):
            form = f"{link[1]}&allow={self.student['user']}"
            return send(sandbox + "/oauth2/authorize/", "POST", form)[0].headers["Location"]
        if "solve a new task" in question:
            self.world.pass_lesson(self.student["user"], self.lessons[1]["lesson"])
        if "Does the video play?" not in question:
            return "yes"
        link = re.search(r"http://[^/]+(\S+)", question)
        path = link[1] if link else f"/{self.lessons[0]['media']}?id_recovery=111222333"
        page = send(sandbox + path, headers={"X-Device": "phone" if "Mini App" in question else "laptop"})[1]
        return "yes" if b'data-state="plays"' in page else "no"
