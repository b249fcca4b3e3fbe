#include "integrations/box-office/guest_page.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "integrations/box-office/storage/event_guests.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

async::task<http::response> render_guest_page(
    gateway& app, http::request& request, const visitor& viewer, std::string error)
{
    const auto show_id = path_uuid(request, "id");
    const auto types = co_await app.db.snapshot(
        [&](db::transaction& tx) { return list_guest_ticket_types(tx, viewer, show_id); });
    const auto may = [&](right required_right) {
        return rights_of(viewer, required_right).can_view(types.front().course_id);
    };
    const auto event = "/admin/events/" + base::to_string(show_id);
    nlohmann::json data{{"event", types.front().show_title}, {"event_path", may(right::sales) ? event : ""},
        {"attendees_path", may(right::students) ? event + "/people" : ""}, {"action", event + "/guests"},
        {"nonce", base::to_string(base::new_uuid())}, {"sends_email", app.passwords.can_send_email()},
        {"is_added", request.query.get("added").has_value()}, {"error", error}};
    for (const auto& type : types)
        data["types"].push_back({{"ticket_type_id", base::to_string(type.ticket_type_id)},
            {"type_title", type.title}, {"is_sold_out", type.is_sold_out()}});
    co_return render_admin_page(app, viewer, request.path, "event_guest", data, error.empty() ? 200 : 422);
}

async::task<http::response> event_guest_page(gateway& app, http::request& request, const visitor& viewer)
{
    return render_guest_page(app, request, viewer, {});
}

async::task<http::response> add_event_guest_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto show_id = path_uuid(request, "id");
    auto error = co_await catch_form_error_text(app.pages, viewer, app.db.transact([&](db::transaction& tx) {
        auto submitted = submitted_form(request);
        const event_guest guest{show_id, validate_uuid(submitted.text("ticket_type_id"), "ticket_type_id"),
            validate_uuid(submitted.text("nonce"), "nonce"),
            validate_line(submitted.text("name"), "name", 100, 1),
            validate_email(submitted.text("email"), "email")};
        submitted.reject_unread_fields();
        add_event_guest(tx, app.keys, viewer, viewer.as_actor(request), guest);
    }));
    if (!error.empty())
        co_return co_await render_guest_page(app, request, viewer, std::move(error));
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/guests?added=1");
}

} // namespace

void register_event_guests(gateway& app, integrations& registry)
{
    registry.routes.push_back(
        {"GET", "/admin/events/{id}/guests", with_staff_auth(app, right::free_access, event_guest_page)});
    registry.routes.push_back({"POST", "/admin/events/{id}/guests",
        with_staff_auth(app, right::free_access, add_event_guest_form)});
}

} // namespace coursegate::web_gateway
