"""Anonymous visitors of the demo's pages, so that its funnels have a first step."""
import contextlib
import http.client
import urllib.parse

BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"


def add_visits(site, paths):
    """Opens each path from a loopback address of its own, because a visitor counts once a day."""
    url = urllib.parse.urlsplit(site)
    for ordinal, path in enumerate(paths, start=2):
        connection = http.client.HTTPConnection(url.hostname, url.port, 30, (f"127.0.0.{ordinal}", 0))
        with contextlib.closing(connection), contextlib.suppress(OSError):  # a lost visit only lowers a figure
            connection.request("GET", path, headers={"User-Agent": BROWSER})
            connection.getresponse().read()
