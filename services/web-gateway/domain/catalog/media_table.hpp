// The media map as people copy it out of a spreadsheet and back: a line for each video.
#pragma once

#include "domain/catalog/media_map.hpp"

#include "coursegate/input/table.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

inline constexpr std::size_t most_media_rows = 5000;

struct media_table
{
    std::vector<media_part> rows;
    std::vector<int> lines;              // of each row, from 1: to find it again in the text
    std::vector<input::sentence> faults; // of each row; empty: none
    std::vector<std::string> unused;     // what the columns are called that say nothing here
};

// A lesson is named by its number, its address or its title (lesson_titles.hpp), a video by its code or its
// address; which column is what: media_columns.hpp. A part that is left out is the lesson's next one, and a row
// without a video is a lesson that has none. A column for subscriptions or titles that is not there changes none: they are
// those of the same video, or of the one in its place. Throws input::table_fault where no row has a video: what is no table
// of videos must not look like a map without any.
media_table read_media_table(std::string_view text, const media_world& world);

// What read_media_table reads back behind a heading that names all columns: tabs, in the order of the map.
std::string write_media_table(const std::vector<media_part>& rows);

// An uploaded file as somebody would have pasted it: each row keeps its line.
std::string as_pasted(const input::table& table);

// Changes with whatever a plan is made against but the lessons: that nobody changed the map between looking
// and saving.
std::string mark_of(const media_world& world);

} // namespace coursegate::web_gateway
