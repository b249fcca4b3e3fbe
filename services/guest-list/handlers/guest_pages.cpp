#include "handlers/guest_pages.hpp"

#include "storage/guests.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/days.hpp"
#include "coursegate/site/fields.hpp"
#include "coursegate/site/input.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_words.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

constexpr const char* path = "/admin/guests";

// The form's fields as typed, to fill the form in again after an error.
struct typed_invitation
{
    std::string course, email, until;
};
BOOST_DESCRIBE_STRUCT(typed_invitation, (), (course, email, until))

async::task<http::response> show(
    db::pool& db, const site::pages& pages, const visitor& who, typed_invitation typed, std::string error)
{
    const auto may = rights_of(who);
    std::vector<site::course_title> known;
    auto body = [&](db::transaction& tx) {
        known = site::course_titles(tx, may.changed_courses());
        return guests(tx, may);
    };
    const auto found = co_await db.transact(body);

    const site::page_words say_it(pages, who);
    nlohmann::json data{{"error", error}, {"none", found.empty()}, {"no_course", known.empty()},
        {"form_first", found.empty() || !error.empty()}};
    data.update(site::json_of(typed));
    for (const auto& c : known)
        data["courses"].push_back({{"id", c.course_id}, {"title", c.title},
            {"chosen", typed.course == std::to_string(c.course_id)}});
    for (const auto& g : found)
        data["guests"].push_back({{"email", g.email}, {"path", path + ("/" + base::to_string(g.guest_id))},
            {"course_title", site::title_in(known, g.course_id)}, {"waits", !g.has_account},
            {"until", g.until ? say_it.last_day(*g.until) : std::string()},
            {"over", g.until && *g.until <= base::now()}});
    auto part = pages.draw("guests", data, reader_of(who));
    part.is_wide = true;
    co_return answer_of(part, error.empty() ? 200 : 422);
}

// The end of `day` in the author's time zone.
std::optional<base::time_point> end_of(const std::string& day, const visitor& who)
{
    if (day.empty())
        return std::nullopt;
    const auto span = site::day_named(day, reader_of(who));
    if (!span || span->to <= base::now())
        throw site::invalid("until", "This is no day that is still to come.");
    return span->to;
}

// A crash before COMMIT invites nobody. Inviting is idempotent, so a form that is sent again changes nothing.
async::task<http::response> invite_form(
    db::pool& db, const site::pages& pages, http::request& request, const visitor& who)
{
    auto f = site::sent_form(request);
    const auto typed = site::read_fields<typed_invitation>(f, {"until"});
    f.finish();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        invitation i;
        i.course_id = site::checked_stepik_id(typed.course, "course");
        i.email = site::checked_email(typed.email, "email");
        i.until = end_of(typed.until, who);
        must_change(who, i.course_id);
        invite(tx, by, i);
    };
    const auto error = co_await fault_in(pages, who, db.transact(body));
    if (!error.empty())
        co_return co_await show(db, pages, who, typed, error);
    co_return http::response::redirect(path);
}

async::task<http::response> end_form(db::pool& db, http::request& request, const visitor& who)
{
    const auto id = site::path_uuid(request, "id");
    site::sent_form(request).finish();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) { remove_guest(tx, by, rights_of(who), id); };
    co_await db.transact(body);
    co_return http::response::redirect(path);
}

} // namespace

std::vector<site::inner_route> guest_pages(db::pool& db, const site::pages& pages)
{
    return {
        {"GET", path,
            [&](http::request&, const visitor& who) {
                typed_invitation nothing;
                return show(db, pages, who, nothing, "");
            }},
        {"POST", path,
            [&](http::request& request, const visitor& who) { return invite_form(db, pages, request, who); }},
        {"POST", "/admin/guests/{id}/end",
            [&](http::request& request, const visitor& who) { return end_form(db, request, who); }},
    };
}

} // namespace coursegate::guest_list
