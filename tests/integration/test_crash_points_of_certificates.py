"""Every crash point from a student's last pass to the certificate: rewards dies before and after each socket call.
Each student ends with one certificate in one version, one event and one notification. CRASH_STRIDE=10 takes every
tenth."""

import pytest

from support.certificates import Graduation, expect
from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.school import School
from support.world import eventually

pytestmark = [pytest.mark.long("crash tasks"), pytest.mark.timeout(20 * 60)]


class CertificateCrashRun(CrashRun):
    def run(self, shares):
        with self.world as world:
            self.graduation = Graduation(School(world, daemons=("rewards",)))
            tried = [self.points(*share) for share in shares]
            eventually(300, "the last certificate is announced", self.settled)
            expect(
                world.sql("select count(*), count(distinct certificate_id) from rewards.certificate_versions")[0],
                (self.operation_count,) * 2,
                "versions",
            )
            expect(
                (self.graduation.count_events("certificate_issued")[0], self.notification_count()),
                (self.operation_count,) * 2,
                "events and notifications",
            )
            world.assert_no_dead_letters()
        return tried

    def start(self, daemon, at):
        # Expires the killed daemon's claims on its outbox, so that the test does not wait for them.
        self.world.sql("update rewards.outbox set claimed_until = now() where claimed_until is not null")
        self.student = self.graduation.enrol(1)[0]
        return super().start(daemon, at)

    def start_operation(self):
        self.graduation.pass_last_lesson(self.student)

    def notification_count(self):
        return self.world.sql(
            "select count(*) from accounts.v_event_log where event ->> 'type' = 'notification_requested'"
            " and event #>> '{data,deduplication_key}' like 'certificate/%%/ready'"
        )[0][0]

    def settled(self):
        return (
            self.graduation.count_events("certificate_issued")[1] == self.operation_count
            and self.notification_count() >= self.operation_count
            and not self.world.sql("select 1 from rewards.outbox union all select 1 from rewards.issuance_queue")
        )


@pytest.mark.parametrize("when", ["before", "after"])
def test_certificate_is_issued_once(when):
    assert run_crash_points(when, ("rewards", 1, STRIDE), run=CertificateCrashRun) > 0
