"""The author designs a certificate in Russian, sees how many people would get it, enables it, and revokes one."""
from support.world import COURSE


def test_author_designs_issues_and_revokes_a_certificate(school):
    world = school.world
    school.enrol("Анна-Мария", "Константинопольская-Преображенская", "ru")
    graduate = school.enrol("Борис", "Выпускников", "ru")
    school.finish(graduate)
    author = school.add_author("designer@example.org", first_name="Вера", last_name="Иванова")
    print(
        school.browse(
            "rewards_certificate_template.mjs",
            link=school.sign_in_link(author["email"]),
            course=COURSE,
            graduate=graduate["id"],
        ),
        end="",
    )
    rows = world.sql(
        "select d.notifies_past_graduates, c.state from rewards.certificates c join rewards.certificate_templates d using (template_id) "
        "where c.user_id = %s and d.title = 'Python с нуля'",
        graduate["id"],
    )
    assert [tuple(row) for row in rows] == [(True, "issued")], f"the graduate has {rows}"
