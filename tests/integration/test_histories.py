"""An earned video plays, or the student and the author see why, whatever people and providers change.

support/histories describes the method."""
import os
import random

import pytest
from support.histories.runner import history
from support.histories.verdict import Verdict
from support.world import PRODUCTION_LIMITS, eventually

pytestmark = pytest.mark.modules()

HISTORIES = {  # name: (the course with the single subscription, the actions)
    "authors": (
        "A",
        """
        solve ann A1 all
        solve bob B1 all
        attach_video A1 outside_subscription
        repair_video A1
        attach_video B1 processing
        attach_video B1 by_form
        break_video A1 delete
        attach_video A1 processing
        mistype_video A1
        attach_video A1 by_table
        change_lesson A1 delete
        add_lesson A
        move_video A1 A4
        set_rule A2 on_enrollment keep
        decide bob A2 open
        set_rule A2 on_pass lock
        decide bob A2 reset
        solve eve A2 all
        decide eve B2 open
        link_to_new_account eve
        merge_accounts eve
        remove_video A2
        """,
    ),
}
LONG_HISTORIES = {
    "providers": (
        "A",
        """
        fail stepik empty_gradebook
        solve ann A1 all
        recover stepik
        unlock_with_false_success eve A2
        fail boomstream quota
        solve bob A1 all
        recover boomstream
        distort_submissions filtered
        solve bob B2 all
        solve ann B1 first
        change_step B1 disable
        change_step B1 disable
        revoke_token eve quiet
        switch_plan A quiet
        solve eve A1 all
        """,
    ),
    "cohorts": (
        "A",
        """
        solve ann A1 all
        archive A
        copy_course A
        solve bob A1 all
        solve bob C1 all
        transfer A
        restore A
        decide bob C1 close
        """,
    ),
    "review": (
        "A",
        """
        send_for_review ann A1
        send_for_review bob A1
        accept_review ann A1
        toggle_unlock_on_review A
        toggle_unlock_on_review A
        send_for_review eve A1
        send_for_review ann B1
        accept_review ann B1
        """,
    ),
    "attempts": (
        "A",
        """
        answer_wrongly ann A1 solved
        answer_wrongly ann A2 solved
        answer_wrongly bob A2 left
        limit_attempts A2 5
        solve ann A2 all
        """,
    ),
    "module-dates": (
        "A",
        """
        add_theory A
        solve ann A1 all
        change_lesson A2 move
        schedule_module A2 begins_later
        change_lesson A2 delete
        attach_video A4 ready
        reach_date
        schedule_module B1 has_ended
        """,
    ),
    "calendar": (
        "A",
        """
        set_date A1 module soon
        set_date A2 lesson later
        solve ann A1 all
        solve ann A2 all
        decide bob A2 open
        reach_date
        set_date A1 lesson later
        copy_course A
        solve ann C2 all
        reach_date
        """,
    ),
    "dates-and-new-accounts": (
        "A",
        """
        solve ann A1 all
        set_date A1 lesson later
        decide bob A1 open
        solve bob A1 all
        link_to_new_account bob
        fail boomstream errors
        link_to_new_account ann
        """,
    ),
    "closing": (
        "A",
        """
        solve ann A1 all
        solve ann B1 all
        close_course ann A
        close_course ann B
        add_lesson A
        attach_video A4 ready
        solve ann A4 all
        link_to_new_account ann
        merge_accounts ann
        reopen_course ann A
        close_course ann A
        """,
    ),
    "archived-video": ("A", "solve ann A1 all\narchive A\nbreak_video A1 delete\nattach_video A1 ready"),
    "pause": ("A", "solve ann A1 all\npause A\nsolve bob A1 all\ndelete_buyers A\nresume A"),
    "archived-merge": (
        "A",
        """
        solve ann A1 all
        solve bob A1 all
        archive A
        merge_into_new_account ann
        link_to_new_account bob
        """,
    ),
    "merge-before-resuming": ("A", "pause A\ndecide ann A1 open\nmerge_into_new_account ann\nresume A"),
    "group-without-ready-video": (
        "B",
        """
        solve bob A1 all
        break_video A2 leave_subscription
        break_video A1 leave_subscription
        archive A
        copy_course A
        fail boomstream errors
        link_to_new_account bob
        decide bob C2 open
        recover boomstream
        remove_video C1
        restore A
        repair_video A1
        """,
    ),
    "rival-keeps-video": ("A", "solve eve A1 all\nrival_grants eve A1 hers\ndecide eve A1 close"),
    "rival-keeps-group": ("B", "solve eve A1 all\nrival_grants eve A1 own\ndecide eve A1 close"),
    "rival-holds-up": ("A", "solve ann A1 all\nrival_grants ann A2 hers\nsolve ann A2 all"),
    "player": ("A", "solve ann A1 all\nbreak_player\ninvite_everybody A2\nrepair_player"),
    "player-and-replacement": ("B", "break_player\ninvite_everybody B1\nattach_video B1 by_form"),
    "merge-before-a-date": (
        "A",
        "solve bob A1 all\nset_date A1 module later\nbreak_video A1 delete\nmerge_into_new_account bob",
    ),
    "restored-buyer-waits": ("A", "solve ann A1 all\nclose_course ann A\nfail boomstream quota\nreopen_course ann A"),
    "video-moves-during-an-outage": (
        "A",
        """
        set_rule A2 on_enrollment keep
        close_course eve A
        fail boomstream quota
        reopen_course eve A
        merge_into_new_account ann
        move_video A2 A3
        """,
    ),
    "copy-during-an-outage": ("B", "set_rule A2 on_enrollment keep\nfail boomstream errors\ncopy_course A"),
    "sign-in-during-an-outage": (
        "A",
        """
        fail boomstream errors
        wait_a_day
        wait_a_day
        wait_a_day
        link_to_new_account ann
        """,
    ),
    "merge-after-a-reopening": (
        "A",
        """
        solve bob A1 all
        close_course bob A
        link_to_new_account bob
        reopen_course bob A
        merge_into_new_account bob
        """,
    ),
    "short-outage": ("B", "enter_wrong_key A stepik\nfail stepik errors\nrecover stepik"),
    "third-account": (
        "A",
        """
        solve bob A1 all
        solve bob A2 all
        decide bob A1 close
        decide bob A2 close
        close_course bob A
        link_to_new_account bob
        reopen_course bob A
        decide bob A1 reset
        link_to_new_account bob
        """,
    ),
    "copy-without-video-lists": (
        "A",
        """
        attach_video A2 outside_subscription
        solve bob A2 all
        fail boomstream empty_lists
        copy_course A
        """,
    ),
    "cohort-with-a-dead-key": (
        "A",
        """
        copy_course A
        rotate_key A
        solve ann C1 all
        solve ann A1 all
        close_course ann A
        """,
    ),
    "moved-video-in-a-new-account": (
        "A",
        """
        solve ann A1 all
        move_video A1 A3
        link_to_new_account ann
        """,
    ),
    "manual-grant-after-a-merge": (
        "B",
        """
        send_for_review eve A1
        accept_review eve A1
        decide eve A1 open
        merge_into_new_account eve
        set_date A1 lesson later
        link_to_new_account eve
        """,
    ),
    "shared-buyer-fails": (
        "A",
        """
        copy_course B
        fail boomstream errors
        decide bob B1 open
        decide bob C1 open
        """,
    ),
    "rule-changes-during-a-move": (
        "B",
        """
        solve eve A1 all
        solve eve B1 all
        solve eve B2 all
        set_date A1 lesson later
        archive B
        fail boomstream errors
        link_to_new_account eve
        set_rule A1 manual keep
        set_rule B1 manual lock
        set_rule B2 manual keep
        """,
    ),
    "reset-after-a-move": (
        "A",
        """
        solve ann A1 all
        link_to_new_account ann
        set_date A1 lesson later
        decide ann A1 reset
        """,
    ),
    "move-without-a-video": (
        "B",
        """
        set_rule A2 on_enrollment keep
        move_video A2 A3
        link_to_new_account eve
        set_date A3 module later
        attach_video A2 ready
        """,
    ),
    "video-moves-after-a-merge-during-a-closure": (
        "A",
        """
        solve ann A1 all
        solve bob A1 all
        close_course ann A
        close_course bob A
        merge_into_new_account ann
        move_video A1 A3
        merge_into_new_account bob
        reopen_course ann A
        reopen_course bob A
        """,
    ),
    "video-moves-twice-during-an-outage": (
        "A",
        """
        solve ann A1 all
        solve bob A1 all
        close_course bob A
        fail boomstream quota
        reopen_course bob A
        merge_into_new_account ann
        move_video A1 A3
        close_course bob A
        reopen_course bob A
        move_video A3 A1
        """,
    ),
    "reset-of-a-moved-video-during-a-closure": (
        "A",
        "solve ann A1 all\nclose_course ann A\nmove_video A1 A3\ndecide ann A3 reset\nreopen_course ann A",
    ),
    "unlocking-in-an-archived-course": (
        "A",
        """
        solve ann A1 all
        solve bob A1 all
        decide ann A1 close
        archive A
        decide ann A1 open
        fail boomstream errors
        decide bob A1 close
        decide bob A1 open
        """,
    ),
    "idle-student": (
        "B",
        """
        delete_buyers B
        answer_wrongly ann B1 left
        send_for_review eve A1
        send_for_review ann A1
        switch_plan A forbidden
        solve eve B3 all
        copy_course A
        unlock_and_kill bob B2 stepik-sync
        kill boomstream-grant
        set_date B1 lesson past
        break_player
        archive B
        repair_player
        wait_a_day
        distort_submissions delayed
        set_date C2 module past
        set_date C2 lesson past
        merge_into_new_account bob
        restore B
        set_date B3 lesson past
        solve bob A3 all
        fail boomstream errors
        answer_wrongly ann A3 solved
        send_for_review bob A1
        accept_review eve A1
        """,
    ),
    "failing-page": ("A", "toggle_unlock_on_review A\narchive B\nfail stepik failing_page\nsolve ann A2 all"),
    "failing-page-of-a-copy": ("B", "copy_course B\nfail stepik failing_page\nsolve bob A2 all\nsolve bob C2 all"),
    "open-circuit": (
        "B",
        """
        fail boomstream hangs
        set_rule B1 on_enrollment keep
        set_rule B2 on_enrollment keep
        wait_a_day
        solve ann A2 all
        """,
    ),
    "late-call-fails": (
        "B",
        """
        unlink eve
        set_rule A2 on_enrollment keep
        attach_video A1 processing
        fail boomstream errors
        kill boomstream-grant
        connect eve
        """,
    ),
}
# The other histories get "0", which means production's intervals.
SWEEP_SECONDS = {"idle-student": "120", "failing-page": "120"}


