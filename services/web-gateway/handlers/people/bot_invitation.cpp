#include "handlers/people/bot_invitation.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/people/student_account_permissions.hpp"
#include "handlers/sign_in/telegram_account_linking.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::minutes invitation_ttl{7 * 24 * 60};

} // namespace

// One transaction stores the link, its audit row and the encrypted response, so sending the form twice shows
// the same link.
async::task<http::response> invite_to_bot_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    if (!has_bot(app))
        co_return app.pages.error_page(404, reader_of(viewer));
    auto submitted = submitted_form(request);
    const auto idempotency = form_idempotency_key(viewer, request, submitted);
    submitted.reject_unread_fields();
    const auto token = generate_bot_link_token();
    const auto by = viewer.as_actor(request);
    telegram_invitation link;
    link.user_id = id;
    link.token_hash = base::sha256(token);
    link.ttl = invitation_ttl;
    link.issued_by = by.principal;
    link.first_sign_in_only = !rights_of(viewer).changes_all;
    const auto response = co_await app.db.transact([&](db::transaction& tx) {
        authorize_sign_in_change(tx, staff_member_of(viewer), id);
        return run_idempotent(tx, app.keys, idempotency, [&] {
            invite_to_telegram(tx, by, link);
            return json_response(201, {{"link", bot_deep_link(app, token)}});
        });
    });
    auto data = nlohmann::json::parse(response.body);
    data["path"] = student_page_path(id);
    co_return render_admin_page(app, viewer, "/admin/students", "bot_invitation", std::move(data));
}

} // namespace coursegate::web_gateway
