#include "domain/catalog/media_table.hpp"

#include "domain/catalog/lesson_title_matcher.hpp"
#include "domain/catalog/media_column_detection.hpp"
#include "domain/errors.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/input/number.hpp"
#include "coursegate/input/url_ids.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>
#include <set>
#include <utility>

namespace coursegate::web_gateway {
namespace {

using texts::msg;

constexpr int max_parts = 99;

input::error_message make_message(
    std::string_view text, std::vector<std::pair<std::string, std::string>> args = {})
{
    input::error_message out;
    out.text = text;
    out.values = std::move(args);
    return out;
}

input::table_error no_videos_error()
{
    return input::table_error(make_message(
        msg("No row has a video. Next to each lesson, enter a video code, such as HOP3CJoH, or its "
            "Boomstream URL.")));
}

// Thrown to abandon a row; says what is wrong with it.
struct media_row_error
{
    input::error_message message;
};

template <class T>
T value_or_throw(input::parse_result<T> found)
{
    if (!found.value)
        throw media_row_error{std::move(found.error)};
    return std::move(*found.value);
}

class course_lessons
{
public:
    explicit course_lessons(const std::vector<lesson>& structure) : titles_(structure)
    {
        for (const auto& l : structure)
            ids_.insert(l.id);
    }

    std::optional<std::int64_t> find_by_id(const std::string& cell) const
    {
        const auto id = input::parse_stepik_id(cell, input::stepik_entity::lesson).value;
        return id && ids_.contains(*id) ? id : std::nullopt;
    }
    std::set<std::int64_t> find_by_title(const std::string& cell) const
    {
        return titles_.find_by_title(cell);
    }
    bool matches_lesson(const std::string& cell) const
    {
        return !cell.empty() && (find_by_id(cell) || !find_by_title(cell).empty());
    }

private:
    std::set<std::int64_t> ids_;
    lesson_titles titles_;
};

std::int64_t resolve_row_lesson(
    const input::table_row& row, const media_columns& columns, const course_lessons& lessons)
{
    std::string first;
    for (const auto column : columns.lessons) {
        const auto& cell = row.cell(column);
        if (const auto id = lessons.find_by_id(cell))
            return *id;
        first = first.empty() ? cell : first;
    }
    for (const auto column : columns.lessons) {
        const auto found = lessons.find_by_title(row.cell(column));
        if (found.size() == 1)
            return *found.begin();
        if (found.empty())
            continue;
        std::string numbers;
        for (const auto id : found)
            numbers += (numbers.empty() ? "" : ", ") + std::to_string(id);
        throw media_row_error{make_message(
            msg("Several lessons match “{title}”. Enter one of these lesson IDs instead: {numbers}."),
            {{"title", row.cell(column)}, {"numbers", numbers}})};
    }
    if (first.empty())
        throw media_row_error{make_message(msg("This row has a video but no lesson."))};
    if (input::is_stepik_url(first))
        value_or_throw(input::parse_stepik_id(first, input::stepik_entity::lesson));
    else if (!input::parse_integer(first).value)
        throw media_row_error{
            make_message(msg("The course has no lesson called “{title}”."), {{"title", first}})};
    throw media_row_error{make_message(msg("This lesson was not found in the course on Stepik."))};
}

// Rejoins an unquoted title that contains the table's separator and was split into several cells: "Loops,
// again,HOP3CJoH".
input::table_row rejoin_split_title(
    input::table_row row, const media_columns& columns, const course_lessons& lessons)
{
    const auto is_code = [](const std::string& cell) {
        return input::parse_media_code(cell).value.has_value();
    };
    const auto first = columns.lessons.front();
    const auto video = columns.videos.front().code;
    if (first > video || lessons.matches_lesson(row.cell(first)))
        return row;
    const auto begin = row.cells.begin();
    const auto code = std::find_if(
        begin + static_cast<std::ptrdiff_t>(std::min(video, row.cells.size())), row.cells.end(), is_code);
    if (code == row.cells.end())
        return row;
    const auto title = begin + static_cast<std::ptrdiff_t>(first);
    const auto part_columns = columns.part ? 1 : 0; // the part stands right before the code
    const auto end = code - part_columns;
    std::string joined_title;
    for (auto part = title; part != end; ++part)
        joined_title += (joined_title.empty() ? "" : " ") + *part;
    if (!lessons.matches_lesson(joined_title))
        return row;
    *title = std::move(joined_title);
    // The code stays in its column, however many cells the title had.
    const auto wanted = static_cast<std::ptrdiff_t>(video - first) - part_columns;
    if (end - title >= wanted)
        row.cells.erase(title + 1, end - (wanted - 1));
    return row;
}

// Splits a cell such as "Loops - https://play.boomstream.com/HOP3CJoH" into two.
void split_titles_from_urls(input::table_row& row)
{
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
        const auto& cell = row.cells[i];
        const auto url_start = std::min(cell.find("http"), cell.find("play.boomstream."));
        const bool is_video = url_start != cell.npos && cell.find("boomstream.", url_start) != cell.npos;
        if (!is_video || cell.substr(0, url_start).find('<') != cell.npos) // an <iframe> stays whole
            continue;
        const std::string title(base::trimmed(std::string_view(cell).substr(0, url_start)));
        if (title.empty())
            continue;
        auto address = cell.substr(url_start);
        row.cells[i] = title;
        row.cells.insert(row.cells.begin() + static_cast<std::ptrdiff_t>(++i), std::move(address));
    }
}

std::string parse_video_title(
    const input::table_row& row, const media_columns& columns, std::size_t column, char separator)
{
    auto out = row.cell(column);
    if (!columns.has_heading)
        for (auto i = column + 1; i < row.cells.size(); ++i)
            out += (separator == '\t' ? std::string() : std::string(1, separator)) + ' ' + row.cells[i];
    return out;
}

class existing_videos
{
public:
    explicit existing_videos(const std::vector<media_part>& all)
    {
        for (const auto& m : all) {
            videos_.emplace(m.boom_media, &m);
            by_lesson_part_.emplace(std::pair(m.lesson_id, m.part), &m);
        }
    }

