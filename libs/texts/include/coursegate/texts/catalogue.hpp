// Translations for three languages: one GNU gettext catalogue for all daemons, po/ru.po and po/uk.po. The English text
// is the key.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::texts {

inline constexpr std::array<std::string_view, 3> languages{"ru", "uk", "en"};

// The first of these that `accept_language` (RFC 9110) prefers; nullopt when it wants none of them.
std::optional<std::string> preferred_language(std::string_view accept_language);

// The values for the {placeholders} of a text.
using values = std::vector<std::pair<std::string_view, std::string>>;

// Marks a catalogue text in the code: tests/lint/texts looks for msg("…") and checks that every language has
// the text.
constexpr std::string_view msg(std::string_view msgid)
{
    return msgid;
}

// The translations that are embedded in the program. Any thread may use them. Each language takes over a
// megabyte, so a process loads it once, on first use; that throws std::logic_error if it can't be read.
class catalogue
{
public:
    catalogue();

    // The translated text with its placeholders unfilled. A text that the catalogue lacks is returned in
    // English: the lint finds such texts, and English serves a reader better than nothing.
    std::string translated_pattern(std::string_view language, std::string_view msgid) const;

    // True if the catalogue has `msgid`. For texts that come from another program.
    bool has(std::string_view msgid) const;

    std::string text(std::string_view language, std::string_view msgid, const values& args = {}) const;
    // Picks the plural form for `count` in this language, and fills in {n}.
    std::string text(std::string_view language, std::string_view singular, std::string_view plural,
        std::int64_t count, const values& args = {}) const;
};

// "{lesson} of {course}" → lesson, course. The results point into `text`.
std::vector<std::string_view> placeholders_in(std::string_view text);

// "1 234 567" as this language writes whole numbers.
std::string format_integer(std::int64_t number, std::string_view language);

} // namespace coursegate::texts
