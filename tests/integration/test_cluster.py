"""500 passes and 100 purchases on tests/cluster's three machines, while the machine of the primary and of each
replica loses its power, the network between primary and replica is cut, and the leader of the sweep freezes.
A lesson that is passed during any of these failures unlocks within 30 s, and in the end nothing is lost and
nothing was done twice.

CLUSTER_FAULTS selects some of "power cable sweep". The other tests keep the same limit through lasting partitions and
quick reboots."""
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import shlex
import shutil
import signal
import socket
import subprocess
import time

import psycopg2
import pytest

from support.background import in_background
from support.fault_injection import start_passing_lessons, prepare
from support.purchases import CONNECTION_ERRORS, PurchaseScenario
from support.world import ROOT, World, call, eventually, free_port, control_servers, wait

pytestmark = [pytest.mark.optimised, pytest.mark.timeout(30 * 60)]

PASSES, BUYERS, PRODUCTS, SECONDS, LIMIT = 500, 10, 10, 240, 30
MACHINES, HOST = (1, 2, 3), 254  # the daemons and HAProxy run on the host
PARTITION_SECONDS, SECONDS_BETWEEN_PASSES = 120, 3
# nine servers on one disk would wait for each other
FOLDER = pathlib.Path(f"/dev/shm/coursegate-cluster-{os.getpid()}")


def run_servers_command(*args):
    """Returns the output of tests/cluster/servers."""
    return subprocess.run(
        [os.environ["TEST_SERVERS"], args[0], FOLDER, *map(str, args[1:])],
        check=True,
        timeout=60,
        capture_output=True,
        text=True,
    ).stdout.strip()


def address_of(machine):
    return f"{(FOLDER / 'network').read_text().strip()}.{machine}"


def serving_brokers():
    """The machines whose AMQP port is open."""
    serving = set()
    for machine in MACHINES:
        with contextlib.suppress(OSError), socket.create_connection((address_of(machine), 5672), timeout=3):
            serving.add(machine)
    return serving


def move_etcd_leader(machine):
    """Makes that machine's member the leader of etcd. The loss of such a machine is the worst case: Patroni waits
    for an election first."""

    def etcd(number, verb, body):
        return call(f"http://{address_of(number)}:2379", "POST", f"/v3/maintenance/{verb}", body)[1]

    def is_leader():
        status = etcd(machine, "status", {})
        member = status["header"]["member_id"]
        if status.get("leader") == member:
            return True
        for other in MACHINES:  # only the leader obeys
            etcd(other, "transfer-leadership", {"targetID": member})
        return False

    eventually(60, f"machine {machine} leads etcd", is_leader, every=1)


