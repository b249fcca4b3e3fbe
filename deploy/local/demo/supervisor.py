"""Supervises a running demo: restarts dead processes and counts lost grants. A signal's exception ends it."""
import os
import pathlib
import signal
import time

from channels import restore_channels
import recovery
from processes import DemoError, spawn_process, print_line

RECOVERY_TIMEOUT = 30  # seconds allowed for work in progress to finish after a kill


class Supervisor:
    def __init__(self, system):
        self.system = system
        self.watch = None  # prints each grant
        self.keeper = None  # restores lost exchanges and queues
        self.restarting = []  # daemons that were started again and are not ready yet
        self.count_until = 0  # deadline for the final count of losses; 0: already reported

    def run_forever(self):
        while True:
            self.poll()
            time.sleep(0.2)

    def poll(self):
        self.check_servers()
        self.check_daemons()
        if self.count_until and not self.restarting:
            self.report_losses()
        if self.keeper is None or self.keeper.poll() is not None:
            with open(self.system.logs / "keep-queues.log", "ab") as log:
                self.keeper = spawn_process(
                    [self.system.ctl_program, "keep-queues"],
                    stdout=log,
                    stderr=log,
                    env={
                        **os.environ,
                        "AMQP_URL": self.system.resolve_placeholder("broker", "admin"),
                        "MODULES": ",".join(self.system.modules),
                    },
                )
        if self.watch is None or self.watch.poll() is not None:  # it exits if the site is down for some seconds
            with open(self.system.logs / "watch.log", "wb") as log:
                self.watch = spawn_process(
                    [self.system.ctl_program, "watch"], env={**os.environ, **self.system.ctl_settings()}, stderr=log
                )

    def mute(self):
        """No grants are printed until the next poll()."""
        self.watch.terminate()
        self.watch.wait()

    def check_servers(self):
        for name, verb, pid_file in (
            ("PostgreSQL", "start-database", "pg/postmaster.pid"),
            ("RabbitMQ", "start-broker", "rabbit/pid"),
        ):
            if is_killed(self.system.servers_folder / pid_file):
                print_line(f"\n{name} was killed; restarting")
                time.sleep(1)  # PostgreSQL does not start while children of the killed one hold its memory
                self.system.run_servers(verb)
                print_line(f"{name} is back")
                self.count_until = time.monotonic() + RECOVERY_TIMEOUT

    def check_daemons(self):
        for daemon in self.system.daemons:
            if daemon.has_ended():
                print_line(f"\n{daemon.name} {daemon.describe_exit()}; restarting")
                if sum(time.monotonic() - at < 30 for at in daemon.starts) > 5:
                    raise DemoError(f"{daemon.name} keeps crashing. {daemon.log_tail()}")
                if daemon.name == "sandbox":
                    self.signal_stepik_sync(signal.SIGSTOP)
                daemon.start()
                self.restarting = [*(d for d in self.restarting if d is not daemon), daemon]
        for daemon in [d for d in self.restarting if d.is_ready()]:
            if daemon.name == "sandbox" and not self.try_restore_sandbox():
                continue
            self.restarting.remove(daemon)
            print_line(f"{daemon.name} is ready after {daemon.age():.1f} s")
            self.count_until = time.monotonic() + RECOVERY_TIMEOUT

    def try_restore_sandbox(self):
        try:
            students, passes = recovery.restore_sandbox(self.system)
            restore_channels(self.system)
        except DemoError as error:  # our side is down too; retry soon
            if next(d for d in self.restarting if d.name == "sandbox").age() < RECOVERY_TIMEOUT:
                return False
            self.signal_stepik_sync(signal.SIGCONT)
            print_line(f"the sandbox lost its state, which could not be restored: {error}")
            return True
        self.signal_stepik_sync(signal.SIGCONT)
        print_line(f"the sandbox lost its state; restored {students} students with {passes} passed lessons")
        return True

    def signal_stepik_sync(self, number):
        """A briefly empty gradebook would mark all students as having left."""
        for daemon in self.system.daemons:
            if daemon.name == "stepik-sync":
                daemon.process.send_signal(number)

    def report_losses(self):
        is_last = time.monotonic() > self.count_until
        try:
            passed, missing, twice = recovery.count_lost_grants(self.system)
        except DemoError as error:
            if is_last:
                print_line(f"could not check for lost grants: {error}")
                self.count_until = 0
            return
        if is_last or not missing:
            print_line(
                f"lost: {missing or 'nothing'}. Passed on Stepik: {passed} lessons; unlocked: {passed - missing}; duplicate requests: {twice}"
            )
            self.count_until = 0


def is_killed(pid_file):
    """A server that shuts down cleanly removes its pid file."""
    try:
        pid = pid_file.read_text().split()[0]
    except (OSError, IndexError):
        return False
    try:
        return not pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()  # a zombie has none
    except OSError:
        return True