@pytest.mark.parametrize(
    "name", [*HISTORIES, *(pytest.param(name, marks=pytest.mark.long("daemon-histories")) for name in LONG_HISTORIES)]
)
def test_a_fixed_history(name):
    single_course, actions = (HISTORIES | LONG_HISTORIES)[name]
    settings = {"stepik_sync": {"STEPIK_SWEEP_SECONDS": SWEEP_SECONDS.get(name, "0")}}
    with history(f"history-{name}", single_course, settings) as running:
        running.replay(actions)


def test_taking_a_rule_back_keeps_a_moved_video():
    with history("history-moved", "A") as running:
        school = running.school
        running.replay("solve ann A1 all\nchange_lesson A1 delete\nadd_lesson A\nadd_lesson A")
        for name, actions in (
            ("A4", "move_video A1 A4\nset_rule A4 on_enrollment keep"),
            ("A5", "set_rule A5 on_enrollment keep\nmove_video A4 A5"),
        ):
            running.replay(f"{actions}\nset_rule {name} on_pass lock")
            watching = [
                student.name
                for (student, lesson), access in school.access.items()
                if lesson.name == name and access.watched
            ]
            assert watching == ["ann"]


@pytest.mark.long("daemon-histories")
def test_a_video_follows_a_merge_and_a_move_while_boomstream_grant_is_down():
    with history("history-down", "A") as running:
        world = running.school.world
        running.replay("solve ann A1 all\nsolve bob A1 all\nsolve eve A1 all")
        world.stop("boomstream-grant")
        before, after = ([f"merge_into_new_account {name}", "merge_into_new_account eve"] for name in ("ann", "bob"))
        for line in *before, "move_video A1 A3", *after:
            known = running.act(line).known
        world.start("boomstream-grant", **world.started["boomstream-grant"][1])
        running.check(known, Verdict(running.school))
        # The former account must not bring the video back after staff have taken it away.
        running.replay("decide ann A3 reset\nremove_video A2\nmove_video A3 A2")


