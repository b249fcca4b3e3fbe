#include "domain/catalog/media_column_detection.hpp"

#include "coursegate/input/number.hpp"
#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/url_ids.hpp"

#include <algorithm>
#include <initializer_list>
#include <map>
#include <set>
#include <string_view>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t max_videos_per_row = 10;

enum class column
{
    unknown,
    lesson,
    part,
    code,
    subscription,
    title,
};

// In English, Russian and Ukrainian, as people call their columns and as our own file does.
column column_for_heading(const std::string& cell)
{
    const auto heading = input::fold_for_comparison(cell);
    const auto contains = [&](std::initializer_list<std::string_view> keywords) {
        return std::any_of(keywords.begin(), keywords.end(),
            [&](std::string_view w) { return heading.find(w) != heading.npos; });
    };
    if (heading.empty() || contains({"модул", "module"}))
        return column::unknown;
    if (contains({"подписк", "підписк", "subscription"}))
        return column::subscription;
    if (contains({"част", "part"}))
        return column::part;
    const bool is_title = contains({"назв", "title", "name"});
    if (contains({"видео", "відео", "video", "boom"}))
        return is_title ? column::title : column::code;
    if (contains({"урок", "lesson", "stepik", "тема", "лекци", "лекці", "lecture"}))
        return column::lesson;
    if (contains({"код", "code", "ссылк", "посилан", "link", "media"}))
        return column::code;
    return is_title ? column::title : column::unknown;
}

bool is_video_code(const std::string& cell)
{
    return input::parse_media_code(cell).value.has_value();
}

// "Duration" looks like a video's code, but is a word.
bool is_word(const std::string& cell)
{
    return std::all_of(cell.begin() + 1, cell.end(), [](char c) { return c >= 'a' && c <= 'z'; });
}

// The code is followed by the subscription and the title, as far as the table has columns.
void add_unnamed_columns(video_columns& video, std::size_t width)
{
    if (video.code + 1 < width)
        video.subscription = video.code + 1;
    if (video.code + 2 < width)
        video.title = video.code + 2;
}

// A number that is too large still counts here; its row reports the error.
bool is_part_number(const std::string& cell)
{
    return cell.empty() || input::parse_integer(cell).value.has_value();
}

// Counts the rows whose cell in `column` satisfies `matches`.
template <class Kind>
std::size_t count_matching_cells(const input::table& table, std::size_t column, const Kind& matches)
{
    return static_cast<std::size_t>(std::count_if(table.rows.begin(), table.rows.end(),
        [&](const input::table_row& row) { return matches(row.cell(column)); }));
}

std::size_t column_count(const input::table& table)
{
    std::size_t out = 0;
    for (const auto& row : table.rows)
        out = std::max(out, row.cells.size());
    return out;
}

// Finds the heading: the row above the first video that names the most columns. There may be a title above
// the heading, and module names below it.
std::optional<std::size_t> find_heading_row(const input::table& table)
{
    std::optional<std::size_t> out;
    std::size_t best_count = 0;
    for (std::size_t i = 0; i < table.rows.size(); ++i) {
        std::size_t known_columns = 0;
        std::set<column> all;
        for (const auto& cell : table.rows[i].cells) {
            if (is_video_code(cell) && !is_word(cell))
                return out;
            const bool is_address = cell.find("//") != cell.npos || input::is_stepik_url(cell);
            const auto kind = is_address ? column::unknown : column_for_heading(cell);
            known_columns += kind != column::unknown;
            all.insert(kind);
        }
        const bool has_lesson = all.contains(column::lesson) || all.contains(column::title);
        const bool has_video = all.contains(column::code) || all.contains(column::part);
        if (has_lesson && has_video && known_columns > best_count) {
            out = i;
            best_count = known_columns;
        }
    }
    return out;
}

