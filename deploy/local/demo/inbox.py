"""The demo's mail server: it delivers nothing, and shows each email on a page."""
import base64
import collections
import email
import email.policy
import html
import http.server
import logging
import re
import threading

from aiosmtpd.controller import Controller

PAGE = """<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark"><link rel="icon" href="data:,"><title>Mailbox</title>
<style>body {{ font: 1rem/1.5 system-ui; max-width: 40rem; margin: 2rem auto; padding: 0 1rem; overflow-wrap: anywhere }}
article {{ border-top: 1px solid gray }} article > div {{ background: #f3f5f8; margin-bottom: 1rem }}</style>
<main><h1>Mailbox</h1><p>All email that Coursegate has sent, newest first. Nothing leaves this machine. <a href="/">Refresh</a></p>{}</main></html>"""


def data_url(part):
    return f"data:{part.get_content_type()};base64,{base64.b64encode(part.get_payload(decode=True)).decode()}"


def render_email(message):
    """The HTML version with its images, and a link to each attachment."""
    body = re.search(r"<body.*?>(.*)</body>", message.get_body(("html",)).get_content(), re.S)[1]
    files = ""
    for part in message.walk():
        if part["Content-ID"]:
            body = body.replace(f"cid:{part['Content-ID'].strip('<>')}", data_url(part))
        elif name := html.escape(part.get_filename("")):
            files += f' · <a download="{name}" href="{data_url(part)}">{name}</a>'
    subject, to = html.escape(message["Subject"]), html.escape(message["To"])
    return f"<article><h2>{subject}</h2><p>To {to}{files}</p><div>{body}</div></article>"


def start_mailbox(smtp_port, page_port):
    """Both servers end with the process."""
    messages = collections.deque(maxlen=1000)

    class Mailbox:
        async def handle_DATA(self, _server, _session, envelope):
            messages.appendleft(render_email(email.message_from_bytes(envelope.content, policy=email.policy.default)))
            return "250 OK"

    class Page(http.server.BaseHTTPRequestHandler):
        def do_GET(self):
            self.send_response(200)
            self.send_header("Content-Type", "text/html; charset=utf-8")
            self.send_header("Cache-Control", "no-store")
            self.send_header("Content-Security-Policy", "default-src 'none'; img-src data:; style-src 'unsafe-inline'")
            self.end_headers()
            self.wfile.write(PAGE.format("".join(list(messages))).encode())

        def log_message(self, *_):
            pass

    logging.getLogger("mail.log").setLevel(logging.ERROR)
    Controller(Mailbox(), hostname="127.0.0.1", port=smtp_port, server_hostname="demo", ready_timeout=30).start()
    threading.Thread(
        target=http.server.ThreadingHTTPServer(("127.0.0.1", page_port), Page).serve_forever, daemon=True
    ).start()
