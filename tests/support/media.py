"""The real origin and edges of a world (services/stage/media), and ffmpeg instead of OBS."""
import os
import signal
import subprocess

from support import programs
from support.world import ROOT, call, eventually, free_port

PROGRAM = ROOT / "services" / "stage" / "media" / "coursegate-media"


def write_certificate(folder):
    """Returns the paths of a new self-signed certificate and its key. RSA handshakes would distort measurements."""
    certificate, key = str(folder / "fullchain.pem"), str(folder / "privkey.pem")
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=localhost".split()
    subprocess.run([*request, "-keyout", key, "-out", certificate], check=True, capture_output=True, timeout=60)
    return certificate, key


class Media:
    """Its nginx processes belong to the world, which stops them. Make it before stage and web-gateway start, and
    give them `for_stage` and `for_gateway`. The edges trust X-Forwarded-For, so a test may be a viewer at any
    address."""

    def __init__(self, world):
        self.world = world
        self.folder = world.log_dir / "media"
        self.token = world.resolve_placeholder("secret", "MEDIA_TOKEN")
        self.gate_port, self.origin_port, self.rtmp_port = free_port(), free_port(), free_port()
        self.origin_url = f"http://127.0.0.1:{self.origin_port}"
        self.rtmp_url = f"rtmp://127.0.0.1:{self.rtmp_port}/live"
        self.start_origin()
        self.edge_url = self.start_edge()
        self.for_gateway = {"MEDIA_URL": self.edge_url}
        self.for_stage = {
            "MEDIA_URL": self.edge_url,
            "MEDIA_CALLBACK_PORT": str(self.gate_port),
            "ORIGIN_URL": self.origin_url,
            "RTMP_URL": self.rtmp_url,
            "MEDIA_DIR": str(self.folder),
            "ORIGIN_RTMP_URL": self.rtmp_url,
            "RECORDING_MIN_FREE_PERCENT": "0",
        }  # the machine's disk may be nearly full

    def start_origin(self, **settings):
        self._start(
            "origin",
            "origin",
            self.origin_port,
            MEDIA_DIR=str(self.folder),
            ORIGIN_PORT=str(self.origin_port),
            RTMP_HOST="127.0.0.1",
            RTMP_PORT=str(self.rtmp_port),
            RTMP_INTERNAL_PORT=str(free_port()),
            RTMP_HEALTH_PORT=str(free_port()),
            PATH=f"{programs.program('stage').parent}:{os.environ['PATH']}",
            **settings,
        )

    def start_edge(self, name="edge", port=None, **settings):
        """Returns the edge's URL."""
        port = port or free_port()
        self._start(
            "edge",
            name,
            port,
            **{
                "EDGE_PORT": str(port),
                "EDGE_WORKERS": "1",
                "TRUSTED_PROXIES": "127.0.0.1",
                "ORIGIN_ADDRESS": f"127.0.0.1:{self.origin_port}",
                **settings,
            },
        )
        return f"http://127.0.0.1:{port}"

    def workers(self, name, title="nginx: worker"):
        """The process IDs within one origin or edge."""
        search = ["pgrep", "-s", str(self.world.processes[name].pid), "-f", f"^{title}"]
        return [int(pid) for pid in subprocess.run(search, capture_output=True, timeout=60).stdout.split()]

    def kill(self, name):
        """kill -9 of nginx with its workers."""
        process = self.world.processes.pop(name)
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()

    def _start(self, role, name, port, program=PROGRAM, **settings):
        env = {
            "PATH": os.environ["PATH"],
            "MEDIA_TOKEN": self.token,
            "GATE_ADDRESS": f"127.0.0.1:{self.gate_port}",
            "RUNTIME_DIRECTORY": str(self.world.log_dir / f"{name}.run"),
            **settings,
        }
        self.world.start_program(name, [program, role], env)
        ready = 400 if "EDGE_CERTIFICATE" in settings else 204  # plain HTTP at a port for HTTPS
        eventually(60, f"{name} answers", lambda: call(f"http://127.0.0.1:{port}", "GET", "/ready")[0] == ready)


class Encoder:
    """ffmpeg that sends a small test video and a tone to `url` (server and key, as the author's page gives
    them), until the `with` block ends. `source` is a lavfi graph instead of the video; `more` are further options
    of the output. A `speed` below 1 is an overloaded computer.
    """

    def __init__(self, url, size="320x180", rate=15, keyframe_seconds=1, source=None, more=(), speed=1):
        self.process = subprocess.Popen(
            [
                "ffmpeg",
                "-nostdin",
                "-loglevel",
                "error",
                "-readrate",
                str(speed),
                "-f",
                "lavfi",
                "-i",
                source or f"testsrc2=size={size}:rate={rate}",
                "-readrate",
                str(speed),
                "-f",
                "lavfi",
                "-i",
                "sine=frequency=440:sample_rate=48000",
                "-c:v",
                "libx264",
                "-preset",
                "ultrafast",
                "-tune",
                "zerolatency",
                "-threads",
                "1",
                "-pix_fmt",
                "yuv420p",
                "-bf",
                "0",
                "-g",
                str(rate * keyframe_seconds),
                "-sc_threshold",
                "0",
                "-c:a",
                "aac",
                "-b:a",
                "32k",
                *more,
                "-f",
                "flv",
                url,
            ],
            stderr=subprocess.DEVNULL,
        )

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.kill()

    def kill(self):
        self.process.kill()
        self.process.wait()

    def hang(self):
        """The connection stays open, and nothing comes any more."""
        self.process.send_signal(signal.SIGSTOP)

    def is_refused(self):
        """Whether ffmpeg has exited, as it does when the origin rejects or drops it."""
        return self.process.poll() is not None
