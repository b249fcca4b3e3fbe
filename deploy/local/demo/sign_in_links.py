"""Reusable sign-in links for the demo. The site's own links work once, for ten minutes."""
import http.server
import threading

FIRST_PAGES = {"author": "/admin"}


def serve_sign_in_links(port, people, make_link, pages):
    """`people` is {NAME: account}. http://127.0.0.1:port/NAME redirects to make_link(its email). After the sign-in,
    /NAME/PAGE redirects to the path pages[PAGE](). The sandbox's pages then simulate the same person."""

    class Handler(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            name, _, page = self.path.strip("/").partition("/")
            account = people.get(name)
            link = make_link(account["email"]) if account else None
            if link and page in pages:
                link += f"&next={pages[page]()}"
            elif link and name in FIRST_PAGES:
                link += f"&next={FIRST_PAGES[name]}"
            self.send_response(303 if link else 503 if account else 404)
            if link:
                self.send_header("Location", link)
                self.send_header(
                    "Set-Cookie", f"student={account['stepik_user_id']}; Path=/; SameSite=Lax"
                )  # cookies are not scoped by port
            self.send_header("Cache-Control", "no-store")
            self.end_headers()

        def log_message(self, *_):
            pass

    server = http.server.ThreadingHTTPServer(("127.0.0.1", port), Handler)
    threading.Thread(target=server.serve_forever, daemon=True).start()
