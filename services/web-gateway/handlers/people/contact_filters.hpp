// The filters of the list of contacts and of its export: in the URL, and on the page.
#pragma once

#include "storage/people/student_list.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::web_gateway {

struct contact_filter
{
    site::audience_filter audience{}; // without terms: all contacts
    std::string search{};
    bool is_without_account = false; // Stepik's students who have no account here, and so are in no audience
};

// Reads `audience`, `course`, `q`, and `show`, which is "no-account" or an older name of `audience`. Throws
// `request_error`.
contact_filter parse_contact_filter(site::query_reader& query);
// Reads the form that adds a filter: `match` and `filter`. Returns false if it was not sent.
bool add_submitted_filter(site::query_reader& query, site::audience_filter& filter);
// "?audience=stuck&q=anna"
std::string contact_filter_query(const contact_filter& filter);

// The links to the usual filters, the filters that apply now, and the form that adds one.
nlohmann::json contact_filters_json(const texts::localizer& tr, const contact_filter& filter,
    const site::audience& selected, const segment_counts& counts, std::vector<site::audience::part> choices);

} // namespace coursegate::web_gateway
