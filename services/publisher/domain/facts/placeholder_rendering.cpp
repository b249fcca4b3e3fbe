#include "domain/facts/placeholder_rendering.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/input/unicode_properties.hpp"
#include "coursegate/site/markdown_message.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/localizer.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <utility>

namespace coursegate::publisher {
namespace {

using texts::msg;

constexpr std::size_t max_value_length = 300;
constexpr std::size_t max_description_length = 700; // the rest is behind the link

// One line without invisible characters, which could reverse the digits of a price beside it.
std::string sanitize_line(std::string_view text, std::size_t limit)
{
    return input::shorten(input::clean_text(text), limit);
}

std::string map_first_character(std::string_view text, char32_t (*change)(char32_t))
{
    auto code_points = input::to_code_points(text);
    if (!code_points.empty())
        code_points[0] = change(code_points[0]);
    return input::to_utf8(code_points);
}

std::string format_access_term(const post_facts& facts, const texts::localizer& localizer)
{
    const auto term = facts.known_term();
    if (!term)
        return "";
    switch (*term) {
    case access_term::forever:
        return localizer.text(msg("with no time limit"));
    case access_term::days:
        return localizer.plural(msg("for {n} day"), msg("for {n} days"), facts.days);
    case access_term::month:
        return localizer.text(msg("for a month"));
    case access_term::year:
        return localizer.text(msg("for a year"));
    case access_term::until:
        break;
    }
    // The end is a midnight in the seller's zone, which is unknown here. Twelve hours earlier, UTC has the last day.
    const auto last_day = localizer.format_day(facts.until.value() - std::chrono::hours(12));
    return localizer.text(msg("until {day}"), {{"day", last_day}});
}

std::string format_price(const post_facts& facts, const texts::localizer& localizer)
{
    std::string out;
    for (const auto& price : facts.prices) {
        if (price.parts == 0 && !facts.is_lowest_price)
            return localizer.text(msg("free"));
        out += (out.empty() ? "" : " / ") + base::format_money(price, localizer.language());
    }
    if (facts.is_lowest_price)
        return localizer.text(msg("from {price}"), {{"price", out}});
    if (facts.known_term() == access_term::month)
        return localizer.text(msg("{price} a month"), {{"price", out}});
    return facts.known_term() == access_term::year ? localizer.text(msg("{price} a year"), {{"price", out}})
                                                   : out;
}

std::string format_seats_left(const post_facts& facts, const texts::localizer& localizer)
{
    if (!facts.seats_left)
        return "";
    const auto rendered = *facts.seats_left == 0 ? localizer.text(msg("Sold out"))
                                                 : localizer.plural(msg("{n} seat left"),
                                                       msg("{n} seats left"), *facts.seats_left);
    return map_first_character(rendered, input::lower_case);
}

// Returns false if a placeholder of the line has no value.
bool fill_line(site::text_line& line, const std::vector<placeholder>& placeholders, std::string_view link)
{
    const auto is_alphanumeric = [](char32_t c) { return input::is_letter(c) || (c >= U'0' && c <= U'9'); };
    bool has_words = false;
    for (auto& span : line) {
        if (span.url == "{{link}}")
            span.url = link;
        if (const auto& name = span.placeholder; !name.empty()) {
            const auto found = std::ranges::find(placeholders, name, &placeholder::name);
            if (found == placeholders.end() || found->value.empty())
                return false;
            const bool is_capital = !has_words && (name == "price" || name == "term" || name == "seats_left");
            span.text = is_capital ? map_first_character(found->value, input::upper_case) : found->value;
        }
        has_words = has_words || std::ranges::any_of(input::to_code_points(span.text), is_alphanumeric);
    }
    return true;
}

// The first lines of the subject's description, with their formatting. Its own {{braces}} stay text.
std::vector<site::text_line> description_lines(const post_facts& facts)
{
    std::vector<site::text_line> out;
    std::size_t length = 0;
    for (auto& line : site::parse_message(facts.description)) {
        for (auto& span : line) {
            span.placeholder.clear();
            length += site::utf8_length(span.text);
        }
        if (length > max_description_length) {
            if (out.empty())
                out.push_back(
                    {{.text = sanitize_line(site::render_message({line}).plain, max_description_length)}});
            break;
        }
        out.push_back(std::move(line));
    }
    return out;
}

// The lines of a post's text. {{description}} on a line of its own becomes the lines of the description.
std::vector<site::text_line> parse_post_text(std::string_view text, const post_facts& facts)
{
    std::vector<site::text_line> out;
    for (auto& line : site::parse_message(input::grapheme_prefix(text, max_source_length)))
        if (line.size() == 1 && line[0].placeholder == "description")
            std::ranges::move(description_lines(facts), std::back_inserter(out));
        else
            out.push_back(std::move(line));
    return out;
}

struct post_lines
{
    std::vector<site::text_line> all{};
    std::size_t length = 0;

