"""The students of the legacy system keep what they had, and get no more."""
import datetime
import json

import pytest

from support.world import COURSE, World, eventually

AUTHOR = "olga@example.org"
NEXT_MONTH = str(datetime.date.today() + datetime.timedelta(days=30))


@pytest.fixture(scope="module")
def world():
    with World("move_in", modules=[]) as world:
        world.start_all()
        world.lesson = next(lesson for lesson, steps in world.connect_course() if steps > 0)
        world.attach_videos([world.lesson])
        author = world.gateway("POST", "/v1/users", {"email": AUTHOR})["id"]
        world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
        world.sql("update accounts.users set time_zone = 'Asia/Tokyo'")
        yield world
        world.assert_no_errors_logged()


@pytest.fixture
def move_in(world, tmp_path):
    def move_in(users, passwords, *options, course=("--course", str(COURSE))):
        """`users` and `passwords` are fields by the user's name."""
        dump = {
            "users": [
                {"id": n, "email": f"{n}@example.org", "boom_password": "123456789", **f} for n, f in users.items()
            ],
            "passwords": [{"user_id": n, "password": "123456789", **f} for n, f in passwords.items()],
        }
        (tmp_path / "dump.json").write_text(json.dumps(dump))
        done = world.ctl("move-in", str(tmp_path / "dump.json"), "--as", AUTHOR, *course, *options, check=False)
        return done.stdout + done.stderr

    return move_in


def students_who_passed(world, *names):
    ids = [stepik_id for stepik_id, _ in world.enrol(len(names), accounts=False)]
    for stepik_id in ids:
        world.pass_lesson(stepik_id, world.lesson)
    passes = "select 1 from learning.lesson_progress where passed and stepik_user_id = any (%s)"
    eventually(60, "the passes are known", lambda: len(world.sql(passes, ids)) == len(ids))
    return {name: {"stepik_user_id": stepik_id} for name, stepik_id in zip(names, ids)}


def can_watch(world, name):
    return world.gateway(
        "GET", f"/v1/access-explanation?user={name}@example.org&course={COURSE}&lesson={world.lesson}"
    )["open"]


def test_each_student_keeps_the_end_of_access(world, move_in):
    users = students_who_passed(world, "expired", "inactive", "denied", "limited", "existing", "renamed")
    users["denied"]["video_access"] = 0
    passwords = {name: {"end_date": "2025-06-30 00:00:00"} for name in ("expired", "existing", "renamed")}
    passwords |= {"inactive": {"active": False}, "limited": {"end_date": NEXT_MONTH}}
    existing = world.gateway("POST", "/v1/users", {"email": "existing@example.org", **users["existing"]})["id"]
    other = world.gateway("POST", "/v1/users", {"email": "other@example.org", **users["renamed"]})["id"]
    world.sql("update accounts.users set stepik_verified_at = now() where id = %s", other)
    eventually(60, "the existing accounts have the video", lambda: world.grants() == 2)

    assert "with --course" in move_in(users, passwords, "--yes", course=())
    preview = move_in(users, passwords)
    assert "access: 1 gain, 2 lose, 0 keep, 3 stay without" in preview and f"until {NEXT_MONTH}" in preview
    assert can_watch(world, "existing")
    assert "4 created, 2 updated" in move_in(users, passwords, "--yes")
    decided = "select distinct user_id from access.v_lesson_decision where lesson_id = %s"
    eventually(
        60, "all are decided", lambda: can_watch(world, "limited") and len(world.sql(decided, world.lesson)) >= 6
    )
    assert not any(can_watch(world, name) for name in ("expired", "inactive", "denied", "existing", "other"))
    assert len(world.buyers()) == 3, "a student without access was granted a video"
    ends = "select (ends_at at time zone 'Asia/Tokyo')::text from access.buyers where ends_at > now()"
    eventually(60, "Boomstream has the end", lambda: world.sql(ends) == [(f"{NEXT_MONTH} 23:59:59",)])
    assert "0 new, 0 to update, 6 unchanged" in move_in(users, passwords, "--yes")

    # A newer dump replaces imported ends, but not what staff have decided since.
    world.gateway("DELETE", f"/v1/users/{existing}/courses/{COURSE}/access-expiry", {"reason": "has paid"})
    passwords |= {"expired": {"end_date": "2100-12-12"}, "limited": {"active": False}}
    assert "1 gain, 1 lose, 0 keep, 3 stay without, 1 as staff" in move_in(users, passwords, "--yes")
    eventually(60, "access is back", lambda: can_watch(world, "expired") and can_watch(world, "existing"))
    assert not can_watch(world, "limited")


def test_ids_are_verified_only_on_request_and_for_new_accounts_without_a_role(world, move_in):
    verified = "select email, telegram_id, google_sub from accounts.users where telegram_verified_at is not null or google_sub is not null"
    users = {"earlier": {"telegram_id": 70, "google_sub": "170"}}
    assert "1 created" in move_in(users, {}, "--yes")
    users |= {
        "new": {"telegram_id": 71, "google_sub": "171"},
        "olga": {"telegram_id": 72},
        "teacher": {"telegram_id": 73, "role": 2},
        "twin1": {"telegram_id": 74},
        "twin2": {"telegram_id": 74},
    }
    assert "1 Telegram, 1 Google" in move_in(users, {}, "--verified-ids", "--yes")
    assert "0 new, 0 to update, 6 unchanged" in move_in(users, {}, "--verified-ids", "--yes")
    assert "0 Telegram, 0 Google" in move_in({"thief": users["new"]}, {}, "--verified-ids", "--yes")
    assert world.sql(verified) == [("new@example.org", 71, "171")]
