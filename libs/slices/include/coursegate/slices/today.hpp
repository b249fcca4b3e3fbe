// The lines that slices add to the staff's first page, Today, and the view that joins the rows behind them.
// The README of this library has the columns and the members.
#pragma once

#include "coursegate/slices/routes.hpp"

#include <string>
#include <vector>

namespace coursegate::db {
class session;
}

namespace coursegate::slices {

// One member of `today_lines`. Texts are texts of the catalogue.
struct today_line
{
    std::string kind;
    std::vector<std::string> says; // the singular and the plural; {n}, {total}
    std::string link;              // the label of the button
    audience open_to = audience::authors;
    right needs = right::owner;
    bool is_news = false; // counts what happened since the reader's midnight; otherwise what waits
};

// Makes accounts.v_today the sum of the views that slices name as `today`, as join_entitlements does it.
void join_today(db::session& owner);

} // namespace coursegate::slices
