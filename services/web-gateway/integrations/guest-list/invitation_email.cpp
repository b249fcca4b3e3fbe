#include "integrations/guest-list/invitation_email.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "storage/audit_log.hpp"
#include "storage/people/invitation_emails.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// A crash before COMMIT queues no email. Submitting the form again after COMMIT queues no second one.
async::task<http::response> email_guest_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    if (!app.passwords.can_send_email())
        co_return app.pages.error_page(404, reader_of(viewer));
    submitted_form(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        const auto course = "course/" + std::to_string(request_guest_invitation_email(tx, viewer, id));
        write_audit(tx, by, "invitation.mail", course + "/guest/" + base::to_string(id), nullptr, nullptr);
    });
    co_return http::response::redirect("/admin/guests/addresses/" + base::to_string(id));
}

} // namespace

void register_guest_emails(gateway& app, integrations& registry)
{
    registry.routes.push_back(
        {"POST", "/admin/guest-emails/{id}", with_staff_auth(app, right::free_access, email_guest_form)});
}

} // namespace coursegate::web_gateway
