#include "handlers/people/team_invitation_page.hpp"

#include "handlers/middleware/permission_labels.hpp"
#include "handlers/sign_in/choose_sign_in_method.hpp"
#include "storage/catalog/courses.hpp"
#include "storage/people/team_invitations.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/page_form.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

std::string team_invitation_path(const std::string& token)
{
    return "/team-invitations/" + token;
}

async::task<http::response> team_invitation_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto token_hash = base::sha256(request.path_parameters.at("secret_code"));
    const page_translator tr(app.pages, viewer);
    auto data = co_await app.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out;
        const auto found = find_team_invitation(tx, token_hash);
        const bool is_member = found && is_course_staff(tx, found->course_id, viewer.user_id);
        const bool is_open = found && !found->accepted_by;
        const bool awaits_approval = found && !is_open && found->accepted_by->user_id == viewer.user_id &&
                                     !found->is_approved_by_owner;
        out["has_ended"] = !is_member && !is_open && !awaits_approval;
        if (out["has_ended"] == true)
            return out;
        out["course_title"] = require_course(tx, found->course_id, "course").name();
        out["permission_descriptions"] = permission_descriptions(tr, found->permissions);
        out[is_member ? "is_member" : awaits_approval ? "awaits_approval" : "is_open"] = true;
        return out;
    });
    data["here"] = request.path;
    data["account"] = *tr.page_reader.name;
    co_return app.pages.render(
        "team_invitation", data, tr.page_reader, data["has_ended"] == true ? 404 : 200);
}

// One transaction, with the owner's notification in the outbox. Sending the form again changes nothing.
async::task<http::response> accept_team_invitation_form(
    gateway& app, http::request& request, const visitor& viewer)
{
    submitted_form(request).reject_unread_fields();
    const auto token = request.path_parameters.at("secret_code");
    const auto invitation_path = team_invitation_path(base::percent_encode(token));
    auto redirect = co_await redirect_if_delegated_session(app, viewer, invitation_path);
    if (redirect)
        co_return std::move(*redirect);
    const auto token_hash = base::sha256(token);
    const auto by = viewer.as_actor(request);
    co_await app.db.transact([&](db::transaction& tx) {
        const auto found = find_team_invitation(tx, token_hash);
        if (found && !is_course_staff(tx, found->course_id, viewer.user_id))
            accept_team_invitation(tx, by, token_hash, viewer.user_id);
    });
    co_return http::response::redirect(invitation_path);
}

} // namespace coursegate::web_gateway