@pytest.mark.long("daemon-histories")
def test_a_failing_page_does_not_end_the_use_of_tokens():
    with history("history-tokens", "A") as running:
        school = running.school
        running.replay("switch_plan A quiet\nfail stepik failing_page")
        skipped = "select from learning.sweeps where course_id = %s and pages_skipped > 0 and finished_at is not null"
        free = school.courses[0].id
        eventually(120, "a sweep skips the page", lambda: school.advance(300) or school.world.sql(skipped, free))
        assert school.world.sql("select from learning.v_token_courses where course_id = %s", free)
        running.replay("solve ann A1 all")


def test_copied_links_do_not_follow_moved_videos():
    with history("history-links", "A") as running:
        school = running.school
        running.replay("copy_course A\nsolve bob C1 all\nsolve bob C2 all\nremove_video A2\nmove_video A1 A2")
        lessons = {lesson.name: lesson for lesson in school.lessons}

        def check_links():
            for old, new in (lessons["A1"], lessons["C1"]), (lessons["A2"], lessons["C2"]):
                assert f"/lessons/{new.id}" in school.visitor("bob").get(f"/go/{old.course.id}/{old.id}")

        check_links()
        # As if the second lesson had been renamed: the original's video matches it.
        school.world.sql(f"delete from catalog.lesson_origins where lesson_id = {lessons['C2'].id}")
        running.replay("attach_video A2 ready")
        school.attach(lessons["C2"], lessons["A2"].video)
        running.replay("remove_video A2")
        check_links()


