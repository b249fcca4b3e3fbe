// Headlines and end dates of invitations, shared by several pages.
#pragma once

#include "storage/invitation_cards.hpp"

#include "coursegate/site/page_translator.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::guest_list {

// "Vera invited you to “Python”".
std::string invitation_headline(const site::page_translator& tr, const invitation_card& card);

// The last day of access before `end`; empty if there is no end date.
std::string format_end_date(const site::page_translator& tr, const std::optional<base::time_point>& end);

// The end of `day` in the author's time zone; nothing for an empty text. Throws `request_error` naming `field`, with
// `error_text`, a catalogue key, if it is invalid or in the past.
std::optional<base::time_point> parse_end_date(const std::string& day, const site::visitor& viewer,
    const std::string& field, std::string_view error_text);
// The same for the field "until".
std::optional<base::time_point> parse_end_date(const std::string& day, const site::visitor& viewer);

} // namespace coursegate::guest_list
