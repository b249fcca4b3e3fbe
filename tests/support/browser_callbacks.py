"""Lets a browser's script call functions of the Python test that runs it, at the moment that the script chooses."""
import contextlib
import http.server
import json
import threading
import traceback


@contextlib.contextmanager
def serve_callbacks(actions):
    """Yields a URL. POST /NAME there calls actions[NAME], and responds with the result as JSON, or with 500 and the
    traceback."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_POST(self):
            try:
                status, body = 200, json.dumps(actions[self.path[1:]](), default=str)
            except Exception:  # the script fails with the reason
                status, body = 500, traceback.format_exc()
            self.send_response(status)
            self.end_headers()
            self.wfile.write(body.encode())

        def log_message(self, *_):
            pass

    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
