"""Compares the model with our pages, our API and the sandbox's player. It never reads our tables."""
import collections
import html
import json
import re
import urllib.parse

from support.histories.model import NO, YES
from support.histories.school import RIVALS_COURSE
from support.histories.sentences import wrong_page, wrong_sentence
from support.probe import send
from visitor import Refused

# For each injected cause: the stages that tell a student of it, and the problems that tell the author.
REPORTS = {
    "video_missing": ({"video_unavailable"}, {"video_missing"}),
    "video_not_in_subscription": ({"video_unavailable"}, {"video_not_in_subscription"}),
    "video_processing": ({"video_unavailable"}, {"video_processing"}),
    "boomstream": (
        {"pending", "requested", "retrying", "needs_author", "unconfirmed"},
        {"boomstream", "videos_waiting", "plan_limit"},
    ),
    "stepik": ({"stepik_unreadable"}, {"stepik", "stepik_unavailable", "sweeps_late"}),
    "no_token": ({"not_connected"}, {"students_not_connected"}),
}
PLAYER_PROBLEMS = {"playback_failing", "playback_not_confirmed"}
STUDENTS_FOR_ALARM = 5
PLAYERS_DOMAIN = "another-school.example"  # the only one that a failing player admits


class Verdict:
    """Of one step. mismatches() may be called until it finds none; `playing` then has the videos that have played, or
    that only a failing player has kept from playing."""

    def __init__(self, school):
        self.school, self.playing, self._stalled_frames = school, {}, {}
        self._refused_frames = {}  # by course: the first one that the player has refused
        self.has_asked_for_help = False

    def mismatches(self):
        school = self.school
        # A video that is right is not played again.
        self.playing = {
            (student, lesson): video
            for (student, lesson), video in self.playing.items()
            if video is lesson.video and school.has_earned(student, lesson) == YES
        }
        problems = collections.defaultdict(set)
        for problem in school.world.gateway("GET", "/v1/problems")["problems"]:
            problems[problem["course_id"]].add(problem["kind"])
        # These come first, because they have to be found without the help of a player that fails.
        if found := list(self._unreported(problems)):
            return found
        for student in school.accounts():
            courses = school.world.gateway("GET", f"/v1/users/{student.user_id}/lessons")["courses"]
            listed = {lesson["lesson_id"]: lesson for course in courses for lesson in course["lessons"]}
            for lesson in school.lessons:
                shown = listed.get(lesson.id, {"stage": None, "sentence": ""})
                if wrong := self._judge(student, lesson, shown["stage"], shown["sentence"], problems[lesson.course.id]):
                    found.append(f"{student.name} {lesson.name}: {wrong}")
        return found or list(self._surplus_codes()) or list(self._unexplained_players(problems))

    def _unreported(self, problems):
        for course in self.school.courses:
            is_waiting = course.is_paused and not course.is_archived and not course.has_expired
            if is_waiting != ("course_paused" in problems[course.id]):
                yield f"{course.name} is {'' if is_waiting else 'not '}paused; the author sees {problems[course.id]}"
        for lesson in self.school.lessons:
            for kind in self._lesson_problems(lesson) - problems[lesson.course.id]:
                yield f"{lesson.name}: the author does not see {kind}, but {problems[lesson.course.id]}"

    def _lesson_problems(self, lesson):
        school, course, video = self.school, lesson.course, lesson.video
        holders = [s for s in school.accounts() if school.access[s, lesson].stays_unlocked]
        is_held = any(not school.is_locked(student, lesson) for student in holders)
        if course.has_expired or lesson in course.unseen or (lesson.is_deleted or course.is_paused) and not is_held:
            return set()
        if not video:
            is_awaited = lesson.is_new or any(school.access[student, lesson].watched for student in holders)
            is_awaited |= any(self._waits_for_upload(student, lesson) for student in school.accounts())
            return {"lesson_without_video"} if is_awaited and not lesson.is_deleted else set()
        kinds = set() if video.is_unseen else {video.cause()} - {None, "video_processing"}
        if lesson.disabled_tasks and not lesson.tasks and lesson.rule == "on_pass":
            kinds |= set() if course.is_paused or lesson.is_deleted else {"lesson_disabled"}
        return kinds

    def _waits_for_upload(self, student, lesson):
        school = self.school
        if (
            lesson.course.is_paused
            or school.is_locked(student, lesson)
            or school.why_unreadable(student, lesson.course)
        ):
            return False
        return school.rule_allows(student, lesson) == YES

    def _judge(self, student, lesson, stage, sentence, problems):
        school, earned = self.school, self.school.has_earned(student, lesson)
        if stage == "open" and (student, lesson) not in self.playing:
            stage, sentence = self._watch(student, lesson), ""
        if video := self.playing.get((student, lesson)):
            if earned == NO:
                return "plays without being earned"
            may_be_former = lesson.video.cause() or school.is_down("boomstream", lesson.course)
            return video is not lesson.video and not may_be_former and "the replaced video still plays"
        causes = school.causes(student, lesson) if earned else set()
        is_explained = any(stage in REPORTS[cause][0] and problems & REPORTS[cause][1] for cause in causes)
        if not is_explained and earned == YES:
            return f"does not play; causes: {sorted(causes)}, the student sees {stage}, the author {sorted(problems)}"
        if not is_explained and (wrong := wrong_sentence(school, student, lesson, stage, sentence)):
            return wrong
        # A page is read again only when it should have changed.
        read = stage, sentence, school.solvable_tasks(student, lesson)
        if sentence and school.pages_read.get((student, lesson)) != read:
            if wrong := wrong_page(school, student, lesson, stage, sentence):
                return wrong
            school.pages_read[student, lesson] = read
        return None

    def _watch(self, student, lesson):
        """Presses Watch and reports a stalled player, as a browser does. Returns what the student then reads."""
        browser, frame, player = self.school.visitor(student.login), "", ""
        try:
            page = self.school.submit(f"/lessons/{lesson.id}/watch", student.login, course=lesson.course.id, part=1)
            frame = html.unescape(re.search(r'<iframe[^>]* src="([^"]+)', page)[1])
            player = browser.get(frame)
        except (Refused, ConnectionError, TypeError) as refusal:
            if not frame:
                return f"no player ({refusal})"
            url = urllib.parse.urlsplit(refusal.__cause__.url)
            video, code = url.path.strip("/"), urllib.parse.parse_qs(url.query).get("id_recovery")
            if self.school.player_fails and code and self._plays(video, code[0]):
                self.playing[student, lesson] = self.school.videos[video]
                self._refused_frames.setdefault(lesson.course, (student, lesson, frame))
                return "open"
        if code := re.search(r'data-state="plays" data-code="(\w+)', player):
            self.playing[student, lesson] = self.school.videos[code[1]]
            browser.get(f"{frame}/watched", {"played": 1, "position": 1, "length": 150})
            return "open"
        diagnosis = self._ask_for_help(student, self._stalled_frames.setdefault((student, lesson), frame))
        if "Boomstream has not confirmed" in diagnosis:
            return "unconfirmed"
        if diagnosis != "{}":  # else it is pending
            del self._stalled_frames[student, lesson]
        if re.search("still processing|missing from Boomstream|has to add it", diagnosis):
            return "video_unavailable"  # the replaced video has broken before its replacement is ready
        return f"a stalled player and {diagnosis}"

    def _ask_for_help(self, student, frame):
        self.has_asked_for_help = True
        try:
            return self.school.visitor(student.login).get(frame, {})
        except Refused as refusal:
            return str(refusal)

    def _unexplained_players(self, problems):
        """Boomstream's API knows nothing of a failing player. A student is offered help, and five raise an alarm."""
        for course, (student, lesson, frame) in self._refused_frames.items():
            failed = {
                viewer
                for (viewer, watched), video in self.playing.items()
                if watched.course is course and video is watched.video
            }
            alarms = problems[course.id] & PLAYER_PROBLEMS
            if len(failed) >= STUDENTS_FOR_ALARM and not alarms:
                yield f"the player fails for {len(failed)} students of {course.name}, without an alarm"
            elif not lesson.video.cause() and not any(
                self.school.is_down("boomstream", c) for c in self.school.courses
            ):
                accepted = ["Other students could not start"] if "playback_failing" in alarms else []
                accepted += [] if accepted and len(failed) >= STUDENTS_FOR_ALARM else ["You have access to this video"]
                diagnosis = self._ask_for_help(student, frame)
                if not any(sentence in diagnosis for sentence in accepted):
                    yield f"{student.name} {lesson.name}: the player fails, and the student reads {diagnosis}"

    def _surplus_codes(self):
        """Each student who has watched has one working code, so any further one is somebody else's."""
        school = self.school
        watched = {(student, video.code) for (student, _), video in self.playing.items()}  # once for all courses
        allowed, buyers = collections.Counter(code for _, code in watched), school.world.buyers()
        for course in school.courses:
            sharing = school.sharing(course)
            if course.original or any(school.is_down("boomstream", other) for other in sharing):
                continue
            own = [buyer for buyer in buyers if buyer["subscription"] == course.subscription and buyer["live"]]
            if course.is_single:
                working = collections.Counter(one["media"] for one in own if self._plays(one["media"], one["hash"]))
                for video, count in (working - allowed).items():
                    yield f"{video} plays with {count} codes that nobody has earned"
                continue
            # A group's code plays all its videos, so it is right while any lesson is unlocked, even without a video.
            members = {
                student
                for student in school.accounts()
                for lesson in school.lessons
                if lesson.course in sharing and not school.is_locked(student, lesson)
                if school.has_earned(student, lesson) or school.access[student, lesson].may_stay_unlocked
            }
            working = sum(self._plays(school.spare_videos[course].code, one["hash"]) for one in own)
            if working > len(members):
                yield f"{working} codes play in {course.subscription}, but only {len(members)} students have earned one"

    def _plays(self, video, code):
        url = f"{self.school.world.sandbox_url}/{video}/config?id_recovery={code}"
        return bool(json.loads(send(url, headers={"Referer": f"https://{PLAYERS_DOMAIN}/"})[1])["mediaData"])


class FinalVerdict(Verdict):
    """With all causes removed, no problem remains, and the figures of the Health page count what plays."""

    def mismatches(self):
        if found := super().mismatches():
            return found
        problems = self.school.world.gateway("GET", "/v1/problems")["problems"]
        found = [f"the problem {p['kind']} remains: {p['detail']}" for p in problems if p["course_id"] != RIVALS_COURSE]
        health = self.school.visitor("author").get("/admin/problems")
        figures = re.findall(r"Earned videos that are ready: (\d+) of (\d+)", health)
        counts = [str(sum(lesson.course is course for _, lesson in self.playing)) for course in self.school.courses]
        unplayed = [course.id for course, count in zip(self.school.courses, counts) if count == "0"]
        asks_for_preview = any(f'action="/admin/courses/{course_id}/preview"' in health for course_id in unplayed)
        heading = "Playback is not confirmed" if asks_for_preview else "All systems operational"
        if figures != list(zip(counts, counts)) or heading not in health:
            found.append(f"{counts} videos play, but Health shows {figures} under {re.findall('<h1>(.*)<', health)}")
        return found