class FailureScenario:
    """Breaks one thing after the other. `spare` are lessons that nobody else passes."""

    def __init__(self, world, spare):
        self.world, self.spare, self.slowest = world, spare, 0

    def fetch_rows(self, query, *values):
        with contextlib.closing(
            psycopg2.connect(self.world.database_url(), connect_timeout=3)
        ) as database, database.cursor() as cursor:
            cursor.execute(query, values)
            return cursor.fetchall()

    def open_lessons(self):
        """A set of (student, lesson)."""
        return set(
            self.fetch_rows(
                "select u.stepik_user_id, lesson_id from access.v_grants join accounts.v_users u using (user_id)"
                " where state = 'confirmed'"
            )
        )

    def inject_failure(self, description, cause, repair):
        cause()
        started_at = time.monotonic()
        passed = self.spare.pop()
        self.world.pass_lesson(*passed)
        eventually(LIMIT, f"a lesson that is passed after {description} is open", lambda: passed in self.open_lessons())
        elapsed = time.monotonic() - started_at
        self.slowest = max(self.slowest, elapsed)
        print(f"{description}: works again after {elapsed:.0f} s", flush=True)
        repair()
        control_servers("wait")

    def keep_passing(self, description, seconds):
        """Passes lessons for that long, and requires each to unlock within LIMIT. Returns when all have."""
        next_pass = time.monotonic()
        end, passed_at, waits = next_pass + seconds, {}, []
        while next_pass < end or passed_at:
            if next_pass < min(end, time.monotonic()):
                pair = self.spare.pop()
                passed_at[pair] = time.monotonic()
                self.world.pass_lesson(*pair)
                next_pass += SECONDS_BETWEEN_PASSES
            with contextlib.suppress(psycopg2.OperationalError):  # during a failover
                for pair in self.open_lessons() & passed_at.keys():
                    waits.append(time.monotonic() - passed_at.pop(pair))
            longest = max(waits + [time.monotonic() - at for at in passed_at.values()], default=0)
            assert longest <= LIMIT, f"{description}: {len(waits)} lessons unlocked, and these wait: {list(passed_at)}"
            wait(0.5)
        print(f"{description}: {len(waits)} lessons unlocked, the slowest after {max(waits):.0f} s", flush=True)

    def recover(self, description):
        """Lessons keep unlocking while the cluster repairs itself, and then every broker takes clients again."""
        self.keep_passing(description, LIMIT)
        control_servers("wait")
        eventually(LIMIT, "all brokers accept clients", lambda: serving_brokers() == set(MACHINES), every=1)

    def partition(self, links, serving):
        """Cuts these pairs of machines apart. Only the brokers of `serving` may still accept clients."""
        for link in links:
            run_servers_command("cut", *link)
        self.keep_passing(f"links {links} are cut", PARTITION_SECONDS)
        assert serving_brokers() == serving
        primary = self.fetch_rows("select inet_server_addr()")
        for link in links:
            run_servers_command("heal", *link)
        self.recover(f"links {links} are back")
        assert self.fetch_rows("select inet_server_addr()") == primary, "the primary changed when the partition healed"

    def reboot(self, role, machine):
        """The machine is back before the others have detected its loss."""
        run_servers_command("power-off", machine)
        run_servers_command("power-on", machine)
        self.recover(f"the machine of {role} reboots")

    def replica(self, sync_state):
        """The machine of the replica in that state: the last digit of the replica's name."""
        return self.fetch_rows("select application_name from pg_stat_replication where sync_state = %s", sync_state)[0][
            0
        ][-1]

    def power_off(self, role, machine):
        def power_on():
            # The brokers are the slowest to detect a lost machine. One that is back sooner would spare Patroni the
            # election.
            eventually(
                60,
                "the brokers detect the lost machine",
                lambda: run_servers_command("eval", "length(nodes(visible)).") == "{ok, 1}",
                every=1,
            )
            run_servers_command("power-on", machine)

        move_etcd_leader(machine)
        self.inject_failure(
            f"the machine of {role} has lost its power", lambda: run_servers_command("power-off", machine), power_on
        )

    # power, cable and sweep are the values of CLUSTER_FAULTS.
    def power(self):
        self.power_off("the primary", run_servers_command("primary"))
        started = self.fetch_rows("select pg_postmaster_start_time()")
        self.power_off("the synchronous replica", self.replica("sync"))
        self.power_off("the other replica", self.replica("async"))
        assert (
            self.fetch_rows("select pg_postmaster_start_time()") == started
        ), "the primary stepped down when a replica's machine was lost"

    def cable(self):
        pair = run_servers_command("primary"), self.replica("sync")
        self.inject_failure(
            f"machines {pair[0]} and {pair[1]} cannot reach each other",
            lambda: run_servers_command("cut", *pair),
            lambda: run_servers_command("heal", *pair),
        )

    def sweep(self):
        leader = int(self.fetch_rows("select holder from learning.leases where name = 'schedule'")[0][0].split(":")[1])
        self.inject_failure(
            "the leader of the sweep freezes",
            lambda: os.kill(leader, signal.SIGSTOP),
            lambda: os.kill(leader, signal.SIGCONT),
        )


def make_purchases(market):
    """Spreads the purchases evenly over the scenario. Buyers retry pages that are unavailable."""
    started_at = time.monotonic()
    purchases = [(buyer, product) for product in market.products for buyer in market.buyers]
    for number, (buyer, product) in enumerate(purchases):
        wait(max(0, started_at + SECONDS * number / len(purchases) - time.monotonic()))
        market.order(buyer, product)
        with contextlib.suppress(*CONNECTION_ERRORS, psycopg2.Error):  # the payment is retried
            market.settle_payments()


