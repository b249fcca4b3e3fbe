#include "handlers/sign_in/connect_stepik.hpp"

#include "domain/sign_in/session.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "storage/accounts/identities.hpp"

#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/site/pages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

async::task<http::response> connect_stepik_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto next = safe_redirect_path(request.query.get("next").value_or("/dashboard"));
    const auto view = co_await courses::load_student_snapshot(app.db, viewer.user_id);
    if (view.student.stepik_user_id && view.student.courses_to_connect.empty())
        co_return http::response::redirect(next);
    const auto linked = co_await app.db.transact(
        [&](db::transaction& tx) { return list_verified_identities(tx, viewer.user_id); });

    nlohmann::json data;
    data["next"] = next;
    data["is_available"] = app.urls.has_stepik_sign_in;
    // Linking asks for a fresh sign-in first. With a linked account, that sign-in is all that is needed.
    data["sign_in_path"] = linked.contains(identity_provider::stepik)
                               ? provider_sign_in_path(identity_provider::stepik, next)
                               : "";
    co_return app.pages.render("connect_stepik", data, reader_of(viewer));
}

} // namespace coursegate::web_gateway
