"""Draws and replays histories. A history is a text with one action and its arguments on each line."""
import contextlib
import inspect
import random
import time

from support.histories import actions
from support.histories.actions import ACTIONS, NotApplicable
from support.histories.model import Course, Lesson, Student
from support.histories.school import School
from support.histories.verdict import FinalVerdict, Verdict
from support.simulated_time import world_with_clock
from support.world import DAEMONS, Failed

# A video must play within five minutes of when the daemons could notice it. These are the clock's steps through that
# time, in seconds: each retry with a backoff needs a step of its own.
DEADLINE_STEPS = (0, 15, 15, 30, 30, 30, 30, 30, 30, 30, 30)
# The rest of the five minutes passes in real time, because timeouts and circuit breakers ignore the wall clock.
REAL_SECONDS = 30
# No date passes within this many seconds of a step, because the model does not say what comes first.
DATE_MARGIN = 1800
FOCUSED_ACTIONS = 12
MAX_MISSES = 200  # draws in a row that do not apply; then a focused history gets another action


class History:
    def __init__(self, school):
        self.school, self.lines = school, []

    def _choices(self, action):
        """For each parameter: [(word in a history, argument)]."""
        school = self.school
        objects = dict(course=school.courses, lesson=school.lessons, target=school.lessons, student=school.students)
        for name in list(inspect.signature(action).parameters)[1:]:
            yield [(getattr(one, "name", one), one) for one in objects.get(name) or action.choices[name]]

    def act(self, line):
        name, *words = line.split()
        action = ACTIONS[name]
        arguments = [dict(choices)[word] for choices, word in zip(self._choices(action), words, strict=True)]
        self.lines.append(line)
        try:
            action(self.school, *arguments)
        except NotApplicable:
            self.lines.pop()
            raise
        return action

    def perform(self, line):
        action = ACTIONS[line.split()[0]]
        while action is not actions.reach_date and (date := self.school.next_date()):
            if date > self.school.now() + sum(action.known) + DATE_MARGIN:
                break
            self.perform("reach_date")
        self.check(self.act(line).known, Verdict(self.school))

    def check(self, known, verdict):
        self.school.wait_until_idle()
        for seconds in known:
            self.school.advance(seconds)
        if known is actions.WITHIN_A_DAY:
            self.school.catch_up()
        steps, deadline = list(DEADLINE_STEPS), None
        while mismatches := verdict.mismatches():
            if not steps and time.monotonic() > (deadline := deadline or time.monotonic() + REAL_SECONDS):
                raise Failed("\n".join(mismatches))
            if verdict.has_asked_for_help:  # the repair has 20 seconds, which the next step of the clock would take
                self.school.wait_until_idle()
            self.school.advance(steps.pop(0) if steps else 0)
        self.school.remember(verdict.playing)

    def replay(self, text):
        for line in text.strip().splitlines():
            self.perform(line.strip())

    def draw(self, seed, steps, is_focused):
        """A focused history has one student, one course and a random part of the actions. Its steps meet in the same
        lesson far more often, and most faults need several steps that do."""
        rng, school = random.Random(seed), self.school
        unused = rng.sample(sorted(ACTIONS.keys() - {"solve"}), len(ACTIONS) - 1)
        names = ["solve", *(unused.pop() for _ in range(FOCUSED_ACTIONS if is_focused else len(unused)))]
        student, course = school.students[0], rng.choice(school.courses)
        misses = 0

        def is_in_focus(argument):
            if isinstance(argument, Student):
                return argument is student
            return not isinstance(argument, (Course, Lesson)) or getattr(
                argument, "course", argument
            ) in school.sharing(course)

        while len(self.lines) < steps:
            (name,) = rng.choices(names, [ACTIONS[name].weight for name in names])
            words = [
                rng.choice([word for word, argument in choices if not is_focused or is_in_focus(argument)])
                for choices in self._choices(ACTIONS[name])
            ]
            try:
                self.perform(" ".join([name, *words]))
                misses = 0
            except NotApplicable:
                misses += 1
                if misses % MAX_MISSES == 0 and unused:
                    names.append(unused.pop())

    def remove_causes(self):
        school = self.school
        lines = [f"recover {provider}" for provider in school.faults] + ["repair_player"]
        remedies = "restore", "resume", "enter_right_key", "extend_access"
        lines += [f"{name} {course.name}" for course in school.courses for name in remedies]
        lines += [f"connect {student.name}" for student in school.students]
        if any(course.unseen for course in school.courses):
            lines.append("wait_a_day")
        for lesson in school.lessons:
            lines.append(f"repair_video {lesson.name}" if lesson.video else f"attach_video {lesson.name} ready")
            if not lesson.tasks:
                lines.append(f"change_step {lesson.name} enable")
        if sum(line.startswith("delete_buyers") for line in self.lines) > 1:
            lines.append("wait_a_day")  # A buyer that was lost twice is reported until an audit finds it.
        for line in lines:
            with contextlib.suppress(NotApplicable):
                self.perform(line)
        school.connect_bystanders()
        self.check(actions.NEXT_SWEEP, FinalVerdict(school))


@contextlib.contextmanager
def history(name, single, settings=None):
    """Yields a History of a new School, and ends it by removing its causes. A failure prints it as a test."""
    with world_with_clock(name, DAEMONS) as (world, clock):
        running = History(School(world, clock, single, settings))
        try:
            running.check(actions.NEXT_SWEEP, Verdict(running.school))
            running.school.wait_for_enrollments()
            yield running
            running.remove_causes()
        except Exception as failure:
            lines = "".join(f"    {line}\n" for line in running.lines)
            raise Failed(
                f'{failure!r}\nTo replay it, add to LONG_HISTORIES:\n("{single}", """\n{lines}""")'
            ) from failure
