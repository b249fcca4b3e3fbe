#include "handlers/guest_pages.hpp"

#include "handlers/invitation_words.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/site/course_titles.hpp"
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
    std::vector<guest_link> made;
    auto body = [&](db::transaction& tx) {
        known = site::course_titles(tx, may.changed_courses());
        made = links(tx, may);
        return guests(tx, may);
    };
    const auto found = co_await db.transact(body);

    const site::page_words say_it(pages, who);
    nlohmann::json data{{"error", error}, {"none", found.empty()}, {"no_course", known.empty()},
        {"form_first", found.empty() || !error.empty()}};
    data.update(site::json_of(typed));
    data["any_links"] = !made.empty();
    for (const auto& l : made)
        data["links"].push_back({{"link_id", base::to_string(l.link_id)}, {"link_name", l.name},
            {"course_title", site::title_in(known, l.course_id)}, {"used", l.used}, {"uses", l.uses},
            {"link_is_" + l.state, true}});
    for (const auto& c : known)
        data["courses"].push_back({{"id", c.course_id}, {"title", c.title},
            {"chosen", typed.course == std::to_string(c.course_id)}});
    for (const auto& g : found)
        data["guests"].push_back({{"email", g.email}, {"path", path + ("/" + base::to_string(g.guest_id))},
            {"guest_id", base::to_string(g.guest_id)}, {"course_title", site::title_in(known, g.course_id)},
            {"waits", !g.has_account}, {"until", g.until ? say_it.last_day(*g.until) : std::string()},
            {"over", g.until && *g.until <= base::now()}});
    auto part = pages.draw("guests", data, reader_of(who));
    part.is_wide = true;
    co_return answer_of(part, error.empty() ? 200 : 422);
}

// A crash before COMMIT invites nobody. Inviting is idempotent, so a form that is sent again changes nothing.
async::task<http::response> invite_form(
    db::pool& db, const site::pages& pages, http::request& request, const visitor& who)
{
    auto f = site::sent_form(request);
    const auto typed = site::read_fields<typed_invitation>(f, {"until"});
    f.finish();
    const auto by = who.acting(request);
    guest made;
    auto body = [&](db::transaction& tx) {
        invitation i;
        i.course_id = site::checked_stepik_id(typed.course, "course");
        i.email = site::checked_email(typed.email, "email");
        i.until = end_of(typed.until, who);
        must_change(who, i.course_id);
        made = invite(tx, by, i);
    };
    const auto error = co_await fault_in(pages, who, db.transact(body));
    if (!error.empty())
        co_return co_await show(db, pages, who, typed, error);
    // A guest who has not come yet needs a word from the author: that page has the text.
    co_return http::response::redirect(
        made.has_account ? std::string(path) : path + ("/addresses/" + base::to_string(made.guest_id)));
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
