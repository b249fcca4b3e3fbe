"""Commands as the operations pages print them."""
import re

from support.world import ROOT


def commands_after(page, words):
    """The first code block after these words in a page of docs/operations."""
    text = (ROOT / "docs/operations" / page).read_text()
    return re.search(rf"{re.escape(words)}.*?^```sh\n(.*?)^```", text, re.MULTILINE | re.DOTALL)[1]