    // Fills in what the table has no column for: from the same video, else from the video that it replaces.
    void fill_missing_fields(media_part& part, const video_columns& columns) const
    {
        const auto video = videos_.find(part.boom_media);
        const auto same_part = by_lesson_part_.find({part.lesson_id, part.part});
        if (video == videos_.end() && same_part == by_lesson_part_.end())
            return;
        const auto& before = video != videos_.end() ? *video->second : *same_part->second;
        if (!columns.subscription)
            part.subscription_code = before.subscription_code;
        if (!columns.title)
            part.title = before.title;
    }

private:
    std::map<std::string, const media_part*> videos_;
    std::map<std::pair<std::int64_t, int>, const media_part*> by_lesson_part_;
};

// The lesson's videos in this row. `parts`: the highest part number so far, per lesson.
std::vector<media_part> parse_row_videos(const input::table_row& row, const media_columns& columns,
    const course_lessons& lessons, const existing_videos& existing, char separator,
    std::map<std::int64_t, int>& parts)
{
    std::vector<media_part> out;
    const auto lesson_id = resolve_row_lesson(row, columns, lessons);
    auto& last = parts[lesson_id];
    auto part = last + 1;
    if (const auto& cell = columns.part ? row.cell(*columns.part) : std::string(); !cell.empty()) {
        const auto number = input::parse_integer(cell).value.value_or(0);
        if (number < 1 || number > max_parts)
            throw media_row_error{make_message(msg("The part number must be from 1 to 99."))};
        part = static_cast<int>(number);
    }
    for (const auto& video : columns.videos) {
        if (row.cell(video.code).empty())
            continue;
        media_part entry;
        entry.lesson_id = lesson_id;
        entry.part = part;
        entry.boom_media = value_or_throw(input::parse_media_code(row.cell(video.code)));
        if (std::any_of(
                out.begin(), out.end(), [&](const auto& o) { return o.boom_media == entry.boom_media; }))
            continue; // the row has both the video's URL and its code
        std::string_view field_error_text =
            msg("A subscription code can have up to 64 letters, digits, hyphens and underscores.");
        try {
            if (const auto& code = video.subscription ? row.cell(*video.subscription) : std::string();
                !code.empty())
                entry.subscription_code = validate_subscription_code(code, "subscription_code");
            field_error_text = msg("The title must be one line of up to 200 characters.");
            if (video.title)
                entry.title =
                    validate_line(parse_video_title(row, columns, *video.title, separator), "title", 200);
        }
        catch (const request_error&) {
            throw media_row_error{make_message(field_error_text)};
        }
        existing.fill_missing_fields(entry, video);
        last = std::max(last, part++);
        out.push_back(std::move(entry));
    }
    return out;
}

} // namespace

