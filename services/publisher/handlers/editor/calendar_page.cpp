// /admin/posts: what waits for approval, and five weeks of posts in the reader's time zone.
#include "handlers/editor/routes.hpp"
#include "storage/editor/post_editing.hpp"

#include "coursegate/site/json_of.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/time_input.hpp"

#include <nlohmann/json.hpp>

#include <array>
#include <chrono>

namespace coursegate::publisher {
namespace {

using texts::msg;

constexpr int calendar_days = 35;

// A day of the calendar is a date without a zone, so it is formatted and parsed in UTC (the default site::reader).
std::string format_date(std::chrono::sys_days day)
{
    return site::format_iso_date(day, site::reader());
}

std::chrono::sys_days parse_date_field(const std::string& text, const std::string& field)
{
    const auto day =
        text > "2000" && text < "2200" ? site::parse_day_range(text, site::reader()) : std::nullopt;
    if (!day)
        throw site::invalid(field, "Use the date format 2027-01-31.");
    return std::chrono::floor<std::chrono::days>(day->from);
}

nlohmann::json calendar_day_data(db::transaction& tx, const site::page_translator& tr,
    const course_list& courses, std::chrono::sys_days day, int limit)
{
    static constexpr std::array weekdays{
        msg("Sun"), msg("Mon"), msg("Tue"), msg("Wed"), msg("Thu"), msg("Fri"), msg("Sat")};
    const auto date = format_date(day);
    const auto span = site::parse_day_range(date, tr.page_reader).value();
    const auto name = tr.format_day(span.from);
    nlohmann::json out{{"date", date}, {"is_past", span.to <= tr.now()},
        {"is_today", span.from <= tr.now() && tr.now() < span.to},
        {"day_name", tr.text(weekdays.at(std::chrono::weekday(day).c_encoding())) + ", " +
                         name.substr(0, name.find(date.substr(0, 4)))}};
    const auto entries = list_posts(tx, courses, {.from = span.from, .until = span.to, .limit = limit});
    for (const auto& e : entries)
        out["posts"].push_back(calendar_entry_data(tr, e));
    out["has_posts"] = !entries.empty();
    if (std::ssize(entries) == limit)
        if (const auto omitted_count = count_posts(tx, courses, span.from, span.to) - limit;
            omitted_count > 0)
            out["further"] = tr.number(omitted_count);
    return out;
}

// `from` names a day of the first week; `day` shows that day alone.
async::task<http::response> calendar_page(const context& ctx, http::request& request, const visitor& viewer)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto one_day = request.query.get("day");
    const std::string field = one_day ? "day" : "from";
    auto first = parse_date_field(
        std::string(request.query.get(field).value_or(site::format_iso_date(tr.now(), tr.page_reader))),
        field);
    if (!one_day)
        first -= std::chrono::weekday(first) - std::chrono::Monday;
    const std::chrono::days length(one_day ? 1 : calendar_days);
    const texts::localizer dates(ctx.pages.translations(), {viewer.language, "UTC"});
    auto part = ctx.pages.render_content("posts", co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        const auto courses = rights.viewable_courses();
        nlohmann::json data{{"tab", {{"calendar", true}}}, {"may_add", rights.can_edit_any()},
            {"is_one_day", one_day.has_value()},
            {"has_channels", !list_channel_choices(tx, courses, {}).empty()},
            {"zone", site::format_time_zone(tr, viewer.time_zone, tr.now())},
            {"span",
                dates.format_day(first) + (one_day ? "" : " – " + dates.format_last_day(first + length))},
            {"earlier", field + "=" + format_date(first - length)},
            {"later", field + "=" + format_date(first + length)}};
        // Drafts that are over a week late are left out, or they would push out the new ones. They stay in the
        // calendar.
        const post_filter held_posts{.state = post_state::held, .limit = 10};
        const post_filter drafts{
            .from = tr.now() - std::chrono::days(7), .state = post_state::draft, .limit = 10};
        for (const auto& filter : {held_posts, drafts})
            for (const auto& e : list_posts(tx, courses, filter))
                data["waiting"].push_back(calendar_entry_data(tr, e));
        data["has_waiting"] = data.contains("waiting");
        data["has_calendar"] = data["has_channels"] == true || !list_posts(tx, courses, {.limit = 1}).empty();
        for (auto day = first; day < first + length; ++day) {
            data["days"].push_back(calendar_day_data(tx, tr, courses, day, one_day ? 2000 : 5));
            if (data["days"].back().contains("posts"))
                data["has_planned"] = true;
        }
        return data;
    }),
        tr.page_reader);
    part.is_wide = true;
    co_return to_response(part);
}

struct badge
{
    std::string_view label, tone;
};

badge badge_of(post_status status)
{
    switch (status) {
    case post_status::draft:
        return {msg("Draft"), ""};
    case post_status::held:
        return {msg("Needs reapproval"), "warning"};
    case post_status::approved:
        return {msg("Scheduled"), "open"};
    case post_status::sent:
        return {msg("Published"), "open"};
    case post_status::partly_sent:
        return {msg("Partially published"), "warning"};
    case post_status::unconfirmed:
        return {msg("Check the channel"), "warning"};
    case post_status::unsent:
        return {msg("Not published"), "bad"};
    case post_status::cancelled:
        break;
    }
    return {msg("Post cancelled"), ""};
}

} // namespace

nlohmann::json calendar_entry_data(const site::page_translator& tr, const post_entry& entry)
{
    const auto badge = badge_of(entry.status);
    auto out = site::json_of(entry);
    out["status_name"] = tr.text(badge.label);
    out["tone"] = badge.tone;
    out["when"] = tr.format_time(entry.send_at);
    out["clock"] = site::format_date_time(entry.send_at, tr.page_reader).substr(11, 5);
    return out;
}

void register_editor(wiring& wiring)
{
    wiring.add({{"GET", "/admin/posts", site::with_context(wiring.ctx)(calendar_page)}});
    register_post_page(wiring);
    register_posts_api(wiring);
    wiring.daemon.run_periodically(
        std::chrono::hours(1), "purge-posts", [&db = wiring.ctx.db] { return db.transact(purge_posts); });
}

} // namespace coursegate::publisher
