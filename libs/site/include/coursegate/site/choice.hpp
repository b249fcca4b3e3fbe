// A value from outside that must be one of a few words. The error names the field, and lists the words that are
// accepted.
#pragma once

#include "coursegate/base/enums.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::site {

// For words that have no enum, such as a form's buttons. Throws `request_error` (invalid_value).
std::string validate_one_of(
    std::string_view text, const std::string& field, const std::vector<std::string_view>& accepted);

// `text` is the API's word for one of `accepted`. Throws like validate_one_of.
template <base::described_enum E>
E validate_choice_among(std::string_view text, const std::string& field, const std::vector<E>& accepted)
{
    std::vector<std::string_view> words;
    for (const auto value : accepted)
        words.push_back(base::api_name_of(value));
    return *base::find_api_enum<E>(validate_one_of(text, field, words));
}

// The same for any enumerator.
template <base::described_enum E>
E validate_choice(std::string_view text, const std::string& field)
{
    std::vector<E> all;
    for (const auto& enumerator : base::enumerators<E>)
        all.push_back(enumerator.value);
    return validate_choice_among(text, field, all);
}

} // namespace coursegate::site
