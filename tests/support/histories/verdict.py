"""Compares the model with our pages, our API and the sandbox's player. It never reads our tables."""
import collections
import html
import re

from support.world import call
from visitor import Refused

# For each injected cause: the stages that tell a student of it, and the problems that tell the author.
REPORTS = {
    "video_missing": ({"video_unavailable"}, {"video_missing"}),
    "video_not_in_subscription": ({"video_unavailable"}, {"video_not_in_subscription"}),
    "video_processing": ({"video_unavailable"}, {"video_processing"}),
    "boomstream": (
        {"pending", "requested", "retrying", "needs_author", "unconfirmed"},
        {"boomstream", "grants_failing", "calls_late"},
    ),
    "stepik": ({"stepik_unreadable"}, {"stepik", "stepik_unavailable", "sweeps_late"}),
    "no_token": ({"not_connected"}, {"students_not_connected"}),
}


class Verdict:
    """Of one step. mismatches() may be called until it finds none; `playing` then has the videos that have played."""

    def __init__(self, school):
        self.school, self.playing, self._stalled_frames = school, {}, {}

    def mismatches(self):
        school, self.playing = self.school, {}
        problems = {(p["course_id"], p["kind"]) for p in school.world.gateway("GET", "/v1/problems")["problems"]}
        # These come first, because they have to be found without the help of a player that fails.
        if found := list(self._unreported_lessons(problems)):
            return found
        for student in school.accounts():
            courses = school.world.gateway("GET", f"/v1/users/{student.user_id}/lessons")["courses"]
            stages = {lesson["lesson_id"]: lesson["stage"] for course in courses for lesson in course["lessons"]}
            for lesson in school.lessons:
                if wrong := self._judge(student, lesson, stages.get(lesson.id), problems):
                    found.append(f"{student.name} {lesson.name}: {wrong}")
        return found or list(self._surplus_codes())

    def _unreported_lessons(self, problems):
        archived = {course.id for course in self.school.courses if course.is_archived}
        yield from (f"an archived course has the problem {kind}" for course, kind in problems if course in archived)
        for lesson in self.school.lessons:
            if lesson.is_deleted or lesson.course.is_archived or lesson.course.has_expired:
                continue
            is_awaited = lesson.is_new or any(self.school.access[s, lesson].watched for s in self.school.students)
            expected = {lesson.video.cause() if lesson.video else "lesson_without_video" if is_awaited else None}
            if lesson.video and not lesson.tasks and lesson.rule == "on_pass":
                expected.add("lesson_disabled")
            for kind in expected - {None, "video_processing"}:
                if (lesson.course.id, kind) not in problems:
                    yield f"{lesson.name}: the author does not see {kind}, but {problems}"

    def _judge(self, student, lesson, stage, problems):
        school = self.school
        if stage == "open":
            stage = self._watch(student, lesson)
        video = self.playing.get((student, lesson))
        if not school.has_earned(student, lesson):
            may_play = school.access[student, lesson].may_stay_unlocked and not school.is_barred(student, lesson)
            return video and not may_play and "plays without being earned"
        if video:
            may_be_former = lesson.video.cause() or school.is_down("boomstream", lesson.course)
            return video is not lesson.video and not may_be_former and "the replaced video still plays"
        causes = school.causes(student, lesson)
        kinds = {kind for course_id, kind in problems if course_id == lesson.course.id}
        if any(stage in REPORTS[cause][0] and kinds & REPORTS[cause][1] for cause in causes):
            return None
        return f"does not play; causes: {sorted(causes)}, the student sees {stage}, the author {sorted(kinds)}"

    def _watch(self, student, lesson):
        """Presses Watch and reports a stalled player, as a browser does. Returns what the student then reads."""
        browser, path = self.school.visitor(student.login), f"/lessons/{lesson.id}"
        frame = player = ""
        try:
            frame = html.unescape(re.search(r'<iframe[^>]* src="([^"]+)', browser.send(path, f"{path}/watch"))[1])
            player = browser.get(frame)
        except (Refused, ConnectionError, TypeError) as refusal:
            if not frame:
                return f"no player ({refusal})"
        if code := re.search(r'data-state="plays" data-code="(\w+)', player):
            self.playing[student, lesson] = self.school.videos[code[1]]
            browser.get(f"{frame}/watched", {"played": 1, "position": 1, "length": 150})
            return "open"
        try:
            diagnosis = browser.get(self._stalled_frames.setdefault((student, lesson), frame), {})
        except Refused as refusal:
            diagnosis = str(refusal)
        if "Boomstream has not confirmed" in diagnosis:
            return "unconfirmed"
        if diagnosis != "{}":  # else it is pending
            del self._stalled_frames[student, lesson]
        return f"a stalled player and {diagnosis}"

    def _surplus_codes(self):
        """Each student who has watched has one working code, so any further one is somebody else's."""
        school = self.school
        watched = {(student, video.code) for (student, _), video in self.playing.items()}  # once for all courses
        allowed = collections.Counter(code for _, code in watched)
        for course in school.courses:
            if course.is_single and not school.is_down("boomstream", course):
                working = collections.Counter(
                    buyer["media"] for buyer in school.buyers(course) if self._plays(buyer["media"], buyer["hash"])
                )
                for video, count in (working - allowed).items():
                    yield f"{video} plays with {count} codes that nobody has earned"

    def _plays(self, video, code):
        return call(self.school.world.sandbox_url, "GET", f"/{video}/config?id_recovery={code}")[1]["mediaData"]


class FinalVerdict(Verdict):
    """With all causes removed, no problem remains, and the figures of the Health page count what plays."""

    def mismatches(self):
        if found := super().mismatches():
            return found
        problems = self.school.world.gateway("GET", "/v1/problems")["problems"]
        found = [f"the problem {p['kind']} remains: {p['detail']}" for p in problems]
        health = self.school.visitor("author").get("/admin/problems")
        figures = re.findall(r"Earned videos that are ready: (\d+) of (\d+)", health)
        counts = [str(sum(lesson.course is course for _, lesson in self.playing)) for course in self.school.courses]
        unplayed = [course.id for course, count in zip(self.school.courses, counts) if count == "0"]
        asks_for_preview = any(f'action="/admin/courses/{course_id}/preview"' in health for course_id in unplayed)
        heading = "Playback is not confirmed" if asks_for_preview else "All systems operational"
        if figures != list(zip(counts, counts)) or heading not in health:
            found.append(f"{counts} videos play, but Health shows {figures} under {re.findall('<h1>(.*)<', health)}")
        return found
