"""A camera films 18 real tickets with a network and 18 without: printed, blurred and photographed. Each is read, and
the coloured result is shown within 300 ms of its first frame. jsQR gets the same blurred frames. Then two phones without a
network check in 300 tickets, a tenth of them at both entrances: the report lists exactly those. TICKETS sets
another size. A build with sanitizers prints the times and does not check them."""
import json
import os
import random
import tempfile

import pytest

from support.box_office import add_show
from support.check_in import add_entrance, buy_ticket_codes, ticket_number, print_ticket, check_in_report
from support.programs import is_sanitized
from support.school import School
from support.world import World

pytestmark = [pytest.mark.long("shows"), pytest.mark.optimised, pytest.mark.timeout(20 * 60)]

TICKETS = int(os.environ.get("TICKETS", 300))
FILMED = 3 * max(1, min(6, TICKETS // 50))


def test_check_in_reads_every_code_and_reports_duplicates():
    with World("shows_entrance") as world, tempfile.TemporaryDirectory() as folder:
        school = School(world, daemons=("box-office", "billing", "telegram-bot"))
        show = add_show(school, hours=2)
        filmed = [buy_ticket_codes(school, show, 1, "Гость", f"N{ordinal}N")[0] for ordinal in range(2 * FILMED)]
        codes = [code for _ in range(TICKETS // 10) for code in buy_ticket_codes(school, show, 10)]
        twice = random.sample(codes, len(codes) // 10)
        once = [code for code in codes if code not in twice]
        # Ten tickets are also scanned again at the same entrance, which must not be listed as a duplicate.
        queues = [random.sample(queue, len(queue)) for queue in (once[0::2] + twice + once[0:20:2], once[1::2] + twice)]
        figures = json.loads(
            school.browse(
                "scanner_latency.mjs",
                links=[add_entrance(world, show, title) for title in ("A", "B")],
                film=f"{folder}/film.mjpeg",
                papers=[print_ticket(world, code, folder) for code in filmed],
                queues=queues,
            )
        )
        for label, times in figures["times"].items():
            times.sort()
            print(
                f"{label}: {len(times)} scans, to the result: median {times[len(times) // 2]:.0f} ms,"
                f" at most {times[-1]:.0f} ms"
            )
        print(
            f"jsQR read {figures['jsQR']['read']} of the {figures['jsQR']['of']} blurred codes,"
            f" in {figures['jsQR']['ms']:.0f} ms a frame"
        )
        report = check_in_report(world, show)
        listed = sorted(
            duplicate["number"]
            for duplicate in report["duplicates"]
            if {duplicate["entrance"], duplicate["first_entrance"]} == {"A", "B"}
        )
        print(
            f"{sum(map(len, queues))} scans merged: {report['checked_in']} came in,"
            f" {len(report['duplicates'])} duplicates listed of {len(twice)}",
            flush=True,
        )
        assert (
            listed == sorted(map(ticket_number, twice))
            and len(listed) == len(report["duplicates"])
            and report["checked_in"] == len(codes + filmed)
        ), f"the report is wrong: {report}"
        world.assert_no_crashes()
        if not is_sanitized("box-office"):
            assert max(map(max, figures["times"].values())) <= 300, "the goal is 300 ms"
