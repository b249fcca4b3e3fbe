// Pagination for every list of the API: `next_cursor` is what to send as `cursor` for the next page, or null
// on the last page.
#pragma once

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <cstddef>
#include <string>
#include <vector>

namespace coursegate::site {

// `rows` were read with a limit of one more than `limit`. Takes that extra row off; true: there is a next page.
template <class Row>
bool drop_extra_row(std::vector<Row>& rows, int limit)
{
    const bool has_more = rows.size() > static_cast<std::size_t>(limit);
    if (has_more)
        rows.pop_back();
    return has_more;
}

// `rows` as above. `shape` writes a row, `cursor` says where the page behind it begins.
template <class Row, class Shape, class Cursor>
nlohmann::json list_response(
    const std::string& name, std::vector<Row> rows, int limit, Shape shape, Cursor cursor)
{
    const bool has_more = drop_extra_row(rows, limit);
    nlohmann::json out;
    auto& list = out[name] = nlohmann::json::array();
    for (const auto& row : rows)
        list.push_back(shape(row));
    out["next_cursor"] = has_more ? nlohmann::json(cursor(rows.back())) : nlohmann::json();
    return out;
}

// The same for rows that json_of() writes, in the order of `key`: a number, or a uuid.
template <class Row, class Key>
nlohmann::json list_response(const std::string& name, std::vector<Row> rows, int limit, Key Row::* key)
{
    const auto cursor = [key](const Row& row) {
        if constexpr (std::is_same_v<Key, base::uuid>)
            return cursor_after(row.*key);
        else
            return std::to_string(row.*key);
    };
    const auto shape = [](const Row& row) { return json_of(row); };
    return list_response(name, std::move(rows), limit, shape, cursor);
}

} // namespace coursegate::site
