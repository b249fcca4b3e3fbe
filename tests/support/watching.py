"""A school with one student, for the tests and the benchmark of watching a video."""
from support.phone import OFFSET, link_account
from support.world import BOT_TOKEN, COURSE, eventually, free_port


class WatchingSchool:
    def __init__(self, world):
        self.world = world
        world.gateway_url = f"http://127.0.0.1:{free_port()}"
        world.sandbox_url = f"http://127.0.0.1:{free_port()}"
        mini_app = {"TELEGRAM_BOT_TOKEN": BOT_TOKEN, "TELEGRAM_WEB_URL": world.sandbox_url}
        world.start_all(web_gateway={"APP_URL": world.gateway_url, **mini_app})
        (self.student,) = world.control("POST", "/students", {"course": COURSE, "count": 1})["students"]
        lessons = [lesson for lesson, tasks in world.connect_course() if tasks > 0][:2]
        world.attach_videos(lessons)
        self.lesson, self.email = lessons[0], self.student["email"]
        account = {"email": self.email, "stepik_user_id": self.student["user"], "locale": "en"}
        link_account(world, self.student["user"], world.gateway("POST", "/v1/users", account)["id"])
        eventually(
            60,
            "the student is enrolled",
            lambda: world.sql("select 1 from learning.v_enrollments where stepik_user_id = %s", self.student["user"]),
        )

    def pass_lesson(self):
        self.world.pass_lesson(self.student["user"], self.lesson)
        eventually(60, "the video is unlocked", self.world.grants)

    def facts(self, **more):
        """What the browser's scripts need to know."""
        return {
            "site": self.world.gateway_url,
            "sandbox": self.world.sandbox_url,
            "course": COURSE,
            "lesson": self.lesson,
            "email": self.email,
            "user": self.student["user"],
            "telegramId": self.student["user"] + OFFSET,
            **more,
        }
