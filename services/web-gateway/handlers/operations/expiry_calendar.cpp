#include "handlers/operations/expiry_calendar.hpp"

#include "domain/errors.hpp"
#include "handlers/middleware/staff_auth.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/calendar_links.hpp"
#include "storage/audit_log.hpp"
#include "storage/operations/expiry_calendar.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/audience.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/handler_responses.hpp"
#include "coursegate/site/icalendar.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr int expiries_per_page = 100;
constexpr int max_names_per_expiry = 50;
constexpr int max_expanded_names = 5;
constexpr int max_ics_entries = 2000;
constexpr std::chrono::days ics_lookback{30}; // so that an event does not vanish from a calendar on its day

std::string expiry_title(const page_translator& tr, const access_expiry& e)
{
    if (e.kind == "course")
        return tr.text(say("Course access expires"));
    if (e.kind == "student")
        return tr.text(say("Individual access expires"));
    if (e.kind == "goods")
        return tr.text(say("A purchased add-on expires"));
    return e.cause.empty() ? tr.text(say("Access expires"))
                           : tr.text(say("Access expires ({cause})"), {{"cause", tr.text(e.cause)}});
}

std::string affected_students_text(const page_translator& tr, const access_expiry& e)
{
    return tr.plural(say("{n} student"), say("{n} students"), e.people);
}

nlohmann::json expiry_json(const page_translator& tr, const visitor& who, const access_expiry& e)
{
    const auto course = std::to_string(e.course_id);
    nlohmann::json out{{"what", expiry_title(tr, e)}, {"course_title", e.course_title}, {"course_id", course},
        {"how_many", affected_students_text(tr, e)}, {"may_write", rights_of(who).can_edit(e.course_id)},
        {"is_course", e.kind == "course" && e.people > 0}, {"has_names", !e.named.empty()},
        {"is_folded", std::ssize(e.named) > max_expanded_names}, {"named", nlohmann::json::array()}};
    for (const auto& p : e.named)
        out["named"].push_back(
            {{"user_id", base::to_string(p.user_id)}, {"person", name_or_email(p.name, p.email)}});
    const auto others = e.named.empty() ? 0 : e.people - std::ssize(e.named);
    out["others"] =
        others == 0 ? std::string() : tr.text(say("and {others} more"), {{"others", tr.number(others)}});
    return out;
}

// Puts the entries of `all` into data["days"]. If `all` is more than a page, the page ends with a whole day.
void add_expiries_by_day(
    nlohmann::json& data, const page_translator& tr, const visitor& who, std::vector<access_expiry> all)
{
    if (std::ssize(all) > expiries_per_page) {
        const auto next = all.back().day;
        if (all.front().day != next)
            std::erase_if(all, [&](const access_expiry& e) { return e.day == next; });
        data["later"] = format_iso_date(parse_day_range(all.back().day, tr.seen_by)->to, tr.seen_by);
    }
    auto& days = data["days"] = nlohmann::json::array();
    for (const auto& e : all) {
        if (days.empty() || days.back()["day"] != e.day)
            days.push_back({{"day", e.day}, {"last_day", tr.format_last_day(e.at)}});
        days.back()["endings"].push_back(expiry_json(tr, who, e));
    }
    data["none"] = all.empty();
}

// `token`: the secret of a URL that was just made; empty: none.
async::task<http::response> render_calendar(
    gateway& g, const visitor& who, base::time_point from, std::string token)
{
    const page_translator tr(g.pages, who);
    const expiry_filter filter{from, who.time_zone, expiries_per_page + 1, max_names_per_expiry};
    std::optional<base::time_point> link_since;
    nlohmann::json data;
    auto found = co_await g.db.snapshot([&](db::transaction& tx) {
        data["audience_actions"] = site::audience_actions(tx, who, "expiring:30");
        link_since = calendar_link_created_at(tx, who.user_id);
        return list_expiries(tx, scope_of(staff_member_of(who)), filter);
    });
    add_expiries_by_day(data, tr, who, std::move(found));
    data["link_since"] = link_since ? tr.format_day(*link_since) : std::string();
    data["address"] = token.empty() ? token : g.urls.site + "/calendar/" + token + "/expiries.ics";
    data["copies"] = !token.empty();
    co_return render_admin_page(g, who, "/admin/calendar", "calendar", std::move(data));
}

