#include "handlers/guest_pages.hpp"

#include "handlers/guest_removal.hpp"
#include "handlers/invitation_format.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;

constexpr const char* path = "/admin/guests";

// The form's fields as typed, to fill the form in again after an error.
struct invitation_input
{
    std::string course, email, until;
};
BOOST_DESCRIBE_STRUCT(invitation_input, (), (course, email, until))

async::task<http::response> render_guests_page(db::pool& db, const site::pages& pages, const visitor& viewer,
    invitation_input form_values, std::string error)
{
    const auto permissions = rights_of(viewer);
    std::vector<site::course_title> courses, active;
    std::vector<guest_link> links;
    nlohmann::json actions;
    site::contact_links contacts;
    guest_removal removal;
    const auto found = co_await db.transact([&](db::transaction& tx) {
        actions = site::audience_actions(tx, viewer, "guests");
        courses = site::course_titles(tx, permissions.editable_courses());
        active = site::active_course_titles(tx, permissions.editable_courses());
        links = list_links(tx, permissions);
        auto out = list_guests(tx, permissions);
        contacts = {tx, viewer, out, &guest::user_id, site::right::free_access};
        removal = {tx, out};
        return out;
    });

    const site::page_translator tr(pages, viewer);
    nlohmann::json data{{"error", error}, {"none", found.empty()}, {"no_course", active.empty()},
        {"form_first", found.empty() || !error.empty()}};
    data.update(site::json_of(form_values));
    // An export would omit pending and expired invitations.
    const auto is_omitted = [](const guest& guest) {
        return !guest.user_id || (guest.until && *guest.until <= base::now());
    };
    if (!actions.is_null() && std::ranges::any_of(found, is_omitted))
        actions["can_download"] = false;
    data["audience_actions"] = actions;
    data["any_links"] = !links.empty();
    for (const auto& link : links)
        data["links"].push_back({{"link_id", base::to_string(link.link_id)}, {"link_name", link.name},
            {"course_title", site::find_course_title(courses, link.course_id)}, {"use_count", link.use_count},
            {"usage_limit", link.usage_limit}, {"link_is_" + std::string(base::name_of(link.state)), true}});
    for (const auto& c : active)
        data["courses"].push_back({{"id", c.course_id}, {"title", c.title},
            {"chosen", form_values.course == std::to_string(c.course_id)}});
    for (const auto& guest : found) {
        data["guests"].push_back({{"email", guest.email}, {"guest_name", guest.email},
            {"guest_id", base::to_string(guest.guest_id)},
            {"course_title", site::find_course_title(courses, guest.course_id)},
            {"is_pending", !guest.has_account},
            {"until", guest.until ? tr.format_last_day(*guest.until) : std::string()},
            {"is_expired", guest.until && *guest.until <= base::now()}, {"is_closed", guest.is_closed}});
        contacts.add_to(data["guests"].back(), guest.user_id);
        removal.add_to(data["guests"].back(), path);
    }
    auto part = pages.render_content("guests", data, reader_of(viewer));
    part.is_wide = true;
    co_return to_response(part, error.empty() ? 200 : 422);
}

// A crash before COMMIT invites nobody. Inviting is idempotent, so a form that is sent again changes nothing.
async::task<http::response> invite_form(
    db::pool& db, const site::pages& pages, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto form_values = site::read_fields<invitation_input>(form, {"until"});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    guest invited;
    const auto error = co_await catch_form_error_text(pages, viewer, db.transact([&](db::transaction& tx) {
        invitation invitation;
        invitation.course_id = site::validate_stepik_id(form_values.course, "course");
        invitation.email = site::validate_email(form_values.email, "email");
        invitation.until = parse_end_date(form_values.until, viewer);
        require_can_edit(viewer, invitation.course_id);
        invited = invite_guest(tx, by, invitation);
    }));
    if (!error.empty())
        co_return co_await render_guests_page(db, pages, viewer, form_values, error);
    // A pending guest needs a message from the author, and that page provides the text.
    co_return http::response::redirect(
        invited.has_account ? std::string(path) : path + ("/addresses/" + base::to_string(invited.guest_id)));
}

async::task<http::response> remove_guest_form(db::pool& db, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await db.transact([&](db::transaction& tx) { remove_guest(tx, by, rights_of(viewer), id); });
    co_return http::response::redirect(path);
}

} // namespace

std::vector<site::inner_route> guest_pages(db::pool& db, const site::pages& pages)
{
    return {
        {"GET", path,
            [&](http::request&, const visitor& viewer) {
                invitation_input empty_form;
                return render_guests_page(db, pages, viewer, empty_form, /*error=*/"");
            }},
        {"POST", path,
            [&](http::request& request, const visitor& viewer) {
                return invite_form(db, pages, request, viewer);
            }},
        {"POST", "/admin/guests/{id}/remove",
            [&](http::request& request, const visitor& viewer) {
                return remove_guest_form(db, request, viewer);
            }},
    };
}

} // namespace coursegate::guest_list