    // Returns false, and adds nothing, if the post would be longer than `capacity`.
    bool add(site::text_line line, bool has_gap, std::size_t capacity = max_message_length)
    {
        auto new_length = all.empty() ? 0 : length + (has_gap ? 2 : 1);
        for (const auto& span : line) // Telegram gets the address of an email link as text
            new_length +=
                site::utf8_length(span.text) + (span.url.starts_with("mailto:") ? span.url.size() : 0);
        if (new_length > capacity)
            return false;
        if (has_gap && !all.empty())
            all.emplace_back();
        all.push_back(std::move(line));
        length = new_length;
        return true;
    }
};

} // namespace

std::vector<placeholder> placeholders_of(
    const post_facts& facts, std::string_view locale, std::string_view link)
{
    static const texts::catalogue catalogue;
    const texts::localizer localizer(
        catalogue, {std::string(locale), facts.starts_at ? facts.time_zone : "UTC"});

    std::vector<placeholder> out;
    out.push_back({"title", sanitize_line(facts.title, max_value_length), facts.has_subject()});
    out.push_back({"course", sanitize_line(facts.course, max_value_length)});
    if (facts.starts_at) {
        out.push_back({"date", localizer.format_day(*facts.starts_at), /*is_required=*/true});
        out.push_back({"time", localizer.format_clock(*facts.starts_at), /*is_required=*/true});
        out.push_back({"venue",
            facts.is_online ? localizer.text(msg("Online")) : sanitize_line(facts.place, max_value_length)});
    }
    if (facts.kind != subject_type::lesson && facts.has_subject()) {
        const auto description = site::render_message(description_lines(facts)).plain;
        out.push_back({"description", sanitize_line(description, max_value_length)});
        out.push_back({"price", format_price(facts, localizer)});
        out.push_back({"seats_left", format_seats_left(facts, localizer)});
    }
    if (facts.kind == subject_type::product || facts.kind == subject_type::course) {
        out.push_back({"term", format_access_term(facts, localizer)});
        out.push_back({"lessons",
            facts.lessons > 0 ? localizer.plural(msg("{n} lesson"), msg("{n} lessons"), facts.lessons) : ""});
    }
    out.push_back({"link", std::string(link), facts.has_subject()});
    return out;
}

rendered_text render_post_text(std::string_view text, const post_facts& facts, std::string_view locale,
    std::string_view link, std::string_view ad_label, std::string_view note)
{
    const auto placeholders = placeholders_of(facts, locale, link);
    const auto label = sanitize_line(ad_label, max_ad_label_length);
    const auto capacity = max_message_length - (label.empty() ? 0 : input::to_code_points(label).size() + 2);

    post_lines lines;
    if (!note.empty())
        lines.add({{.text = sanitize_line(note, max_note_length)}}, /*has_gap=*/false);
    bool has_gap = true; // a blank line comes next; several in a row count as one
    bool is_truncated = false;
    for (auto& line : parse_post_text(text, facts))
        if (line.empty())
            has_gap = true;
        else if (!is_truncated && fill_line(line, placeholders, link))
            is_truncated = !lines.add(std::move(line), std::exchange(has_gap, false), capacity);
    if (!label.empty())
        lines.add({{.text = label}}, /*has_gap=*/true);
    auto message = site::render_message(lines.all);
    return {std::move(message.html), std::move(message.plain), lines.length, is_truncated};
}

} // namespace coursegate::publisher
