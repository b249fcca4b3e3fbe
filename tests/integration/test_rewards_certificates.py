"""300 students pass their last lesson while two instances of rewards work off a batch of 5,000 earlier finishers.
From the pass being seen to the certificate's page it takes at most 2 s for 95 %, and 10 s for all. Then 100 each
of genuine, forged, edited, revoked and replaced certificates are verified correctly. PAPERS=10 takes a tenth of
everything."""
import os
import time

import pytest

from support.certificates import Graduation, expect
from support.school import School
from support.world import COURSE, World, eventually

pytestmark = [pytest.mark.long("rewards"), pytest.mark.optimised, pytest.mark.timeout(30 * 60)]

CERTIFICATES = int(os.environ.get("PAPERS", 100))
EARLIER = 50 * CERTIFICATES


def enable_for_past_graduates(world):
    """Returns the certificate template of another course, whose students have finished long ago."""
    course = COURSE + 1
    world.sql(
        """insert into catalog.courses (course_id, title, source, state, stepik_client_id, stepik_client_secret_ciphertext)
            values ({course}, 'Old', 'admin', 'paused', 'x', 'x');
        insert into learning.stepik_modules (course_id, module_id, position, title) values ({course}, 1, 1, '');
        insert into learning.stepik_lessons (course_id, lesson_id, module_id, position, title, steps_amount,
            gradable_steps, first_seen_at)
            select {course}, l, 1, l, '', 1, 1, now() from generate_series(1, 50) l;
        insert into accounts.users (id, email, first_name, stepik_user_id)
            select gen_random_uuid(), n || '@example.org', 'Old', n from generate_series(1, {count}) n;
        insert into learning.enrollments (course_id, stepik_user_id, last_read_at, first_seen_at, in_first_sweep,
            discovery_source)
            select {course}, n, now(), now(), true, gen_random_uuid() from generate_series(1, {count}) n;
        insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed,
            steps_total, missing_steps,
            latest_passed_at, backfill) select {course}, n, l, true, 1, 1, array[]::bigint[], now(), true
            from generate_series(1, {count}) n, generate_series(1, 50) l; analyze""".format(
            course=course, count=EARLIER
        )
    )
    template_id, started_at = "01900000-0000-7000-8000-000000000001", time.monotonic()
    world.gateway(
        "PUT",
        f"/v1/certificate-templates/{template_id}",
        {
            "courses": [course],
            "title": "Old",
            "text": "finished the course",
            "signer": "Clara",
            "signer_role": "Author",
            "is_enabled": True,
        },
    )
    print(
        f"switching on for {EARLIER} earlier finishers of 50 lessons took {time.monotonic() - started_at:.2f} s",
        flush=True,
    )
    return template_id


def test_certificates_are_issued_promptly_and_verifiable():
    with World("rewards_issuing") as world:
        school = School(world, daemons=("rewards",))
        world.start("rewards", "second-rewards", APP_URL=world.gateway_url)
        graduation = Graduation(school)
        students = graduation.enrol(3 * CERTIFICATES)
        old_template = enable_for_past_graduates(world)
        seconds = sorted(graduation.finish(student) for student in students)
        p95 = seconds[int(0.95 * (len(seconds) - 1))]
        print(
            f"{len(seconds)} last passes, from seen to the page: median {seconds[len(seconds) // 2]:.2f} s,"
            f" p95 {p95:.2f} s,"
            f" at most {seconds[-1]:.2f} s",
            flush=True,
        )
        eventually(
            600, "nothing is due", lambda: not world.sql("select 1 from rewards.issuance_queue limit 1"), every=0.5
        )
        count, elapsed = world.sql(
            "select count(*), date_part('epoch', max(issued_at) - min(since)) from rewards.certificates"
            " join rewards.certificate_templates using (template_id) where template_id = %s",
            old_template,
        )[0]
        expect(count, EARLIER, "certificates of earlier finishers")
        print(f"the {count} earlier finishers had theirs within {elapsed:.0f} s", flush=True)
        print(graduation.check_verification_results(students))
        world.assert_no_crashes()
        assert p95 <= 2
        assert seconds[-1] <= 10
