"""The demo's fault injection, started from the sandbox's page. It breaks components and shows their detection and
recovery."""
import json
import os
import subprocess
import threading
import time

import recovery
from game_day import COMMON_SCENARIOS, run_fault_scenario
from processes import DemoError, call

PACE = 2  # seconds between simulated lesson passes
DEMO_STUDENT_ID_BASE = 10**12  # above: the students of `coursegate-ctl demo`, whose lessons nobody else passes


class FaultDrill:
    """The `system` object of game_day.py."""

    prefix = "coursegate"

    def __init__(self, system, supervisor):
        self.system, self.supervisor = system, supervisor
        self.done = set()
        self.findings = {}  # findings of coursegate-ctl doctor, by runbook section
        self.own_fault = 0  # the user may have injected other faults
        path = "/status" if "monitor" in system.modules else "/admin/problems"
        self.page = {
            "is_enabled": False,
            "sabotages": [],
            "status_page": system.resolve_placeholder("site", "web-gateway") + path,
        }
        threading.Thread(target=self.wait_for_button, daemon=True).start()

    def wait_for_button(self):
        while True:
            if self.show():
                self.run()
            time.sleep(1)

    def show(self):
        """Sends the state to the page, which loses it on a restart. Returns True if its button was pressed."""
        return (
            call("PUT", f"{self.system.resolve_placeholder('url', 'sandbox')}/control/game-day", self.page)[1] or {}
        ).get("is_requested")

    def run(self):
        self.page = {"is_enabled": True, "sabotages": [], "status_page": self.page["status_page"]}
        students = threading.Thread(target=self.simulate_students, daemon=True)
        students.start()
        for name, scenario in COMMON_SCENARIOS.items():
            row = {"what": name}
            self.page["sabotages"].append(row)
            self.show()
            try:
                steps = run_fault_scenario(scenario, self)
                row.update(noticed_after=round(next(steps)), said=self.findings[scenario.page.lower()])
                self.show()
                row["healed_after"] = round(next(steps))
            except (DemoError, subprocess.SubprocessError):
                row["is_over"] = True
        self.page["is_enabled"] = False
        students.join()
        try:
            self.page.update(zip(("passed", "lost", "twice"), recovery.count_lost_grants(self.system)))
        except DemoError:  # the demo is stopping
            pass

    # ---- students
    def simulate_students(self):
        """Passes a lesson at intervals until none are left."""
        try:
            lessons = [
                lesson["lesson"]
                for module in self.system.control("GET", f"courses/{recovery.COURSE}")["modules"]
                for lesson in module["lessons"]
                if lesson["gradable"]
            ]
            students = [
                s for s in self.system.control("GET", "progress")["students"] if s["user"] > DEMO_STUDENT_ID_BASE
            ]
            for student, lesson in [
                (s["user"], lesson) for lesson in lessons for s in students if lesson not in s["lessons"]
            ]:
                if not self.page["is_enabled"]:
                    break
                self.system.control("POST", "pass", {"user": student, "lesson": lesson})
                self.done.add((student, lesson))
                time.sleep(PACE)
        except DemoError:  # the sandbox was killed
            pass

    def passed(self):
        return set(self.done)

    def are_unlocked(self, lessons):
        return lessons <= {
            (r["user"], r["lesson"]) for r in recovery.query_rows(self.system, recovery.GRANTS) if r["is_answered"]
        }

    # ---- alerts
    def is_alert_firing(self, scenario):
        doctor = subprocess.run(
            [self.system.ctl_program, "doctor", "--json"],
            env={**os.environ, **self.system.ctl_settings()},
            capture_output=True,
            text=True,
        )
        self.findings = {
            f["runbook"].split("#")[1]: f["message"]
            for f in json.loads(doctor.stdout)["findings"]
            if scenario.about in f["message"]
        }
        return scenario.page.lower() in self.findings

    def eventually(self, limit, expectation, probe):
        ends_at = time.monotonic() + limit
        while time.monotonic() < ends_at:
            try:
                if probe():
                    return
            except DemoError:  # the database is down
                pass
            time.sleep(0.3)
        raise DemoError(f"timed out after {limit} s: {expectation}")

    # ---- fault injection
    def signal(self, name, number):
        process = (
            self.supervisor.keeper
            if name == "keep-queues"
            else next(d.process for d in self.system.daemons if d.name == name)
        )
        process.send_signal(number)

    def servers(self, verb):
        self.system.run_servers(verb)

    def eval_on_broker(self, expression):
        subprocess.run(
            [self.system.servers_program, "eval", self.system.servers_folder, expression],
            check=True,
            stdout=subprocess.DEVNULL,
        )

    def fault(self, target, kind):
        self.own_fault = self.system.control("POST", "faults", {"target": target, "kind": kind, "share": 1})["id"]

    def clear_faults(self):
        self.system.control("DELETE", f"faults/{self.own_fault}")

    def ctl(self, *args):
        self.system.ctl(*args, stdout=subprocess.DEVNULL)
