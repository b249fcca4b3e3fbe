#include "handlers/people/restore_access.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/student_account_permissions.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "handlers/sign_in/sign_in_links.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

// One transaction stores the link, its audit row, the student's notification and the encrypted response, so sending
// the form twice shows the same link.
async::task<http::response> restore_access_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    submitted.reject_unread_fields();
    const auto token = generate_token();
    const auto by = viewer.as_actor(request);
    const auto issued = nlohmann::json::parse((co_await app.db.transact([&](db::transaction& tx) {
        authorize_restore_access(tx, staff_member_of(viewer), id);
        return run_idempotent(
            tx, app.keys, idempotency, [&] { return issue_recovery_link(tx, app, by, id, token); });
    })).body);
    nlohmann::json data;
    data["link"] = issued.at(issued.at("url").is_null() ? "path" : "url");
    data["path"] = student_page_path(id);
    co_return render_admin_page(app, viewer, "/admin/students", "sign_in_link_created", std::move(data));
}

// A crash before COMMIT ends no session. After COMMIT, sending the form again finds nothing more to end.
async::task<http::response> sign_out_user_form(gateway& app, http::request& request, const visitor& viewer)
{
    if (!rights_of(viewer).changes_all)
        co_return app.pages.error_page(403, reader_of(viewer));
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    co_await app.db.transact([&](db::transaction& tx) {
        require_student(tx, scope_of(staff_member_of(viewer)), id);
        return end_all_sessions(tx, by, id);
    });
    co_return http::response::redirect(student_page_path(id) + "?done=1");
}

} // namespace coursegate::web_gateway
