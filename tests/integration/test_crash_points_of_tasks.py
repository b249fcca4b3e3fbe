"""Every crash point of a task: a buyer submits it, and a worker leases it and reports the result; fulfilment dies
before and after each socket call. CRASH_STRIDE=10 takes every tenth."""
import threading
import time
import uuid

import pytest

from support.crash_points import STRIDE, CrashRun, run_crash_points
from support.fulfilment_tasks import TaskScenario

pytestmark = [pytest.mark.long("crash tasks"), pytest.mark.timeout(20 * 60)]


class TaskCrashRun(CrashRun):
    def run(self, shares):
        with self.world as world:
            self.shop = TaskScenario(world, units=1000)
            self.buyer, self.worker = self.shop.buyer("buyer@example.org"), self.shop.worker("worker")
            self.results = {}
            tried = [self.points(*share) for share in shares]
            self.shop.assert_settled(self.results)
        return tried

    def start_operation(self):
        """Buyer and worker retry until the daemon is back."""
        threading.Thread(target=self.submit_and_complete, daemon=True).start()

    def submit_and_complete(self):
        shop, submission = self.shop, {
            "task_id": str(uuid.uuid4()),
            "package_id": self.shop.package,
            "comment": "Please look at it.",
        }
        shop.ask(self.buyer, "POST", "/v1/me/submissions", submission)
        deadline = time.monotonic() + 900
        while submission["task_id"] not in self.results:
            assert time.monotonic() < deadline, "the task was never completed"
            for task in shop.ask(self.worker, "POST", "/v1/tasks/lease", {"wait": 2})[1]["tasks"]:
                result = str(uuid.uuid4())
                status, _ = shop.ask(
                    self.worker,
                    "POST",
                    f"/v1/tasks/{task['task_id']}/complete",
                    {"token": task["token"], "result": result},
                    expect=(200, 409),
                )
                if status == 200:
                    self.results[task["task_id"]] = result

    def settled(self):
        return (
            len(self.results) == self.operation_count
            and self.world.sql("select count(*) from fulfilment.outbox")[0][0] == 0
        )


@pytest.mark.parametrize("when", ["before", "after"])
def test_task_is_completed_once(when):
    assert run_crash_points(when, ("fulfilment", 1, STRIDE), run=TaskCrashRun) > 0
