#include "handlers/guest_removal.hpp"
#include "handlers/invitation_format.hpp"
#include "handlers/link_routes.hpp"
#include "storage/guests.hpp"
#include "storage/links.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::guest_list {
namespace {

using site::visitor;
using texts::msg;

// The form's fields as typed, to fill the form in again after an error.
struct link_input
{
    std::string course, name, usage_limit, expires, until;
};
BOOST_DESCRIBE_STRUCT(link_input, (), (course, name, usage_limit, expires, until))

std::string link_page_path(const std::string& link_id)
{
    return "/admin/guests/links/" + link_id;
}

http::response render_staff_page(const link_context& ctx, const visitor& viewer, std::string_view page,
    const nlohmann::json& data, int status = 200)
{
    auto part = ctx.pages.render_content(page, data, reader_of(viewer));
    part.is_wide = true;
    return to_response(part, status);
}

// For share_invitation.part.html: the link, and a text with it for an email or a chat.
nlohmann::json share_message_json(const link_context& ctx, const site::page_translator& tr,
    const invitation_ref& invitation, const invitation_card& card)
{
    const auto url = ctx.urls.url_of(invitation);
    const auto instructions =
        tr.text(msg("Open the link and accept the invitation to unlock all videos in the course."));
    return {{"url", url}, {"text", invitation_headline(tr, card) + ". " + instructions + "\n" + url}};
}

async::task<http::response> show_link_form(
    const link_context& ctx, const visitor& viewer, link_input form_values, std::string error)
{
    const auto courses = co_await ctx.db.transact([&](db::transaction& tx) {
        return site::active_course_titles(tx, rights_of(viewer).editable_courses());
    });
    auto data = site::json_of(form_values);
    data["link_name"] = form_values.name; // `name` is reserved for the current user on every page
    data.erase("name");
    data.update({{"error", error}, {"no_course", courses.empty()}, {"max_redemptions", max_uses},
        {"nonce", base::to_string(base::new_uuid())}});
    for (const auto& c : courses)
        data["courses"].push_back({{"id", c.course_id}, {"title", c.title},
            {"chosen", form_values.course == std::to_string(c.course_id)}});
    co_return render_staff_page(ctx, viewer, "new_link", data, error.empty() ? 200 : 422);
}

async::task<http::response> new_link_page(const link_context& ctx, http::request&, const visitor& viewer)
{
    link_input defaults;
    defaults.usage_limit = "10";
    return show_link_form(ctx, viewer, defaults, /*error=*/"");
}

// A crash before COMMIT makes no link. After COMMIT, the form that is sent again leads to the same link.
async::task<http::response> new_link_form(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const auto call = site::form_idempotency_key(viewer, request, form);
    const auto form_values = site::read_fields<link_input>(form, {"name", "expires", "until"});
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    std::string link_id;
    const auto error =
        co_await catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            guest_link params;
            params.course_id = site::validate_stepik_id(form_values.course, "course");
            params.name = site::validate_line(form_values.name, "name", max_name_length);
            params.usage_limit =
                static_cast<int>(site::validate_number(form_values.usage_limit, "usage_limit", 1, max_uses));
            params.expires_at = parse_end_date(
                form_values.expires, viewer, "expires", msg("The link expiry date must be today or later."));
            params.until = parse_end_date(form_values.until, viewer);
            require_can_edit(viewer, params.course_id);
            const auto create = [&] {
                return site::json_response(
                    201, site::json_of(create_link(tx, by, viewer.user_id, params).link_id));
            };
            link_id = nlohmann::json::parse(site::run_idempotent(tx, ctx.urls.keys, call, create).body)
                          .get<std::string>();
        }));
    if (!error.empty())
        co_return co_await show_link_form(ctx, viewer, form_values, error);
    co_return http::response::redirect(link_page_path(link_id));
}

nlohmann::json guest_row_json(
    const site::page_translator& tr, const link_guest& guest, const site::contact_links& contacts)
{
    const auto email = guest.email.value_or("");
    nlohmann::json out{{"guest_id", base::to_string(guest.guest_id)},
        {"day", tr.format_day(guest.arrived_at)}, {"is_" + std::string(base::name_of(guest.state)), true},
        {"guest_name", !guest.name.empty() ? guest.name
                       : !email.empty()    ? email
                                           : tr.text(msg("Unnamed guest"))},
        {"email", guest.name.empty() ? std::string() : email}};
    contacts.add_to(out, guest.user_id, out["guest_name"]);
    return out;
}