std::optional<media_columns> columns_from_heading(const input::table& table)
{
    const auto heading = find_heading_row(table);
    if (!heading)
        return std::nullopt;
    const auto& cells = table.rows[*heading].cells;
    const auto has_videos = [&](std::size_t i) {
        return std::any_of(table.rows.begin() + static_cast<std::ptrdiff_t>(*heading) + 1, table.rows.end(),
            [&](const input::table_row& row) {
                return is_video_code(row.cell(i)) && !input::is_stepik_url(row.cell(i));
            });
    };
    media_columns out;
    out.has_heading = true;
    out.first_row = *heading + 1;
    std::map<column, std::vector<std::size_t>> indexes_by_kind;
    for (std::size_t i = 0; i < cells.size(); ++i) {
        const auto kind = column_for_heading(cells[i]);
        // A column headed "Part 1" or "Part 2" may hold videos instead of part numbers.
        indexes_by_kind[kind == column::part && has_videos(i) ? column::code : kind].push_back(i);
    }
    out.lessons = indexes_by_kind[column::lesson];
    auto& titles = indexes_by_kind[column::title];
    if (out.lessons.empty() && !titles.empty()) { // in "title, code" the title is the lesson's
        out.lessons.push_back(titles.front());
        titles.erase(titles.begin());
    }
    auto& codes = indexes_by_kind[column::code];
    if (out.lessons.empty() || codes.empty())
        return std::nullopt;
    const auto first = codes.front();
    std::erase_if(codes, [&](std::size_t i) { return !has_videos(i); });
    if (codes.empty())
        codes.push_back(first);
    codes.resize(std::min(codes.size(), max_videos_per_row));

    std::set<std::size_t> used_columns(out.lessons.begin(), out.lessons.end());
    if (const auto& parts = indexes_by_kind[column::part]; !parts.empty())
        used_columns.insert(*(out.part = parts.front()));
    const auto& subscriptions = indexes_by_kind[column::subscription];
    out.videos.clear();
    for (std::size_t i = 0; i < codes.size(); ++i) {
        auto& video = out.videos.emplace_back();
        video.code = codes[i];
        if (!subscriptions.empty()) // one column for all videos, or one for each
            video.subscription = subscriptions[subscriptions.size() == codes.size() ? i : 0];
        if (i < titles.size())
            video.title = titles[i];
        used_columns.insert(
            {video.code, video.subscription.value_or(video.code), video.title.value_or(video.code)});
    }
    if (subscriptions.empty() && titles.empty() && codes.back() + 1 == cells.size() && codes.size() == 1)
        add_unnamed_columns(out.videos.front(), column_count(table));
    for (std::size_t i = 0; i < cells.size(); ++i)
        if (!used_columns.contains(i) && !cells[i].empty())
            out.unused.push_back(cells[i]);
    return out;
}

// "HOP3CJoH;Loops", as Boomstream lists its videos.
std::optional<media_columns> detect_code_first_layout(
    const input::table& table, std::size_t width, const std::function<bool(const std::string&)>& is_lesson)
{
    if (2 * count_matching_cells(table, 0, is_video_code) <= table.rows.size() ||
        count_matching_cells(table, 0, is_lesson) > 0)
        return std::nullopt;
    for (std::size_t i = 1; i < width; ++i)
        if (2 * count_matching_cells(table, i, is_lesson) > table.rows.size()) {
            media_columns out;
            out.lessons = {i};
            return out;
        }
    return std::nullopt;
}

} // namespace

media_columns detect_columns(
    const input::table& table, const std::function<bool(const std::string&)>& is_lesson)
{
    if (table.rows.empty())
        return {};
    if (auto named = columns_from_heading(table))
        return std::move(*named);

    const auto width = column_count(table);
    if (auto code_first = detect_code_first_layout(table, width, is_lesson))
        return std::move(*code_first);
    media_columns out;
    // Take the first column with many codes: a subscription's code may look like a video's, and so may a
    // word.
    std::vector<std::size_t> codes;
    for (std::size_t i = 1; i < width; ++i)
        codes.push_back(count_matching_cells(table, i, is_video_code));
    const auto most_codes = codes.empty() ? 0 : *std::max_element(codes.begin(), codes.end());
    const auto first = std::find_if(
        codes.begin(), codes.end(), [&](std::size_t count) { return count > 0 && 2 * count >= most_codes; });
    const auto code = first != codes.end() ? static_cast<std::size_t>(first - codes.begin()) + 1
                      : width > 2          ? 2
                                           : 1;
    std::size_t lesson = 0;
    std::size_t best_count = 0;
    for (std::size_t i = 0; i < code; ++i)
        if (const auto known = count_matching_cells(table, i, is_lesson); known > best_count) {
            lesson = i;
            best_count = known;
        }
    out.lessons = {lesson};
    if (lesson + 1 < code && count_matching_cells(table, lesson + 1, is_part_number) * 2 > table.rows.size())
        out.part = lesson + 1;
    out.videos.front().code = code;
    add_unnamed_columns(out.videos.front(), width);
    return out;
}

} // namespace coursegate::web_gateway
