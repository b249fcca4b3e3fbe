"""The demo's live lesson: the origin, an edge, and services/stage/media/demo-stream, which sends the video."""
import shutil
import subprocess
import threading

import services
from container import reserve_public_port
from processes import Daemon, spawn_process, reserve_port

MEDIA = services.ROOT / "services" / "stage" / "media"


class Media:
    """The origin and one edge. `for_program` holds the matching settings for stage and web-gateway."""

    def __init__(self, folder, token):
        self.folder, self.token = folder / "media", token
        self.gate_port, self.origin_port = map(reserve_port, (8103, 8104))
        self.edge_port, self.rtmp_port = map(reserve_public_port, (8105, 1935))
        self.rtmp_inner_port, self.rtmp_health_port = map(reserve_port, (1937, 1938))
        edge, rtmp = f"http://127.0.0.1:{self.edge_port}", f"rtmp://127.0.0.1:{self.rtmp_port}/live"
        self.for_program = {
            "web-gateway": {"MEDIA_URL": edge},
            "stage": {
                "MEDIA_URL": edge,
                "ORIGIN_URL": f"http://127.0.0.1:{self.origin_port}",
                "RTMP_URL": rtmp,
                "ORIGIN_RTMP_URL": rtmp,
                "MEDIA_DIR": str(self.folder / "files"),
            },
        }

    def start(self, path, logs):
        """Returns both as Daemons. `path` is the value of PATH."""
        shutil.rmtree(self.folder, ignore_errors=True)  # its recordings belong to a database that is gone
        common = {"PATH": path, "MEDIA_TOKEN": self.token, "GATE_ADDRESS": f"127.0.0.1:{self.gate_port}"}
        own = {
            "origin": {
                "MEDIA_DIR": str(self.folder / "files"),
                "ORIGIN_PORT": str(self.origin_port),
                "ADMIN_PORT": str(self.origin_port),
                "RTMP_HOST": "127.0.0.1",
                "RTMP_PORT": str(self.rtmp_port),
                "RTMP_INTERNAL_PORT": str(self.rtmp_inner_port),
                "RTMP_HEALTH_PORT": str(self.rtmp_health_port),
            },
            "edge": {
                "ORIGIN_ADDRESS": f"127.0.0.1:{self.origin_port}",
                "EDGE_PORT": str(self.edge_port),
                "ADMIN_PORT": str(self.edge_port),
                "EDGE_WORKERS": "1",
            },
        }
        return [
            Daemon(
                MEDIA / "coursegate-media",
                {**common, **settings, "RUNTIME_DIRECTORY": str(self.folder / role)},
                logs / f"{role}.log",
                role,
            )
            for role, settings in own.items()
        ]


class Lesson:
    """Keeps a lesson live. `fill(show_id)` is called for each new one; `show_id` is the latest."""

    def __init__(self, environment, log, fill):
        self.show_id, self.has_begun = None, threading.Event()
        with open(log, "ab") as errors:
            self.process = spawn_process(
                [MEDIA / "demo-stream"], env=environment, stdout=subprocess.PIPE, stderr=errors, text=True
            )
        threading.Thread(target=self.follow, args=[fill], daemon=True).start()

    def follow(self, fill):
        for line in self.process.stdout:
            self.show_id = line.strip()
            fill(self.show_id)
            self.has_begun.set()

    def stop(self):
        self.process.terminate()
        self.process.wait()
