"""What a viewer of a real stream of 0.5 Mbit/s costs: at an edge, at the same nginx without the gate, and at stage
and PostgreSQL; by HTTPS at an edge with and without the gate, and at the nginx of deploy/production. Then how
many viewers one edge and two edges serve, each held to a share of a core instead of a machine of its own; that
part needs root. wrk simulates the viewers. VIEWERS sets another size. A build with sanitizers prints the figures
and does not check them."""
import contextlib
import os
import pathlib
import re
import shutil
import statistics
import subprocess

import pytest

from support.box_office import add_person, buy
from support.media import PROGRAM, Encoder, write_certificate
from support.programs import is_sanitized
from support.proxies import production_nginx
from support.stage import add_live_show, go_live, live_school, ingest_url
from support.viewers import create_viewers
from support.world import World, call, eventually, free_port, wait

pytestmark = [pytest.mark.long("live"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]

VIEWERS = int(os.environ.get("VIEWERS", 2000))
WARM_SECONDS, SECONDS, ROUNDS = 5, 12, 3
SHARE = 0.08  # of a core, for each edge: two such edges and their viewers fit beside each other on two cores
CACHES = pathlib.Path(f"/dev/shm/coursegate-edges-{os.getpid()}")
# wrk sends no request before it has finished all handshakes. With OpenSSL's defaults it offers X25519, as browsers do.
# Where the system prefers P-384, a thousand handshakes outlast nginx's client_header_timeout.
WRK_ENVIRONMENT = {**os.environ, "OPENSSL_CONF": os.devnull}

# Each connection asks twice a second, as a player does: for the playlist, and for the newest segment.
VIEWER = """
local viewers, asked, segment, looked = {}, 0, nil, 0
function init(args)
  for line in io.lines(args[1]) do table.insert(viewers, {line:match("(%S+) (%S+)")}) end
  playlist = args[2]
end
function delay() return math.random(400, 600) end
function request()
  if looked ~= os.time() then
    local file = io.open(playlist)
    looked, segment = os.time(), file:read("*a"):match("(%d+%.ts)%s*$")
    file:close()
  end
  asked = asked + 1
  local n, round = asked % #viewers + 1, math.floor(asked / #viewers)
  local file = (n + round) % 2 == 0 and "index.m3u8" or segment
  return wrk.format("GET", viewers[n][1] .. file, {["X-Forwarded-For"] = viewers[n][2]})
end
"""


def pid_with_children(pid):
    return [pid, *map(int, pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split())]


def cpu_seconds(pids):
    """By process id, of the processes that still run."""
    nanoseconds = {}
    for pid in pids:
        with contextlib.suppress(OSError):  # a connection to PostgreSQL has ended
            if threads := list(pathlib.Path(f"/proc/{pid}/task").glob("*/schedstat")):
                nanoseconds[pid] = sum(int(path.read_text().split()[0]) for path in threads)
    return {pid: used / 1e9 for pid, used in nanoseconds.items()}


def watch(school, show, audiences, watched=(), is_too_many=False):
    """`audiences` is {an edge's URL: its viewers}. Returns how many viewers each edge serves fully, the bits a
    second, and the cores that each list of processes in `watched` uses. A failed request is an error, unless the
    edges get too many on purpose."""
    folder, runs = school.world.log_dir, []
    offsets = {path: path.stat().st_size for path in folder.glob("*.failures")}
    (folder / "viewer.lua").write_text(VIEWER)
    for n, (url, viewers) in enumerate(audiences.items()):
        (folder / f"viewers{n}").write_text(
            "".join(f"/media/{viewer.token}/{viewer.show_id}/ {viewer.address}\n" for viewer in viewers)
        )
        runs.append(
            subprocess.Popen(
                [
                    "prlimit",
                    "--nofile=20000",
                    "wrk",
                    "-t1",
                    f"-c{len(viewers)}",
                    f"-d{WARM_SECONDS + SECONDS}s",
                    "--timeout",
                    "20s",
                    "-s",
                    folder / "viewer.lua",
                    url,
                    "--",
                    folder / f"viewers{n}",
                    school.media.folder / "hls" / show["show_id"] / "index.m3u8",
                ],
                env=WRK_ENVIRONMENT,
                stdout=subprocess.PIPE,
                text=True,
            )
        )
    wait(WARM_SECONDS)
    before = [cpu_seconds(pids) for pids in watched]
    wait(SECONDS - 1)
    cores = [
        sum(now - started_at[pid] for pid, now in cpu_seconds(started_at).items()) / (SECONDS - 1)
        for started_at in before
    ]
    served, bits = [], 0
    for output in [run.communicate(timeout=120)[0] for run in runs]:
        failed = re.search(r"Non-2xx.*: (\d+)", output)
        if not is_too_many:
            assert (
                not failed and "Socket errors" not in output
            ), f"viewers were refused or cut off:\n{output}{failures_since(offsets)}"
        requests = float(re.search(r"Requests/sec: +([\d.]+)", output)[1]) - int(failed[1] if failed else 0) / (
            WARM_SECONDS + SECONDS
        )
        served.append(requests / 2)
        amount, unit = re.search(r"Transfer/sec: +([\d.]+)([KMG])B", output).groups()
        bits += 8 * float(amount) * 1024 ** ("KMG".index(unit) + 1)
    return served, bits, cores


def failure_log(school, name):
    """nginx directives that write each failed request and nginx's reason to NAME.failures. 000 and 499: wrk left."""
    path = school.world.log_dir / f"{name}.failures"
    return f"""
        map $status $has_failed {{ default 1; 000 0; 200 0; 204 0; 301 0; 499 0; }}
        log_format failed '$time_iso8601 *$connection $status $uri seconds=$request_time upstream=$upstream_status'
            ' connect=$upstream_connect_time cache=$upstream_cache_status limit=$limit_conn_status';
        access_log {path} failed if=$has_failed;
        error_log {path} error;"""


def failures_since(offsets):
    """The first new lines of each log. `offsets` has their earlier sizes."""
    return "\n".join(
        f"{path.name}: {line}"
        for path, offset in offsets.items()
        for line in path.read_bytes()[offset:].decode().splitlines()[:60]
    )


def start_edge(school, name, has_gate=True, **settings):
    """With a log of failures, and with its cache in memory, as in the package and in Compose."""
    copy = shutil.copytree(PROGRAM.parent, school.world.log_dir / f"{name}-program")
    program, configuration = copy / PROGRAM.name, copy / "edge.conf"
    program.write_text(program.read_text().replace("access_log off;", ""))
    text = configuration.read_text().replace("\n  server {", failure_log(school, name) + "\n  server {")
    configuration.write_text(text if has_gate else text.replace("auth_request /may-watch;", ""))
    return school.media.start_edge(name, program=program, RUNTIME_DIRECTORY=f"{CACHES}/{name}", **settings)


def measure_costs(school, show, peer):
    """Returns the cores that one viewer takes: in all, and at the edge."""
    world = school.world
    edge, stage, origin, other = (
        pid_with_children(world.processes[name].pid) for name in ("edge", "stage", "origin", "peer")
    )
    viewers, rounds = create_viewers(school, show, VIEWERS), []
    for _ in range(ROUNDS):  # in turns, so that the machine's noise affects both
        database = [
            pid
            for pid, in world.sql(
                "select pid from pg_stat_activity where datname = current_database() and usename = 'coursegate_stage'"
            )
        ]
        (served,), bits, cores = watch(school, show, {school.media.edge_url: viewers}, (edge, stage, database, origin))
        (served_by_peer,), _, (peers_cores,) = watch(school, show, {peer: viewers}, (other,))
        rounds.append([bits / served, *(used / served for used in cores), peers_cores / served_by_peer])
    bits, *ours, peers = map(statistics.median, zip(*rounds))
    print(
        f"{VIEWERS} viewers at {bits / 1e6:.2f} Mbit/s each, % of a core a viewer: edge {ours[0]:.4%},"
        f" stage {ours[1]:.4%}, "
        f"PostgreSQL {ours[2]:.4%}, origin {ours[3]:.4%}; together {sum(ours):.4%} (ceiling 0.03 %)"
    )
    print(
        f"viewers for one core: edge {1 / ours[0]:.0f}, stage {1 / ours[1]:.0f}, PostgreSQL {1 / ours[2]:.0f};"
        f" for 1 Gbit/s: {1e9 / bits:.0f}"
    )
    print(f"without the gate {1 / peers:.0f}: with the gate {peers / ours[0]:.2f} of that by plain HTTP", flush=True)
    return sum(ours), ours[0]


def measure_https(school, show):
    """Returns the viewers of an edge with the gate, as a share of those of the same nginx without the gate."""
    world, folder, plain, secure = school.world, school.world.log_dir, free_port(), free_port()
    write_certificate(folder)
    proxy = production_nginx(
        folder,
        plain,
        secure,
        ("edge:8105", school.media.edge_url.removeprefix("http://")),
        ("$remote_addr", "$http_x_forwarded_for"),
        ("error_log stderr emerg;", failure_log(school, "proxy")),
    )
    world.start_program("proxy", ["prlimit", "--nofile=20000", *proxy], None)
    eventually(60, "the proxy responds", lambda: call(f"http://127.0.0.1:{plain}", "GET", "/")[0] == 301)
    (served,), _, (proxy, edge) = watch(
        school,
        show,
        {f"https://127.0.0.1:{secure}": create_viewers(school, show, VIEWERS // 2)},
        [pid_with_children(world.processes[name].pid) for name in ("proxy", "edge")],
    )
    print(f"by HTTPS, viewers for one core of proxy and edge: {served / (proxy + edge):.0f}", flush=True)

    certificate = {"EDGE_CERTIFICATE": str(folder / "fullchain.pem"), "EDGE_KEY": str(folder / "privkey.pem")}
    urls = {
        "secure": start_edge(school, "secure", **certificate),
        "secure-peer": start_edge(school, "secure-peer", has_gate=False, **certificate),
    }
    audiences = {url.replace("http:", "https:"): create_viewers(school, show, VIEWERS // 2) for url in urls.values()}
    rounds = []
    for _ in range(ROUNDS):  # side by side, so that the machine's noise affects both
        served, _, cores = watch(
            school, show, audiences, [pid_with_children(world.processes[name].pid) for name in urls]
        )
        rounds.append([count / used for count, used in zip(served, cores)])
    ours, peers, share = map(statistics.median, zip(*[(gated, bare, gated / bare) for gated, bare in rounds]))
    print(
        f"by HTTPS, viewers for one core of an edge: {ours:.0f}, without the gate {peers:.0f}:"
        f" {share:.2f} of that (floor 0.8)",
        flush=True,
    )
    return share


@contextlib.contextmanager
def cpu_limited_cgroup(pids):
    """A control group of version 1 or 2, whose processes get SHARE of a core."""
    root = pathlib.Path("/sys/fs/cgroup")
    is_version_1 = (root / "cpu" / "cpu.cfs_quota_us").exists()
    group = (root / "cpu" if is_version_1 else root) / f"coursegate-edge-{pids[0]}"
    group.mkdir()
    try:
        (group / ("cpu.cfs_quota_us" if is_version_1 else "cpu.max")).write_text(str(int(SHARE * 100_000)))
        for pid in pids:
            (group / "cgroup.procs").write_text(str(pid))
        yield
    finally:
        for pid in (group / "cgroup.procs").read_text().split():
            (group.parent / "cgroup.procs").write_text(pid)
        group.rmdir()


def measure_two_edges(school, show, peer, cores_a_viewer):
    """Each edge gets more viewers than it can serve. Returns how many times the viewers of one edge two edges serve.
    A busier machine makes each request more expensive. So the edge without the gate works beside the single edge,
    and is not counted."""
    urls = [school.media.edge_url, start_edge(school, "second")]
    audiences = {url: create_viewers(school, show, int(1.5 * SHARE / cores_a_viewer)) for url in urls}
    with contextlib.ExitStack() as limits:
        for name in ("edge", "second", "peer"):
            limits.enter_context(cpu_limited_cgroup(pid_with_children(school.world.processes[name].pid)))
        single = {urls[0]: audiences[urls[0]], peer: audiences[urls[1]]}
        rounds = [
            [
                watch(school, show, single, is_too_many=True)[0][0],
                sum(watch(school, show, audiences, is_too_many=True)[0]),
            ]
            for _ in range(ROUNDS)
        ]
    one, two = map(statistics.median, zip(*rounds))
    print(
        f"edges with {SHARE} of a core each, asked by {len(audiences[urls[0]])} viewers each: one serves {one:.0f},"
        f" two serve {two:.0f}: "
        f"{two / one:.2f} times (floor 1.9)"
    )
    assert one <= 0.9 * len(
        audiences[urls[0]]
    ), "one edge has served nearly all of its viewers, so its limit was not measured"
    return two / one


@pytest.fixture(autouse=True)
def caches():
    CACHES.mkdir(mode=0o700)
    yield
    shutil.rmtree(CACHES)


def test_viewers_are_cheap_and_edges_scale():
    with World("live_edges") as world:
        school = live_school(world)
        world.stop("edge")
        school.media.edge_url = start_edge(school, "edge")
        show = add_live_show(school, ticket_types=(("Эфир", "0", None),))
        buy(school, add_person(school), show)
        # With sound and the segments' own overhead, this makes 0.5 Mbit/s.
        steady_rate = ("-b:v", "420k", "-minrate", "420k", "-maxrate", "420k", "-bufsize", "420k", "-nal-hrd", "cbr")
        go_live(school, show)
        with Encoder(ingest_url(school, show), more=steady_rate):
            eventually(
                60, "the stream has a playlist", (school.media.folder / "hls" / show["show_id"] / "index.m3u8").exists
            )
            peer = start_edge(school, "peer", has_gate=False)
            in_all, at_edge = measure_costs(school, show, peer)
            share = measure_https(school, show)
            can_limit = os.access("/sys/fs/cgroup", os.W_OK)
            speedup = measure_two_edges(school, show, peer, at_edge) if can_limit else None
        world.assert_no_crashes()
        if is_sanitized("stage"):
            print("built with sanitizers: not judged")
        else:
            assert in_all <= 0.0003
            assert share >= 0.8
            assert not can_limit or speedup >= 1.9
        if not can_limit:
            print("two edges were not measured: this user may not make control groups")
