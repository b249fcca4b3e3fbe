#include "handlers/profile/self_merge.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/people/merge_accounts.hpp"
#include "handlers/sign_in/merge_offer.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "handlers/sign_in/session_start.hpp"
#include "storage/accounts/merges.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr auto staff_session_text =
    msg("You cannot merge accounts after signing in with a code or link from course staff. Use "
        "your own sign-in method, or ask the author to merge the accounts.");
constexpr auto both_have_roles = msg("Both accounts have a staff role. Ask an admin to merge them.");
constexpr auto both_have_stepik =
    msg("These accounts are linked to different Stepik accounts. Ask an admin to merge them.");

// A victim who opens a stranger's link to the bot gets their Telegram account linked to the stranger's account. So if
// we suggested the merge and one sign-in was by Telegram, that account is merged away and its other sign-in methods are
// dropped, as in the bot.
merge_authority self_merge_authority(const visitor& viewer, const other_account& other)
{
    const bool involves_telegram = other.is_by_telegram || is_telegram_sign_in(viewer.auth.signed_in_by);
    return other.is_offered && involves_telegram ? merge_authority::telegram : merge_authority::full;
}

// Nullopt unless both sign-ins were the owner's own and are still valid. Throws `request_error` if both accounts have a
// role or a verified Stepik ID. Each sign-in by the user's own method has revoked the authors' access to that account
// (ownership_verification.hpp), so as a rule all sign-in methods move, as they do for an admin.
std::optional<merge_plan> plan_self_merge(
    db::transaction& tx, const visitor& viewer, const std::optional<other_account>& other)
{
    if (!other || !is_owners_session(tx, viewer) || !is_sign_in_still_valid(tx, other->user_id, other->at))
        return std::nullopt;
    const auto authority = self_merge_authority(viewer, *other);
    const auto not_by_telegram = other->is_by_telegram ? viewer.user_id : other->user_id;
    const auto target = authority == merge_authority::telegram
                            ? not_by_telegram
                            : choose_merge_target(tx, viewer.user_id, other->user_id);
    auto plan = plan_merge(tx, target, target == viewer.user_id ? other->user_id : viewer.user_id, authority);
    // A merge would free one of the two Stepik IDs, which could then bring its lessons to one friend's account after
    // another.
    const auto has_stepik = [&](const user& account) {
        return account.stepik_user_id && is_verified_stepik_account(tx, *account.stepik_user_id);
    };
    if (has_stepik(plan.target) && has_stepik(plan.source))
        throw request_error(
            error_kind::conflict, slug::forbidden, std::string(both_have_stepik), "stepik_user_id");
    return plan;
}

} // namespace

async::task<http::response> self_merge_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto other = read_other_account(app, request, viewer);
    if (other)
        require_fresh_sign_in(viewer);
    std::optional<merge_plan> plan;
    std::string_view error;
    try {
        co_await app.db.transact([&](db::transaction& tx) {
            error = is_owners_session(tx, viewer) ? std::string_view() : staff_session_text;
            plan = plan_self_merge(tx, viewer, other);
        });
    }
    catch (const request_error& rejection) {
        error = rejection.field() == "stepik_user_id" ? both_have_stepik : both_have_roles;
    }
    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    data["error"] = error.empty() ? std::string() : tr.text(error);
    data["is_suggested"] = request.query.get("suggested").has_value();
    data["done"] = request.query.get("done").has_value();
    if (const auto next = request.query.get("next"))
        data["next"] = safe_redirect_path(*next);
    if (plan) {
        data["plan"] = merge_preview(tr, *plan);
        data["plan"]["stays_email"] = display_email(plan->target.email);
        for (const std::string side :
            {"stays", "leaves"}) // an account without a name is named by its address
            if (data["plan"][side] == data["plan"][side + "_email"])
                data["plan"][side] = "";
    }
    co_return app.pages.render("self_merge", data, reader_of(viewer));
}

async::task<http::response> begin_self_merge_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto next = submitted_form(request).text_or("next", ""); // set if we have suggested the merge
    const auto path = with_next_param(std::string(self_merge_path), next);
    require_fresh_sign_in(viewer, path);
    const bool is_own_sign_in = co_await app.db.transact([&](db::transaction& tx) {
        const bool is_own = is_owners_session(tx, viewer);
        if (is_own && !is_sign_in_still_valid(tx, viewer.user_id, to_microseconds(viewer.auth.signed_in_at)))
            throw reauth_required(auth_challenge::sign_in, path);
        return is_own;
    });
    if (!is_own_sign_in)
        co_return http::response::redirect(path);
    auto out = http::response::redirect(with_next_param("/login?again=1", path));
    remember_other_account(app,
        {.user_id = viewer.user_id,
            .at = to_microseconds(viewer.auth.signed_in_at),
            .is_by_telegram = is_telegram_sign_in(viewer.auth.signed_in_by),
            .is_offered = !next.empty()},
        out);
    co_return out;
}

// One transaction, including the requests to other daemons. After a crash between COMMIT and the response the accounts
// are merged and the browser is signed out; every sign-in method that moved leads to the one account.
async::task<http::response> self_merge_form(gateway& app, http::request& request, const visitor& viewer)
{
    const std::string path(self_merge_path);
    require_fresh_sign_in(viewer, path);
    auto submitted = submitted_form(request);
    const auto previewed_source_id = submitted.text("from");
    const auto next = submitted.text_or("next", "");
    submitted.reject_unread_fields();
    const auto other = read_other_account(app, request, viewer);
    const auto token = generate_token();
    auto session = prepare_session(request, token, viewer.auth.signed_in_by.value());
    auto by = viewer.as_actor(request);
    by.reason = msg("The owner has signed in to both accounts.");
    const bool is_done = co_await app.db.transact([&](db::transaction& tx) {
        const auto plan = plan_self_merge(tx, viewer, other);
        if (!plan || base::to_string(plan->source.id) != previewed_source_id)
            return false;
        merge_accounts(tx, by, plan->target.id, plan->source.id, self_merge_authority(viewer, *other));
        visitor kept_account;
        kept_account.user_id = session.user_id = plan->target.id;
        session.second_factor_verified_at =
            kept_account.user_id == viewer.user_id ? viewer.auth.second_factor_verified_at : std::nullopt;
        start_session(tx, kept_account.as_actor(request), session);
        return true;
    });
    if (!is_done)
        co_return http::response::redirect(with_next_param(path, next));
    auto out = signed_in_response(token, next.empty() ? path + "?done=1" : next);
    out.headers.add("Set-Cookie", format_expired_cookie(merge_cookie));
    co_return out;
}

} // namespace coursegate::web_gateway
