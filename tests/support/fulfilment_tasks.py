"""Packages and tasks for fault injection tests: buyers use units, and workers complete the tasks. Each task must get
exactly one result despite crashes."""
import http.client
import re
import uuid

from support.world import COURSE, Failed, call, eventually, wait

CONNECTION_ERRORS = (OSError, http.client.HTTPException)  # a daemon was just killed; the caller retries


class TaskScenario:
    """A course with one package: `units` a day per buyer, a lease of five seconds."""

    def __init__(self, world, units=100):
        self.world = world
        world.start("web-gateway", API_REQUESTS_PER_MINUTE="0")
        world.start("fulfilment")
        world.sql(
            "insert into catalog.courses (course_id, title, source, stepik_client_id, stepik_client_secret_ciphertext)"
            " values (%s, 'Sample', 'admin', 'x', 'x')",
            COURSE,
        )
        world.gateway("POST", "/v1/users", {"email": "author@example.org", "locale": "en"})
        author = world.sql("select id::text from accounts.users")[0][0]
        world.gateway("PUT", f"/v1/users/{author}/roles", {"role": "author", "course_id": COURSE})
        self.author = world.visitor("author@example.org")
        self.package = str(uuid.uuid4())
        world.gateway(
            "PUT",
            f"/v1/packages/{self.package}",
            {
                "course_id": COURSE,
                "title": "Reviews",
                "submissions_per_day": units,
                "lease_seconds": 5,
                "max_attempts": 100,
                "retry_seconds": 0,
            },
        )
        # Simulates billing's view of the buyers.
        world.sql(
            "create table billing.bought_in_tests as select * from billing.v_bought_goods;"
            "create or replace view billing.v_bought_goods as select * from billing.bought_in_tests;"
            "grant select on billing.v_bought_goods to coursegate_fulfilment"
        )

    def key(self, visitor, scope, name):
        page = visitor.send("/profile/api-keys", "/profile/api-keys", name=name, **{f"scope-{scope}": "on"})
        return re.search(r"cgk_[A-Za-z0-9_-]{20,}", page)[0]

    def worker(self, name):
        return self.key(self.author, "tasks", name)

    def buyer(self, email):
        user = self.world.gateway("POST", "/v1/users", {"email": email, "locale": "en"})["id"]
        self.world.sql(
            "insert into billing.bought_in_tests values (gen_random_uuid(), %s, %s, %s, now(), null)",
            user,
            self.package,
            COURSE,
        )
        return self.key(self.world.visitor(email), "me", "buyer")

    def ask(self, key, method, path, body=None, expect=(200, 201)):
        """Retries until there is a response, and checks its status against `expect`."""
        for _ in range(1200):
            try:
                status, response = call(self.world.gateway_url, method, path, body, key)
                if status < 500:
                    if status not in expect:
                        raise Failed(f"{method} {path}: {status} {response}")
                    return status, response
            except CONNECTION_ERRORS:
                pass
            wait(0.1)
        raise Failed(f"{method} {path}: no response for two minutes")

    def assert_settled(self, results):
        """`results`: the result that was acknowledged to each task's worker."""
        world = self.world
        eventually(60, "an empty outbox", lambda: world.sql("select count(*) from fulfilment.outbox")[0][0] == 0)
        done = world.sql(
            "select task_id::text, array_agg(result) from fulfilment.lease_results where outcome = 'done' group by 1"
        )
        wrong = {task: reported for task, reported in done if reported != [results.get(task)]}
        if wrong or len(done) != len(results):
            raise Failed(
                f"{len(done)} tasks are done, {len(results)} results were accepted; they differ in {list(wrong.items())[:3]}"
            )
        others = world.sql("select state, count(*) from fulfilment.tasks where state <> 'done' group by 1")
        if others:
            raise Failed(f"tasks in another state: {others}")
        eventually(
            60,
            "each task was announced once",
            lambda: world.sql(
                "select count(*), count(distinct event->'data'->>'task_id') from accounts.v_event_log where event->>'type' = 'task_completed'"
            )
            == [(len(done),) * 2],
        )
        world.assert_no_dead_letters()
        world.assert_no_crashes()
