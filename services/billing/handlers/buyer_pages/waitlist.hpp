// The waitlist as a buyer sees it: its page, its parts on the pages of purchases, and its API.
#pragma once

#include "handlers/context.hpp"
#include "storage/orders/orders.hpp"
#include "storage/waitlist/waitlist.hpp"

#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json_fwd.hpp>

#include <vector>

namespace coursegate::billing {

// The page takes ?quantity= and ?from=, and its form the fields of these names. A GET never joins the waitlist:
// waitlist.js sends the form if this browser has pressed the button before signing in.
std::vector<site::inner_route> waitlist_routes(const context& ctx);

// The data of join_waitlist.part.html, with `position_text` and `wait_reason` for a person on the waitlist. Its page
// loads waitlist.js.
nlohmann::json waitlist_form_json(
    const site::page_translator& tr, const waitlist_input& form_values, const waitlist_status& status);

// The data of waitlist_entries.part.html: the person's waitlist entries.
nlohmann::json waitlist_entries_json(
    const site::page_translator& tr, const std::vector<waitlist_entry>& entries);

// Adds the data of waitlist_offer.part.html to the page of an open offer. `is_untouched`: no payment was begun.
void add_waitlist_offer(
    nlohmann::json& data, const site::page_translator& tr, const order& order, bool is_untouched);

} // namespace coursegate::billing
