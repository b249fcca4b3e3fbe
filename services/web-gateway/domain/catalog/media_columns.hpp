// Which column of a table of videos is what: by its heading, or by what stands in it.
#pragma once

#include "coursegate/input/table.hpp"

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct video_columns
{
    std::size_t code = 0;
    std::optional<std::size_t> subscription{};
    std::optional<std::size_t> title{}; // of the video; without a heading it has the rest of its row
};

struct media_columns
{
    bool has_heading = false;
    std::size_t first_row = 0;        // behind the heading, and what stands above that
    std::vector<std::size_t> lessons; // by number, address or title; the first that says something counts
    std::optional<std::size_t> part{};
    std::vector<video_columns> videos = std::vector<video_columns>(1); // each is the lesson's next part
    std::vector<std::string> unused{}; // what the columns are called that say nothing here
};

// Without a heading it is lesson, part, code, subscription, title, or the same without a part; another column in
// front, such as a number of rows, is passed over where `is_lesson` knows the cells of a later one. The code may come first.
media_columns columns_of(const input::table& table, const std::function<bool(const std::string&)>& is_lesson);

} // namespace coursegate::web_gateway
