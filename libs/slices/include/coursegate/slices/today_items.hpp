// The lines that slices add to the staff's first page, Today, for their rows in accounts.v_today.
// The README of this library has the columns and the members.
#pragma once

#include "coursegate/slices/routes.hpp"

#include <string>
#include <vector>

namespace coursegate::slices {

// One member of `today_lines`. Texts are translatable texts.
struct today_line
{
    std::string kind;
    std::vector<std::string> says; // the singular and the plural; {n}, {total}
    std::string link;              // the label of the button
    audience open_to = audience::authors;
    right needs = right::owner;
    bool is_news = false;     // counts what happened since the reader's midnight; otherwise what waits
    bool is_critical = false; // shown as an alert
};

} // namespace coursegate::slices
