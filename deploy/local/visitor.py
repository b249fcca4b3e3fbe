"""A browserless site client that opens pages and submits their forms."""
import html.parser
import http.cookiejar
import urllib.error
import urllib.parse
import urllib.request
import uuid


class Refused(Exception):
    """The site rejected the request. An unreachable site raises OSError instead."""


class _Forms(html.parser.HTMLParser):
    """Collects each form's action and the default fields that a browser would submit."""

    def __init__(self, page):
        super().__init__()
        self.all, self.errors = [], []
        self.button_names = {}  # by the button's value
        self._select = self._area = None
        self._says_error = False
        self.feed(page)

    def handle_starttag(self, tag, attributes):
        attribute = dict(attributes)
        self._says_error = self._says_error or "error" in (attribute.get("class") or "").split()
        if tag == "button" and attribute.get("name"):
            self.button_names[attribute.get("value")] = attribute["name"]
        if tag == "form":
            self.all.append((attribute.get("action") or "", {}, attribute.get("method")))
        elif self.all and attribute.get("name") and tag in ("input", "textarea", "select"):
            fields = self.all[-1][1]
            if tag == "select":
                self._select = attribute["name"]
            elif tag == "textarea":
                self._area, fields[attribute["name"]] = attribute["name"], ""
            elif attribute.get("type") not in ("checkbox", "radio", "submit"):
                fields[attribute["name"]] = attribute.get("value") or ""
            elif "checked" in attribute:
                fields[attribute["name"]] = attribute.get("value") or "on"
        elif (
            tag == "button"
            and attribute.get("name") == "payment_method"
            and self.all
            and self.all[-1][0].endswith("/order")
        ):
            self.all[-1][1].setdefault(
                "payment_method", attribute["value"]
            )  # the first payment method, as Enter would choose it
        elif tag == "option" and self._select and ("selected" in attribute or self._select not in self.all[-1][1]):
            self.all[-1][1][self._select] = attribute.get("value") or ""

    def handle_endtag(self, tag):
        if tag == "textarea":
            self._area = None

    def handle_data(self, data):
        if self._area:
            self.all[-1][1][self._area] += data
        if self._says_error and data.strip():
            self.errors.append(data.strip())
            self._says_error = False


class Visitor:
    """`link` is a sign-in path from POST /v1/sign-in-links. Without it the visitor is anonymous."""

    def __init__(self, site, link=None):
        self.site = site
        policy = http.cookiejar.DefaultCookiePolicy(
            secure_protocols=("http", "https")
        )  # as browsers do it on this machine
        self.cookies = http.cookiejar.CookieJar(policy)
        self._open = urllib.request.build_opener(urllib.request.HTTPCookieProcessor(self.cookies)).open
        if link:
            self.send(link, urllib.parse.urlsplit(link).path)

    def get(self, path, fields=None):
        """With `fields` it posts them; bytes among them are files."""
        body, headers = None if fields is None else urllib.parse.urlencode(fields).encode(), {}
        if any(isinstance(value, bytes) for value in (fields or {}).values()):
            boundary = uuid.uuid4().hex
            body = b"".join(
                f'--{boundary}\r\nContent-Disposition: form-data; name="{name}"\r\n\r\n'.encode()
                + (value if isinstance(value, bytes) else value.encode())
                + b"\r\n"
                for name, value in fields.items()
            )
            body, headers = body + f"--{boundary}--\r\n".encode(), {
                "Content-Type": f"multipart/form-data; boundary={boundary}"
            }
        try:
            with self._open(
                urllib.request.Request(urllib.parse.urljoin(self.site, path), body, headers), timeout=30
            ) as response:
                return response.read().decode("utf-8", "replace")
        except urllib.error.HTTPError as error:
            if error.code >= 500:
                raise ConnectionError(f"{path}: {error.code}") from error
            page = error.read().decode("utf-8", "replace")
            raise Refused(f"{path}: {error.code} {' '.join(_Forms(page).errors) or page[:200]}") from error

    def send(self, page, action, press=None, **changed):
        """Opens `page` and submits the form whose action starts with `action`, overriding these fields; None clears
        a checkbox. `press` is the value of the button to submit with. Ignores search forms. Returns the next page."""
        parsed = _Forms(self.get(page))
        forms = [form for form in parsed.all if form[2] == "post" and form[0].split("?")[0].startswith(action)]
        if not forms:
            raise Refused(f"{page} has no form for {action}")
        url, fields, _ = next((form for form in forms if form[0].split("?")[0] == action), forms[0])
        if press:
            fields[parsed.button_names[press]] = press
        return self.get(url, {name: value for name, value in {**fields, **changed}.items() if value is not None})
