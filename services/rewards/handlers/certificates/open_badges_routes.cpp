#include "handlers/certificates/open_badges_routes.hpp"

#include "storage/certificates/certificates.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/open_badges_credential.hpp"
#include "storage/certificates/signing_keys.hpp"
#include "storage/certificates/verification.hpp"

#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <utility>

namespace coursegate::rewards {
namespace {

http::response public_json_response(std::string json)
{
    return http::response::text(200, std::move(json), "application/json");
}

http::response open_badges_response(const nlohmann::ordered_json& members)
{
    nlohmann::ordered_json out{{"@context", open_badges_context_urls()}};
    out.update(members);
    return public_json_response(out.dump());
}

async::task<http::response> public_key_route(const context& ctx, http::request& request, const visitor&)
{
    const auto& number = request.path_parameters.at("number");
    const auto found =
        co_await ctx.db.transact([&](db::transaction& tx) { return find_public_key(tx, number); });
    if (!found)
        throw site::not_found("Key not found.", "number");
    // Credentials signed with a stolen key are on no revocation list, so they fail verification only if the key is no
    // longer served.
    if (found->compromised_at)
        co_return http::response::error(
            410, "gone", "This key was compromised. Its signatures cannot be trusted.");
    co_return public_json_response(rsa_key::from_public_pem(found->public_pem).public_jwk());
}

async::task<http::response> issuer_profile_route(const context& ctx, http::request&, const visitor&)
{
    const auto school =
        co_await ctx.db.transact([](db::transaction& tx) { return issuer_school_name(tx, {}); });
    co_return open_badges_response(badge_json(make_issuer_profile(ctx.site_url, school)));
}

async::task<http::response> achievement_route(const context& ctx, http::request& request, const visitor&)
{
    const auto template_id = site::path_uuid(request, "template_id");
    const auto latest =
        co_await ctx.db.transact([&](db::transaction& tx) { return find_latest_document(tx, template_id); });
    if (!latest)
        throw site::not_found("Achievement not found.", "template_id");
    co_return open_badges_response(
        badge_json(make_achievement(ctx.pages.translations(), ctx.site_url, template_id, *latest)));
}

async::task<http::response> revocation_list_route(const context& ctx, http::request&, const visitor&)
{
    const auto all = co_await ctx.db.transact(list_revocations);
    auto revoked = nlohmann::json::array();
    for (const auto& r : all)
        revoked.push_back({{"id", std::string(credential_id_prefix) + base::to_string(r.credential_id)},
            {"revoked", true}, {"revocationReason", site::json_of(r.reason)}});
    const nlohmann::json out{{"id", ctx.site_url + std::string(revocations_path)},
        {"issuer", ctx.site_url + std::string(issuer_path)}, {"revokedCredential", std::move(revoked)}};
    co_return public_json_response(out.dump());
}

// A private certificate gets the same response as an unknown one. The file of a revoked one is no longer served.
async::task<http::response> credential_file_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto& code = request.path_parameters.at("code");
    co_return co_await ctx.db.transact([&](db::transaction& tx) {
        if (is_erased_code(tx, code))
            return http::response::error(410, "gone", "This certificate has been deleted.");
        const auto found = find_certificate_by_code(tx, code);
        if (!found || !found->newest || !may_read_certificate(tx, *found, viewer))
            throw site::not_found("Certificate not found.", "code");
        if (found->revoked_at)
            return http::response::error(410, "gone", "This certificate has been revoked.");
        auto out = http::response::text(200, found->jws); // 1EdTech's validator has rejected application/jwt
        out.headers.set(
            "Content-Disposition", "attachment; filename=\"certificate-" + found->code + ".jws\"");
        out.headers.set("X-Robots-Tag", "noindex");
        return out;
    });
}

async::task<http::response> verify_jws_route(const context& ctx, http::request& request, const visitor&)
{
    site::body_reader sent(request);
    const auto jws = sent.text("jws");
    sent.reject_unread_fields();
    const auto checked = co_await ctx.db.transact([&](db::transaction& tx) { return verify_jws(tx, jws); });
    nlohmann::json out{{"verdict", base::name_of(checked.verdict)}};
    if (const auto& p = checked.signed_document)
        out["signed"] = {{"code", p->code}, {"version", p->version}, {"name", p->name}, {"title", p->title},
            {"date", site::json_of(p->date)}};
    co_return http::response::json(200, out);
}

nlohmann::json public_key_json(const context& ctx, const public_key& key)
{
    return {{"number", key.number},
        {"url", ctx.site_url + std::string(key_path_prefix) + std::to_string(key.number)},
        {"pem", key.public_pem}, {"created_at", site::json_of(key.created_at)},
        {"compromised_at", site::json_of(key.compromised_at)}};
}

async::task<http::response> list_keys_route(const context& ctx, http::request&, const visitor&)
{
    const auto all = co_await ctx.db.transact(list_public_keys);
    auto keys = nlohmann::json::array();
    for (const auto& k : all)
        keys.push_back(public_key_json(ctx, k));
    co_return http::response::json(200, {{"keys", keys}});
}

async::task<http::response> rotate_signing_key_route(
    const context& ctx, http::request& request, const visitor& viewer)
{
    if (!rights_of(viewer).changes_all)
        throw site::request_error(
            site::error_kind::forbidden, site::slug::forbidden, "Only an admin can rotate the signing key.");
    site::body_reader sent(request);
    const bool is_compromised = sent.flag("is_compromised");
    const bool is_dry_run = sent.optional_flag("dry_run").value_or(false);
    sent.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(ctx.db, ctx.keys, request, by, [&](db::transaction& tx) {
        if (is_dry_run)
            return site::json_response(
                200, {{"keys_to_retire", is_compromised ? list_public_keys(tx).size() : 0U}});
        return site::json_response(
            201, public_key_json(ctx, rotate_signing_key(tx, ctx.keys, by, is_compromised)));
    });
}

} // namespace

std::vector<site::inner_route> credential_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/certificates/keys/{number}", by(public_key_route)},
        {"GET", "/certificates/issuer", by(issuer_profile_route)},
        {"GET", "/certificates/achievements/{template_id}", by(achievement_route)},
        {"GET", "/certificates/revocations", by(revocation_list_route)},
        {"GET", "/certificates/{code}/credential.jws", by(credential_file_route)},
        {"POST", "/v1/certificate-checks", by(verify_jws_route)},
        {"GET", "/v1/certificate-keys", by(list_keys_route)},
        {"POST", "/v1/certificate-keys", by(rotate_signing_key_route)},
    };
}

} // namespace coursegate::rewards
