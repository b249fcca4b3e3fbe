"""20 workers, 10,000 tasks: workers die holding tasks, return late, send duplicate or conflicting reports, and the
daemon is killed repeatedly. Each task has exactly one accepted result. The seed is printed; FAULT_SEED repeats
it."""
import os
import random
import threading
import time
import uuid

import pytest

from support.fulfilment_tasks import TaskScenario
from support.world import World, wait

pytestmark = [pytest.mark.long("faults"), pytest.mark.timeout(25 * 60)]

WORKERS, KILLS = 20, 10
TASKS = int(os.environ.get("TASKS", "10000"))
seed = int(os.environ.get("FAULT_SEED", time.time_ns() % 1_000_000))


class Worker(threading.Thread):
    def __init__(self, shop, number, results, deaths):
        super().__init__(daemon=True)
        self.shop, self.results, self.deaths = shop, results, deaths
        self.key, self.rng = shop.worker(f"worker {number}"), random.Random(seed * 100 + number)
        self.late, self.fault = [], None

    def run(self):
        try:
            deadline = time.monotonic() + 1200
            while len(self.results) < TASKS:
                assert time.monotonic() < deadline, f"only {len(self.results)} tasks are done"
                self.work()
        except Exception as error:  # the main thread raises it
            self.fault = error

    def work(self):
        _, leased = self.shop.ask(self.key, "POST", "/v1/tasks/lease", {"max_tasks": 5, "wait": 1})
        for task in leased["tasks"]:
            roll = self.rng.random()
            if roll < 0.02:  # The worker dies, and its successor knows nothing of the leased tasks.
                self.deaths.append(1)
                return
            if roll < 0.04:
                self.late.append((time.monotonic() + self.rng.uniform(4, 9), task))
            elif roll < 0.06:
                self.send_report(task, "fail", {"reason": "no access"})
            else:
                self.complete(task)
        now = time.monotonic()
        for _, task in [entry for entry in self.late if entry[0] <= now]:
            self.complete(task)
        self.late = [entry for entry in self.late if entry[0] > now]

    def send_report(self, task, action, payload):
        return self.shop.ask(
            self.key,
            "POST",
            f"/v1/tasks/{task['task_id']}/{action}",
            {"token": task["token"], **payload},
            expect=(200, 409),
        )[0]

    def complete(self, task):
        result = str(uuid.uuid4())
        if self.send_report(task, "complete", {"result": result}) == 409:  # too late
            return
        assert (
            self.results.setdefault(task["task_id"], result) == result
        ), f"task {task['task_id']} has two accepted results"
        if self.rng.random() < 0.05:
            retry, other = self.send_report(task, "complete", {"result": result}), self.send_report(
                task, "complete", {"result": "another"}
            )
            assert (retry, other) == (200, 409), f"the same result again: {retry}, another one: {other}"


def test_each_task_has_one_accepted_result():
    print(f"FAULT_SEED={seed}", flush=True)
    with World("long_task_workers") as world:
        shop = TaskScenario(world)
        world.sql(
            "insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day)"
            " select gen_random_uuid(), %s, gen_random_uuid(), gen_random_uuid(), '2026-01-01'"
            " from generate_series(1, %s)",
            shop.package,
            TASKS,
        )
        results, deaths, rng = {}, [], random.Random(seed)
        workers = [Worker(shop, number, results, deaths) for number in range(WORKERS)]
        started_at = time.monotonic()
        for worker in workers:
            worker.start()
        while any(worker.is_alive() for worker in workers) and not any(worker.fault for worker in workers):
            wait(rng.uniform(1, 4))
            if world.kills < KILLS:
                world.kill_and_restart("fulfilment")
        for worker in workers:
            if worker.fault:
                raise worker.fault
        shop.assert_settled(results)
        rejected = world.sql("select count(*) from accounts.audit_log where action = 'task.reject_result'")[0][0]
        print(
            f"{TASKS} tasks in {time.monotonic() - started_at:.0f} s: {len(deaths)} workers died,"
            f" the daemon was killed {world.kills} times, {rejected} results"
            " were refused; each task has one"
        )