std::vector<access_expiry> load_ics_expiries(
    db::transaction& tx, const staff_member& who, const reader& seen_by)
{
    return list_expiries(
        tx, scope_of(who), {base::now() - ics_lookback, seen_by.time_zone, max_ics_entries, 0});
}

http::response ics_response(const gateway& g, const reader& seen_by, const std::vector<access_expiry>& all)
{
    const page_translator tr(g.pages, seen_by);
    const auto& site = g.urls.site;
    std::vector<site::calendar_event> events;
    for (const auto& e : all) {
        site::calendar_event one;
        const auto key =
            site + " " + e.day + " " + std::to_string(e.course_id) + " " + e.kind + " " + e.cause;
        one.uid = base::to_hex(base::sha256(key)).substr(0, 32) + "@coursegate";
        one.day = e.day;
        one.summary = e.course_title + ". " + expiry_title(tr, e) + ": " + affected_students_text(tr, e);
        one.url = site.empty() ? site : site + "/admin/calendar?from=" + e.day;
        one.description = tr.text(say("This is the last day of access.")) + "\n" + one.url;
        events.push_back(std::move(one));
    }
    return site::icalendar_response(tr.text(say("Access expiry")), events, tr.now());
}

async::task<http::response> calendar_for_token(gateway& g, const std::string& token)
{
    reader seen_by;
    const auto found = co_await g.db.snapshot([&](db::transaction& tx) {
        const auto owner = find_calendar_link_owner(tx, token);
        if (!owner || !owner->permissions(right::students).is_staff())
            throw not_found("Calendar not found.");
        seen_by.language = owner->locale;
        seen_by.time_zone = owner->time_zone;
        return load_ics_expiries(
            tx, {owner->permissions(right::students), audit_user_name(owner->user_id)}, seen_by);
    });
    co_return ics_response(g, seen_by, found);
}

} // namespace

async::task<http::response> calendar_page(gateway& g, http::request& request, const visitor& who)
{
    query_reader query(request);
    const auto seen_by = reader_of(who);
    const auto first =
        parse_day_range(query.text("from").value_or(format_iso_date(base::now(), seen_by)), seen_by);
    query.reject_unread_fields();
    if (!first)
        throw invalid("from", "Invalid date. Use the format 2027-01-31.");
    co_return co_await render_calendar(g, who, first->from, "");
}

// One transaction. If the response is lost, nobody knows the new URL, and the next press makes another.
async::task<http::response> calendar_link_form(gateway& g, http::request& request, const visitor& who)
{
    auto f = submitted_form(request);
    const auto token = f.text("what") == "renew" ? generate_token() : std::string();
    f.reject_unread_fields();
    const auto by = who.as_actor(request);
    co_await g.db.transact([&](db::transaction& tx) {
        if (!token.empty())
            save_calendar_link(tx, by, who.user_id, token);
        else if (remove_calendar_link(tx, who.user_id))
            write_audit(tx, by, "calendar_link.remove", audit_user_name(who.user_id), nullptr, nullptr);
    });
    if (token.empty())
        co_return http::response::redirect("/admin/calendar");
    const auto today = recent_day_starts(base::now(), 1, reader_of(who)).front();
    co_return co_await render_calendar(g, who, today, token);
}

async::task<http::response> calendar_file(gateway& g, http::request& request, const visitor& who)
{
    query_reader(request).reject_unread_fields();
    const auto by = who.as_actor(request);
    const auto found = co_await g.db.transact([&](db::transaction& tx) {
        audit_download(tx, by, "calendar.download", audit_user_name(who.user_id), nullptr);
        return load_ics_expiries(tx, staff_member_of(who), reader_of(who));
    });
    auto out = ics_response(g, reader_of(who), found);
    out.headers.set("Content-Disposition", "attachment; filename=\"ends.ics\"");
    co_return out;
}

async::task<http::response> subscribed_calendar_route(gateway& g, http::request& request)
{
    const user_limits::work read = [&] {
        return calendar_for_token(g, request.path_parameters.at("secret_token"));
    };
    const response_factory serialized = [&] {
        return g.user_limits.run_for_anonymous("calendar", caller_network(request), read);
    };
    co_return co_await respond_with_json(request, serialized);
}

} // namespace coursegate::web_gateway