async::task<http::response> link_page(const link_context& ctx, http::request& request, const visitor& viewer)
{
    const invitation_ref invitation{.is_personal = false, .id = site::path_uuid(request, "id")};
    const auto permissions = rights_of(viewer);
    guest_link link;
    std::vector<link_guest> guests;
    site::contact_links contacts;
    guest_removal removal;
    const auto card = co_await ctx.db.transact([&](db::transaction& tx) {
        link = require_visible_link(tx, permissions, invitation.id);
        guests = list_link_guests(tx, invitation.id);
        contacts = {tx, viewer, guests, &link_guest::user_id, site::right::free_access};
        removal = {tx, guests};
        return load_invitation_card(tx, invitation, /*reader=*/{}).value();
    });

    const site::page_translator tr(ctx.pages, viewer);
    const bool can_edit = permissions.can_edit(link.course_id);
    nlohmann::json data{{"link_name", link.name}, {"course_title", card.course},
        {"use_count", link.use_count}, {"usage_limit", link.usage_limit},
        {"expires", format_end_date(tr, link.expires_at)}, {"until", format_end_date(tr, link.until)},
        {"link_is_" + std::string(base::name_of(link.state)), true},
        {"path", link_page_path(base::to_string(invitation.id))}, {"can_edit", can_edit},
        {"may_close", can_edit && link.state == link_state::open}, {"none", guests.empty()}};
    if (can_edit && link.state == link_state::open)
        data["to_send"] = share_message_json(ctx, tr, invitation, card);
    for (const auto& g : guests)
        removal.add_to(data["guests"].emplace_back(guest_row_json(tr, g, contacts)),
            link_page_path(base::to_string(invitation.id)) + "/guests");
    co_return render_staff_page(ctx, viewer, "guest_link", data);
}

// The page of one email invitation. While it is pending, the page does not reveal whether an account exists.
async::task<http::response> email_invitation_page(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const invitation_ref invitation{.is_personal = true, .id = site::path_uuid(request, "id")};
    const auto permissions = rights_of(viewer);
    guest guest;
    std::string account_label;
    site::contact_links contacts;
    auto status = email_status::unasked;
    const auto card = co_await ctx.db.transact([&](db::transaction& tx) {
        guest = require_visible_guest(tx, permissions, invitation.id);
        account_label = guest_account_label(tx, invitation.id);
        contacts = {tx, viewer, std::vector{guest}, &guest::user_id, site::right::free_access};
        status = invitation_email_status(tx, invitation.id);
        return load_invitation_card(tx, invitation, /*reader=*/{}).value();
    });

    const site::page_translator tr(ctx.pages, viewer);
    nlohmann::json data{{"email", guest.email}, {"course_title", card.course},
        {"until", format_end_date(tr, guest.until)}, {"is_" + std::string(base::name_of(card.state)), true}};
    contacts.add_to(data, guest.user_id, account_label);
    if (card.state == invitation_state::open && permissions.can_edit(guest.course_id)) {
        data["to_send"] = share_message_json(ctx, tr, invitation, card);
        if (ctx.can_send_email)
            data["email_delivery"] = {{base::name_of(status), true},
                {"action", "/admin/guest-emails/" + base::to_string(invitation.id)}};
    }
    co_return render_staff_page(ctx, viewer, "email_invitation", data);
}

// This form and the next are idempotent. A crash before COMMIT changes nothing.
async::task<http::response> disable_link_form(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact([&](db::transaction& tx) { disable_link(tx, by, rights_of(viewer), id); });
    co_return http::response::redirect(link_page_path(base::to_string(id)));
}

async::task<http::response> remove_link_guest_form(
    const link_context& ctx, http::request& request, const visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto guest_id = site::path_uuid(request, "guest");
    site::submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.db.transact(
        [&](db::transaction& tx) { remove_link_guest(tx, by, rights_of(viewer), id, guest_id); });
    co_return http::response::redirect(link_page_path(base::to_string(id)));
}

} // namespace

std::vector<site::inner_route> link_pages(const link_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/guests/new-link", by(new_link_page)},
        {"POST", "/admin/guests/new-link", by(new_link_form)},
        {"GET", "/admin/guests/links/{id}", by(link_page)},
        {"POST", "/admin/guests/links/{id}/close", by(disable_link_form)},
        {"POST", "/admin/guests/links/{id}/guests/{guest}/remove", by(remove_link_guest_form)},
        {"GET", "/admin/guests/addresses/{id}", by(email_invitation_page)},
    };
}

} // namespace coursegate::guest_list