@pytest.mark.long("daemon-histories")
def test_a_slow_repair_is_confirmed_in_spite_of_empty_lists():
    with history("history-slow-repair", "B") as running:
        running.replay("fail boomstream empty_lists\nbreak_player")
        slow = {"target": "boomstream", "path": "/api", "share": 1, "kind": "latency", "millis": 1500}
        fault_id = running.school.world.control("POST", "/faults", slow)["id"]
        running.replay("invite_everybody A2")
        running.school.world.control("DELETE", f"/faults/{fault_id}")


@pytest.mark.long("daemon-histories")
@pytest.mark.parametrize("number", range(20))
def test_a_new_history(number):
    seed = int(os.environ.get("TEST_SEED") or random.randrange(10**6)) + number
    # Half of them poll at production's intervals, and the others at a fixed one, as an operator may set it.
    settings = {"stepik_sync": {"STEPIK_SWEEP_SECONDS": "120" if seed // 2 % 2 else "0"}}
    is_focused = bool(seed // 4 % 2)
    print("seed", seed, settings, "focused" if is_focused else "broad")
    with history(f"history-{number}", "AB"[seed % 2], settings) as running:
        running.draw(seed, 50, is_focused)


@pytest.mark.long("daemon-histories")
@pytest.mark.parametrize(
    "actions, seconds_until_known",
    [
        (["attach_video A1 outside_subscription", "decide bob A1 open"], 0),
        (["fail boomstream quota", "decide bob A1 open"], 0),
        (["fail stepik errors", "solve bob A1 all"], 300),
        (["fail stepik failing_page", "solve bob A1 all"], 0),
        (["break_video A1 delete"], 86_400 - 300),
    ],
    ids=["replacement", "quota", "stepik", "failing-page", "deleted-video"],
)
def test_a_cause_is_shown_within_five_real_minutes(request, actions, seconds_until_known):
    """With production's limits, and waiting in real time for the daemons' own timers."""
    with history(f"deadline-{request.node.callspec.id}", "A", PRODUCTION_LIMITS) as running:
        running.replay("solve ann A1 all")
        for line in actions:
            running.act(line)
        running.school.move_clock(seconds_until_known)
        verdict = Verdict(running.school)
        eventually(300, "the cause is shown", lambda: not verdict.mismatches(), every=5)
        running.school.remember(verdict.playing)
