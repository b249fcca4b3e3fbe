"""Checks that staff pages link a contact's name to that contact's page."""
import html.parser
import re

from support.site_crawler import SiteCrawler

ROWS = {"li", "tr"}
UNLINKABLE = {"title", "option", "textarea", "pre", "script"}


class _Mentions(html.parser.HTMLParser):
    """`unlinked` has the texts that match `names` and whose row has no link to `path`. The page is the outermost row."""

    def __init__(self, page, names, path):
        super().__init__()
        self.count, self.unlinked = 0, []
        self._names, self._path, self._can_link = names, path, True
        self._rows = [{"texts": [], "is_linked": False}]
        self._in_link = False
        self.feed(page)
        while self._rows:
            self._end_row()

    def handle_starttag(self, tag, attributes):
        is_on_paper = dict(attributes).get("class") == "paper-holder"  # the picture of a certificate
        self._can_link = tag not in UNLINKABLE and not (is_on_paper or tag == "bdi" and not self._can_link)
        if tag in ROWS:
            self._rows.append({"texts": [], "is_linked": False})
        elif tag == "a":
            self._in_link = re.split(r"[?#]", dict(attributes).get("href", ""))[0] == self._path

    def handle_endtag(self, tag):
        self._can_link = True
        if tag in ROWS:
            self._end_row()
        elif tag == "a":
            self._in_link = False

    def handle_data(self, data):
        if self._can_link and any(name in data for name in self._names):
            self.count += 1
            self._rows[-1]["texts"].append(data.strip())
            self._rows[-1]["is_linked"] |= self._in_link

    def _end_row(self):
        row = self._rows.pop()
        if not row["is_linked"]:
            self.unlinked += row["texts"]


class ContactLinkCrawler(SiteCrawler):
    """Walks the staff pages. A row that shows one of `names` must link one of them to the page of `user_id`. `naming`
    collects the URLs that show a name."""

    def __init__(self, visitor, user_id, names):
        super().__init__(visitor)
        self.naming, self._names, self._path = set(), names, f"/admin/students/{user_id}"

    def _local(self, link):
        url = super()._local(link)
        return url if url and re.match(r"/admin\b(?!.*(csv|\.pdf))", url) else None

    def _links_on(self, page, url):
        if not url.startswith(self._path):
            found = _Mentions(page, self._names, self._path)
            self.problems += [f"{url} does not link “{text}”" for text in found.unlinked]
            if found.count:
                self.naming.add(url)
        return super()._links_on(page, url)
