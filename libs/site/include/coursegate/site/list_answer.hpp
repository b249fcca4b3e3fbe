// Pagination for every list of the API: `next_cursor` is what to send as `cursor` for the next page, or null
// on the last page.
#pragma once

#include <nlohmann/json.hpp>

#include <cstddef>
#include <string>
#include <vector>

namespace coursegate::site {

// Read `rows` with a limit of `limit` + 1: the extra row shows whether there is a next page. `shape` converts
// a row to JSON, and `cursor` returns the cursor of the page after a row.
template <class Row, class Shape, class Cursor>
nlohmann::json list_answer(
    const std::string& name, std::vector<Row> rows, int limit, Shape shape, Cursor cursor)
{
    const bool more = rows.size() > static_cast<std::size_t>(limit);
    if (more)
        rows.pop_back();
    nlohmann::json out;
    auto& list = out[name] = nlohmann::json::array();
    for (const auto& row : rows)
        list.push_back(shape(row));
    out["next_cursor"] = more ? nlohmann::json(cursor(rows.back())) : nlohmann::json();
    return out;
}

} // namespace coursegate::site
