"""Follows the links of the site and of the Mini App without a browser."""
import hashlib
import hmac
import html
import json
import re
import time
import urllib.parse
import urllib.request

from support import slices
from support.world import BOT_TOKEN, ROOT

SEARCHES = ("Student", "student.4711@example.org")  # One finds everyone, and the other finds one person.
MAX_OPTIONS = 8  # A longer list of a filter holds values of one kind, such as the audit log's actions.


def without_ids(text):
    """Two links or buttons that differ only in ids and numbers lead to the same statements."""
    return re.sub(r"[0-9a-f-]{36}|[A-Za-z0-9+/]{22,}|\d+", "#", text)


def filter_and_page_urls(page, url):
    """The URLs of the page's filters, searches and further pages."""
    for link in re.findall(r'href="((?:/admin[^"?]*)?\?[^"#]+)', page):
        yield urllib.parse.urljoin(url, html.unescape(link))
    for attributes, form in re.findall(r'<form(?![^>]*method="post")([^>]*)>(.*?)</form>', page, re.DOTALL):
        action = re.search(r'action="([^"?#]+)', attributes)
        hidden = dict(re.findall(r'type="hidden" name="(\w+)" value="([^"]*)"', form))
        choices = [(name, SEARCHES) for name in re.findall(r'<input(?=[^>]*type="search")[^>]* name="(\w+)"', form)]
        for name, options in re.findall(r'<select[^>]* name="(\w+)"(.*?)</select>', form, re.DOTALL):
            choices.append((name, re.findall(r'value="([^"]+)"', options)[:MAX_OPTIONS]))
        for name, values in choices:
            for value in values:
                query = urllib.parse.urlencode({**hidden, name: value})
                yield f"{html.unescape(action[1]) if action else url.partition('?')[0]}?{query}"


def features_of(url):
    """A URL is worth opening if it has a query parameter that its page has not been opened with yet."""
    path, _, query = url.partition("?")
    page = tuple(map(without_ids, path.split("/")))
    return {(page, name, without_ids(value)) for name, value in urllib.parse.parse_qsl(query)}


def page_routes(modules=None):
    """The paths of all GET routes outside the API, for the core and `modules` (None: all)."""
    routes = re.findall(r'\{"GET", "([^"]+)"', (ROOT / "services/web-gateway/routes.cpp").read_text())
    for declared in slices.declarations(modules).values():
        for route in declared.get("routes", []):
            if route["method"] == "GET" and route["for"] not in ("tools", "providers"):
                routes += [route["path"], "/app/parts" + route["path"]] if route.get("app") else [route["path"]]
    return [path for path in routes if not path.startswith("/v1/")]


def matches(route, url):
    return re.fullmatch(re.sub(r"\{\w+\}", "[^/]+", route), url.partition("?")[0])


class SiteCrawler:
    """Opens one link of each kind as a Visitor. `opened` collects the URLs that worked, and `problems` the rest."""

    def __init__(self, visitor):
        self.site, self.opened, self.problems = visitor.site, set(), []
        self._seen, self._headers = set(), {"Accept": "text/html"}
        self._opener = urllib.request.OpenerDirector()  # It follows no redirect and raises for no status.
        self._opener.add_handler(urllib.request.HTTPHandler())
        self._opener.add_handler(urllib.request.HTTPCookieProcessor(visitor.cookies))

    def follow(self, link, source=None):
        """Opens `link` and all that it leads to. A link that no `source` has offered may be rejected, but must not
        fail."""
        pending = [(link, source)]
        while pending:
            link, source = pending.pop()
            url = self._local(link)
            if url is None or self._kinds_of(url) <= self._seen:
                continue
            status, headers, page = self._request("GET", url)
            if 400 <= status < 500 and status != 429 and not source:
                pending += self._links_on(page, url)
                continue
            self._seen |= self._kinds_of(url)
            if status >= 400:
                self.problems.append(f"{url} responds with {status} (from {source})")
            elif "Location" in headers:
                pending.append((urllib.parse.urljoin(url, headers["Location"]), source and url))
            else:
                self.opened.add(url)
                pending += self._links_on(page, url)

    def has_route(self, method, url):
        """Asks the router, which lists a path's methods when it rejects another one. So nothing is changed."""
        return method in self._request("OPTIONS", url)[1].get("Allow", "")

    def _links_on(self, page, url):
        """Returns (link, url) for each link and filter of the page. Checks the actions of its forms, too."""
        for tag, action in re.findall(r'(<(?:form|button)[^>]* (?:form)?action="([^"]+)[^>]*)', page):
            is_post = 'method="post"' in tag or (tag.startswith("<button") and 'method="get"' not in tag)
            method, target = ("POST", self._action) if is_post else ("GET", self._local)
            action = target(html.unescape(action))
            if action and (kind := (method, without_ids(action))) not in self._seen:
                self._seen.add(kind)
                if not self.has_route(method, action):
                    self.problems.append(f"no route takes the form {method} {action} (from {url})")
        links = re.findall(r' (?:href|src)="([^"#]+)', page)
        links = [*map(html.unescape, links), *filter_and_page_urls(page, url)]
        return [(urllib.parse.urljoin(url, link), url) for link in links]

    def _local(self, link):
        """The URL to request for a link, or None if it leaves the site."""
        url = link.removeprefix(self.site).partition("#")[0]
        return url if url.startswith("/") else None

    _action = _local

    @staticmethod
    def _kinds_of(url):
        return features_of(url) or {tuple(map(without_ids, url.split("/")))}

    def _request(self, method, url):
        """Returns the status, the headers and the HTML. An event stream never ends, so no other body is read."""
        request = urllib.request.Request(self.site + url, headers=self._headers, method=method)
        with self._opener.open(request, timeout=120) as response:
            is_page = response.headers.get_content_type() == "text/html"
            return response.status, response.headers, response.read().decode() if is_page else ""


def mini_app_token(visitor, telegram_id):
    """Launches the Mini App as Telegram would, and returns the session's token."""
    user = json.dumps({"id": telegram_id, "first_name": "Anna"})
    fields = {"auth_date": int(time.time()), "signature": "c2ln", "user": user}
    key = hmac.digest(b"WebAppData", BOT_TOKEN.encode(), hashlib.sha256)
    signed = "\n".join(f"{name}={value}" for name, value in sorted(fields.items()))
    fields["hash"] = hmac.digest(key, signed.encode(), hashlib.sha256).hex()
    session = json.loads(visitor.get("/app/session", {"init_data": urllib.parse.urlencode(fields)}))
    return session["token"]


class MiniAppCrawler(SiteCrawler):
    """Signs in and maps the site's links to the Mini App's parts, as app.js does. `visitor` is not signed in."""

    def __init__(self, visitor, telegram_id, routes):
        super().__init__(visitor)
        self._routes = routes
        self._headers["Authorization"] = f"Bearer {mini_app_token(visitor, telegram_id)}"

    def _local(self, link):
        url = super()._local(link)
        return f"/app/parts{url}" if url and any(matches(route, f"/app/parts{url}") for route in self._routes) else url

    def _links_on(self, page, url):
        """Any other page opens in the browser, where SiteCrawler has been."""
        return super()._links_on(page, url) if url.startswith("/app") else []

    def _action(self, link):
        return f"/app{link}" if link.startswith("/") else None
