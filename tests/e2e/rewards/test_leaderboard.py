"""An author enables the leaderboard; a student sees their rank among others without names, and leaves the
leaderboard in the Mini App. The cache of points follows passes, and fills again when it is emptied."""
from support.clock import wait_out_end_of_month
from support.phone import OFFSET, link_account
from support.world import BOT_TOKEN, COURSE, eventually


def test_leaderboard_hides_names_and_follows_passes(school):
    wait_out_end_of_month()  # the leaderboard starts again with each month of UTC, in every time zone
    world = school.world
    author = school.add_author("ranker@example.org")
    leader, student = school.enrol("Первый", "Отличников", "ru"), school.enrol("Анна", "Петрова", "ru")
    link_account(world, student["user"], student["id"])
    school.finish(leader)
    school.finish(student, except_last=1)
    school.browse(
        "rewards_leaderboard.mjs",
        author=school.sign_in_link(author["email"]),
        student=school.sign_in_link(student["email"]),
        bot=BOT_TOKEN,
        telegram=student["user"] + OFFSET,
    )

    def scores_are_current():
        return (
            len(
                found := world.sql(
                    "select points from rewards.leaderboard_entries where user_id in (%s, %s)",
                    leader["id"],
                    student["id"],
                )
            )
            == 2
            and found[0] == found[1]
        )

    school.finish(student)
    eventually(120, "the last pass is counted", scores_are_current)
    world.sql("truncate rewards.leaderboard_entries")
    eventually(120, "the emptied cache is full again", scores_are_current)
    world.gateway("PUT", f"/v1/leaderboards/{COURSE}/settings", {"is_enabled": False})