def run_scenario(world):
    world.gateway_url = f"http://127.0.0.1:{free_port()}"
    world.start_all(web_gateway={"APP_URL": world.gateway_url})
    world.start("billing")
    for daemon in ("stepik-sync", "boomstream-grant"):
        world.start(daemon, f"{daemon}-2")
    pairs = prepare(world, PASSES)
    market = PurchaseScenario(world, BUYERS, PRODUCTS)
    failures = FailureScenario(world, pairs[-10:])
    passing = start_passing_lessons(world, pairs[:-10], SECONDS)
    buying = in_background(make_purchases, market)
    try:
        for part in os.environ.get("CLUSTER_FAULTS", "power cable sweep").split():
            getattr(failures, part)()
    finally:
        passing.join(SECONDS + 300)
        concurrent.futures.wait([buying], SECONDS + 300)
    assert not passing.is_alive(), "the students have not finished"
    buying.result(0)
    for student, lesson in failures.spare:
        world.pass_lesson(student, lesson)

    def all_paid():
        market.settle_payments()
        return market.all_paid()

    eventually(120, f"{len(market.orders)} orders are paid", all_paid, every=1)
    market.assert_settled()
    world.assert_settled(expected=PASSES, subscriptions=PASSES, pairs=pairs)
    print(
        f"{PASSES} passes, {len(market.orders)} purchases, nothing lost, nothing twice;"
        f" worked again after {failures.slowest:.0f} s at most"
    )


@pytest.fixture
def cluster(monkeypatch):
    """Replaces the test servers by three machines."""
    if subprocess.run(["unshare", "--net", "true"], capture_output=True, timeout=60).returncode != 0:
        pytest.skip("machines with their own networks need root, outside a container")
    subprocess.run([ROOT / "deploy/local/install", "run", "cluster"], check=True, timeout=900)
    script = ROOT / "tests/cluster/servers"
    try:
        subprocess.run([script, "up", FOLDER], check=True, timeout=600)
        for word in shlex.split((FOLDER / "env").read_text()):
            if "=" in word:
                monkeypatch.setenv(*word.split("=", 1))
        yield
    finally:
        subprocess.run([script, "down", FOLDER], check=True, timeout=300)
        shutil.rmtree(FOLDER)


@pytest.mark.long("operations")
def test_work_resumes_after_each_failure(cluster):
    with World("long_cluster") as world:
        run_scenario(world)


@contextlib.contextmanager
def core_scenario(name):
    """Yields a FailureScenario on the core daemons. Afterwards nothing may be lost or done twice."""
    with World(name, modules=[]) as world:
        world.start_all()
        for daemon in ("stepik-sync", "boomstream-grant"):
            world.start(daemon, f"{daemon}-2")
        pairs = prepare(world, 250)
        scenario = FailureScenario(world, pairs[::-1])
        scenario.keep_passing("nothing has failed", SECONDS_BETWEEN_PASSES)
        yield scenario
        passed = set(pairs) - set(scenario.spare)
        world.assert_settled(expected=len(passed), subscriptions=len(passed), pairs=passed)


@pytest.mark.long("partitions")
def test_passes_open_during_lasting_partitions(cluster):
    """Each link is cut for two minutes in turn, and then both links of the primary's machine."""
    with core_scenario("long_partitions") as scenario:
        for link in itertools.combinations(MACHINES, 2):
            scenario.partition([link], serving=set(MACHINES) - set(link))
        primary = int(run_servers_command("primary"))
        others = set(MACHINES) - {primary}
        scenario.partition([(primary, other) for other in others], serving=others)


@pytest.mark.long("partitions")
def test_passes_open_while_the_daemons_cannot_reach_a_machine(cluster):
    """The servers see no fault, so nothing fails over. One of the three links is that to the primary."""
    with core_scenario("long_host_links") as scenario:
        for machine in MACHINES:
            scenario.partition([(machine, HOST)], serving=set(MACHINES) - {machine})


@pytest.mark.long("partitions")
def test_passes_open_after_quick_reboots(cluster):
    with core_scenario("long_reboots") as scenario:
        scenario.reboot("the primary", run_servers_command("primary"))
        scenario.reboot("the synchronous replica", scenario.replica("sync"))
        scenario.reboot("the other replica", scenario.replica("async"))
