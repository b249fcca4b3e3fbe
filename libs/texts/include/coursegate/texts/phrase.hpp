// A translatable text with its values, before anybody knows the reader's language. One daemon stores a phrase, and
// another daemon translates it.
#pragma once

#include "coursegate/texts/localizer.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace coursegate::texts {

struct phrase
{
    using named_values = std::map<std::string, std::string>;
    using named_times = std::map<std::string, base::time_point>;

    phrase() = default;
    phrase(std::string_view msgid, named_values args = {}, named_times moments = {})
        : text(msgid), values(std::move(args)), times(std::move(moments))
    {}
    phrase(std::string_view singular, std::string_view plural_form, std::int64_t number)
        : text(singular), plural(plural_form), count(number)
    {}

    std::string text;
    std::string plural; // the English plural of `text`, chosen by `count`; empty: the text has one form
    std::int64_t count = 0;
    named_values values;      // "response" is a provider's own message, which in_english() appends
    named_times times;        // formatted in the reader's time zone
    std::vector<phrase> list; // fills {list}, with "; " between the items
};

// A text that the catalogue lacks, such as a provider's own message, is returned as it is.
std::string translate(const localizer& tr, const phrase& sentence);
std::string translate(const localizer& tr, const std::vector<phrase>& sentences); // with spaces between them

// For logs, programs and the command line. Times are absolute: "2026-01-02 11:58 UTC".
std::string in_english(const phrase& sentence);
std::string in_english(const std::vector<phrase>& sentences);

// A JSON array of objects with the members of `phrase`, where `plural` has the key "many" and `count` the key "n".
// Times are ISO 8601. A string in the array is a phrase without
// values. SQL may write the same: tests/lint/texts finds what follows `'text', ` and `'many', `.
std::string to_json(const std::vector<phrase>& phrases);
// Throws std::exception where `json` has another shape.
std::vector<phrase> phrases_from_json(std::string_view json);

} // namespace coursegate::texts
