#include "handlers/sign_in/merge_offer.hpp"

#include "domain/sign_in/session.hpp"
#include "domain/sign_in/step_up_policy.hpp"
#include "handlers/middleware/step_up_auth.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/stepik_account_lookup.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

std::int64_t to_microseconds(base::time_point time)
{
    return std::chrono::duration_cast<std::chrono::microseconds>(time.time_since_epoch()).count();
}

std::optional<other_account> read_other_account(
    const gateway& app, const http::request& request, const visitor& viewer)
{
    const auto header = request.headers.get("Cookie");
    const auto ciphertext = base::from_base64(find_cookie(header.value_or(""), merge_cookie).value_or(""));
    if (!ciphertext.has_value())
        return std::nullopt;
    const auto kept = app.keys.decrypt({"cookie", merge_cookie, "other"}, *ciphertext);
    if (!kept.has_value())
        return std::nullopt;
    const auto fields = nlohmann::json::parse(kept->expose());
    const other_account out{*base::parse_uuid(fields.at(0).get<std::string>()), fields.at(1), fields.at(2),
        fields.at(3), fields.at(4)};
    const bool is_fresh = out.at > to_microseconds(viewer.auth.now - fresh_sign_in_window);
    const bool is_own = out.session_id.empty() ? out.at < to_microseconds(viewer.auth.signed_in_at)
                                               : out.session_id == base::to_string(viewer.session_id);
    return is_fresh && is_own && out.user_id != viewer.user_id ? std::optional(out) : std::nullopt;
}

bool is_owners_session(db::transaction& tx, const visitor& viewer)
{
    return !is_issued_by_staff(viewer.auth.signed_in_by) && !find_session_issuer(tx, viewer.session_id);
}

void remember_other_account(const gateway& app, const other_account& other, http::response& out)
{
    const base::secret fields(nlohmann::json::array(
        {base::to_string(other.user_id), other.at, other.is_by_telegram, other.is_offered, other.session_id})
            .dump());
    const auto ciphertext = base::to_base64(app.keys.encrypt({"cookie", merge_cookie, "other"}, fields));
    out.headers.add("Set-Cookie", format_set_cookie(merge_cookie, ciphertext, fresh_sign_in_window));
}

bool can_offer_merge(db::transaction& tx, const visitor& viewer)
{
    return is_owners_session(tx, viewer) && !may_be_forwarded(tx, viewer.session_id);
}

// The current session continues, so a person who declines the merge stays signed in. A crash loses only the proof.
async::task<std::optional<http::response>> offer_merge(gateway& app, const http::request& request,
    const visitor& viewer, const identity& proved, const std::string& next)
{
    const auto owner = co_await app.db.transact([&](db::transaction& tx) -> std::optional<base::uuid> {
        const auto out = find_identity_owner(tx, proved);
        if (!out || needs_fresh_sign_in(viewer) || !can_offer_merge(tx, viewer) ||
            !can_merge_while_linking(tx, viewer.user_id, *out))
            return std::nullopt;
        // As at a sign-in, authors lose their access.
        link_identity(tx, viewer.as_actor(request), *out, proved);
        request_enrollment_syncs(tx, viewer.as_actor(request), proved, *out);
        return out;
    });
    if (!owner)
        co_return std::nullopt;
    auto out = http::response::redirect(with_next_param(std::string(self_merge_path), next));
    out.headers.set("Cache-Control", "no-store");
    remember_other_account(app,
        {.user_id = *owner,
            .at = to_microseconds(viewer.auth.now),
            .is_by_telegram = proved.provider == identity_provider::telegram,
            .is_offered = true,
            .session_id = base::to_string(viewer.session_id)},
        out);
    co_return out;
}

} // namespace coursegate::web_gateway
