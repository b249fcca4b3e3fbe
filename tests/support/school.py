"""A running school with the sample course, for the tests of rewards and box-office."""
from support.node import SCREENSHOTS, run_node
from support.world import BOT_TOKEN, COURSE, eventually, free_port

AUTHOR = "author@example.org"


class School:
    SCREENSHOTS = SCREENSHOTS

    def __init__(self, world, daemons=("rewards", "billing", "telegram-bot"), **settings):
        """Starts the core and `daemons`. `settings` are those of single daemons: rewards={"NAME": "value"}."""
        self.world = world
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        site = {"APP_URL": world.gateway_url}
        mini_app = {"TELEGRAM_BOT_TOKEN": BOT_TOKEN}
        if "telegram-bot" in daemons:
            world.register_bot()
        world.start_all(
            stepik_sync=settings.get("stepik_sync", {}),
            web_gateway={**site, **mini_app, **settings.get("web_gateway", {})},
        )
        for daemon in daemons:
            world.start(daemon, ready=False, **{**site, **settings.get(daemon.replace("-", "_"), {})})
        for daemon in daemons:
            world.wait_ready(daemon)
        self.lessons = [lesson for lesson, steps in world.connect_course() if steps > 0]  # those that can be passed
        eventually(
            60,
            "the first sweep is done, so that later passes count as new",
            lambda: world.sql("select 1 from learning.courses where first_sweep_done_at is not null"),
        )

    @classmethod
    def from_world(cls, world):
        """A school whose daemons and course the caller has set up."""
        school = cls.__new__(cls)
        school.world = world
        return school

    def enrol(self, first_name="Anna", last_name="Petrova", locale="en"):
        """New student with an account: {"user": Stepik ID, "email": …, "id": the account's}."""
        student = self.world.control("POST", "/students", {"course": COURSE, "count": 1})["students"][0]
        account = {
            "email": student["email"],
            "stepik_user_id": student["user"],
            "first_name": first_name,
            "last_name": last_name,
            "locale": locale,
        }
        return {**student, "id": self.world.gateway("POST", "/v1/users", {k: v for k, v in account.items() if v})["id"]}

    def add_author(self, email, **names):
        """A new author of the sample course, who reads Russian. `names` are first_name and last_name. Returns the account."""
        author = self.world.gateway("POST", "/v1/users", {"email": email, "locale": "ru", **names})
        self.world.gateway("PUT", f"/v1/users/{author['id']}/roles", {"role": "author", "course_id": COURSE})
        return author

    def finish(self, student, except_last=0):
        """The student passes all lessons on Stepik, but for `except_last` at the end. Waits for stepik-sync."""
        lessons = self.lessons[: len(self.lessons) - except_last]
        for lesson in lessons:
            self.world.pass_lesson(student["user"], lesson)
        self.world.gateway("POST", "/v1/syncs", {"course": COURSE, "user": student["email"]})
        eventually(
            60,
            "the passes are seen",
            lambda: self.world.sql(
                "select count(*) from learning.lesson_progress where stepik_user_id = %s and passed", student["user"]
            )[0][0]
            >= len(lessons),
        )

    def sign_in_link(self, email=AUTHOR):
        """A path that signs the person in once."""
        return self.world.gateway("POST", "/v1/sign-in-links", {"user": email})["path"]

    def browse(self, script, **params):
        """Runs tests/e2e/SCRIPT with the site's address, the folder for screenshots, and `params` as JSON. Returns
        what it printed."""
        return run_node(script, self.world.gateway_url, self.SCREENSHOTS, params)
