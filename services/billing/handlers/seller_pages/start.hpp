// The first visit, and what it leads to.
#pragma once

#include "handlers/context.hpp"
#include "storage/sellers.hpp"

#include "coursegate/site/page_form.hpp"

#include <optional>
#include <string>

namespace coursegate::billing {

// For whoever sells nothing yet. `typed` comes back into the form with what was wrong.
async::task<http::response> first_visit(
    const context& d, const visitor& who, std::optional<seller_wish> typed, site::fault fault);

// The shop that `asked` names, or the first one; `in`: the currency of its numbers ("RUB"), empty: the most frequent one. `fault`: in the
// form that says who sells.
async::task<http::response> show_overview(const context& d, const visitor& who,
    std::optional<std::string> asked, std::string in, site::fault fault);

} // namespace coursegate::billing
