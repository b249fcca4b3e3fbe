"""The language of sample content."""
import dataclasses

CODES = ("en", "ru", "uk")


@dataclasses.dataclass(frozen=True)
class Language:
    """Called with the three versions of a text, returns its own."""

    code: str

    def __call__(self, english, russian, ukrainian):
        return (english, russian, ukrainian)[CODES.index(self.code)]


ENGLISH, RUSSIAN = Language("en"), Language("ru")


def language_of(environment):
    """As in POSIX, the first variable that is not empty decides. A container gets its host's as DEMO_LOCALE."""
    locale = next(filter(None, map(environment.get, ("DEMO_LOCALE", "LC_ALL", "LC_MESSAGES", "LANG"))), "")
    code = locale.partition(".")[0].partition("_")[0]
    return Language(code) if code in CODES else ENGLISH