media_table read_media_table(std::string_view text, const media_catalog& media)
{
    auto table = input::read_table(text, max_media_rows);
    std::for_each(table.rows.begin(), table.rows.end(), split_titles_from_urls);
    const auto has_video = [](const input::table_row& row) {
        return std::any_of(row.cells.begin(), row.cells.end(),
            [](const std::string& cell) { return input::parse_media_code(cell).value.has_value(); });
    };
    if (std::none_of(table.rows.begin(), table.rows.end(), has_video))
        throw no_videos_error();
    const course_lessons lessons(media.structure);
    const existing_videos existing(media.existing);
    const auto columns =
        detect_columns(table, [&](const std::string& cell) { return lessons.matches_lesson(cell); });
    media_table out;
    out.unused = columns.unused;
    const auto add = [&](int line, media_part video, input::error_message error) {
        out.lines.push_back(line);
        out.rows.push_back(std::move(video));
        out.errors.push_back(std::move(error));
    };
    std::map<std::int64_t, int> parts;
    for (auto i = columns.first_row; i < table.rows.size(); ++i) {
        const auto row = rejoin_split_title(table.rows[i], columns, lessons);
        if (std::all_of(columns.videos.begin(), columns.videos.end(),
                [&](const video_columns& video) { return row.cell(video.code).empty(); }))
            continue;
        try {
            for (auto& m : parse_row_videos(row, columns, lessons, existing, table.separator, parts))
                add(row.line, std::move(m), {});
        }
        catch (media_row_error& row_error) {
            add(row.line, {}, std::move(row_error.message));
        }
    }
    if (out.rows.empty())
        throw no_videos_error();
    return out;
}

std::string write_media_table(const std::vector<media_part>& rows)
{
    std::string out;
    for (const auto& r : rows)
        out += std::to_string(r.lesson_id) + "\t" + std::to_string(r.part) + "\t" + r.boom_media + "\t" +
               r.subscription_code.value_or("") + "\t" + r.title + "\n";
    return out;
}

std::string table_to_text(const input::table& table)
{
    std::string out;
    int line = 1;
    for (const auto& row : table.rows) {
        out.append(static_cast<std::size_t>(std::max(row.line - line, 0)), '\n');
        line = row.line + 1;
        for (std::size_t i = 0; i < row.cells.size(); ++i) {
            auto cell = row.cells[i];
            std::replace_if(
                cell.begin(), cell.end(), [](char c) { return c == '\n' || c == '\r' || c == '\t'; }, ' ');
            out += (i == 0 ? "" : "\t") + cell;
        }
        out += '\n';
    }
    return out;
}

std::string media_fingerprint(const media_catalog& media)
{
    auto all = write_media_table(media.existing) + "\n" + media.default_subscription.value_or("") + "\n";
    for (const auto& [code, kind] : media.kinds)
        all += code + "\t" + std::string(kind ? base::name_of(*kind) : "") + "\n";
    return base::to_hex(base::sha256(all));
}

} // namespace coursegate::web_gateway
