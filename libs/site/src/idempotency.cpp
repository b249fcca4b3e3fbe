#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/limit_reached.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::site {
namespace {

constexpr db::statement delete_expired_key{"site.delete_expired_key",
    "delete from idempotency_keys where caller = $1 and key = $2 and created_at < now() - interval '24 hours'"};

constexpr db::statement claim_key{"site.claim_key", R"(
    insert into idempotency_keys (caller, key, route, body_hash) values ($1, $2, $3, $4)
    on conflict (caller, key) do nothing returning current_schema() as slice)"};

constexpr db::statement select_response{"site.select_response", R"(
    select route, body_hash, status, response_ciphertext, current_schema() as slice from idempotency_keys
    where caller = $1 and key = $2)"};

constexpr std::int64_t max_stored_response_bytes = 20'000'000; // of one person, in one daemon

// 400 bytes stand for the row and its indexes.
constexpr db::statement select_stored_bytes{"site.select_stored_bytes", R"(
    select coalesce(sum(400 + coalesce(octet_length(response_ciphertext), 0)), 0)::bigint as bytes from idempotency_keys
    where caller = $1 and created_at >= now() - interval '24 hours')"};

constexpr db::statement save_response{"site.save_response",
    "update idempotency_keys set status = $3, response_ciphertext = $4 where caller = $1 and key = $2"};

constexpr db::statement delete_key{
    "site.delete_key", "delete from idempotency_keys where caller = $1 and key = $2"};

constexpr db::statement purge_responses{"site.purge_responses", R"(
    delete from idempotency_keys where (caller, key) in (select caller, key from idempotency_keys
      where created_at < now() - interval '24 hours' limit $1))"};

// Each slice has its own table, and a stored response is encrypted under that table's name.
std::string table_of(const pqxx::row& row)
{
    return db::get<std::string>(row, "slice") + ".idempotency_keys";
}

constexpr std::string_view ciphertext_column = "response_ciphertext";

// `row_key` is the row's part of the encryption context.
stored_response load_stored_response(
    db::transaction& tx, const base::keyring& keys, const idempotent_call& call, const std::string& row_key)
{
    const auto found = tx.exec(select_response, call.principal, call.key);
    if (found.empty())
        throw std::runtime_error("idempotency key was deleted concurrently"); // purged: try again
    const auto& existing = found[0];
    if (db::get<std::string>(existing, "route") != call.route ||
        db::get_bytes(existing, "body_hash") != call.request_hash)
        throw request_error(error_kind::conflict, slug::idempotency_key_reused,
            "This idempotency key was already used for a different request. Use a new key.",
            "Idempotency-Key");
    const auto plaintext = keys.decrypt(
        {table_of(existing), ciphertext_column, row_key}, db::get_bytes(existing, "response_ciphertext"));
    stored_response out;
    out.status = db::get<int>(existing, "status");
    // value() throws if SECRET_KEY was lost. The request then fails, which is safer than doing the write again.
    out.body = plaintext.value().expose();
    out.replayed = true;
    return out;
}

// Refuses the new key. Deleting an old key instead would let its write happen twice.
void require_storage_quota(db::transaction& tx, const idempotent_call& call)
{
    if (!call.principal.starts_with("user/")) // the operator's token
        return;
    if (db::get<std::int64_t>(tx.exec(select_stored_bytes, call.principal)[0], "bytes") >
        max_stored_response_bytes)
        throw limit_reached("Idempotency-Key",
            {std::string(texts::msg(
                 "You have made too many changes in the last 24 hours. Try again later. Your earlier "
                 "changes are saved.")),
                {}});
}

} // namespace

stored_response run_idempotent(db::transaction& tx, const base::keyring& keys,
    const std::optional<idempotent_call>& call, const std::function<stored_response()>& work)
{
    if (!call)
        return work();
    const auto row_key = call->principal + "/" + call->key;
    tx.exec(delete_expired_key, call->principal, call->key);
    const auto claimed =
        tx.exec(claim_key, call->principal, call->key, call->route, db::bytea_param(call->request_hash));
    if (claimed.empty())
        return load_stored_response(tx, keys, *call, row_key);

    require_storage_quota(tx, *call);
    auto out = work();
    if (out.status >= 400)
        tx.exec(delete_key, call->principal, call->key);
    else
        tx.exec(save_response, call->principal, call->key, out.status,
            db::bytea_param(
                keys.encrypt({table_of(claimed[0]), ciphertext_column, row_key}, base::secret(out.body))));
    return out;
}

std::optional<idempotent_call> idempotent_call_of(const http::request& request, const actor& by)
{
    const auto key = request.headers.get("Idempotency-Key");
    if (!key || request.method == "GET" || request.method == "HEAD")
        return std::nullopt;
    idempotent_call out;
    out.principal = by.principal;
    out.key = validate_key(*key, "Idempotency-Key", 200);
    out.route = request.method + " " + request.path;
    out.request_hash = base::sha256(request.target + "\n" + request.body);
    return out;
}

stored_response json_response(int status, const nlohmann::json& body)
{
    stored_response out;
    out.status = status;
    out.body = body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
    return out;
}

http::response to_response(const stored_response& stored)
{
    auto out = http::response::text(stored.status, stored.body, "application/json; charset=utf-8");
    if (stored.body.empty()) {
        out = http::response{};
        out.status = stored.status;
    }
    if (stored.replayed)
        out.headers.set("Idempotent-Replayed", "true");
    return out;
}

async::task<http::response> idempotent_write(db::pool& db, const base::keyring& keys,
    const http::request& request, const actor& by, std::function<stored_response(db::transaction&)> work)
{
    const auto call = idempotent_call_of(request, by);
    const auto response = co_await db.transact(
        [&](db::transaction& tx) { return run_idempotent(tx, keys, call, [&] { return work(tx); }); });
    co_return to_response(response);
}

int purge_idempotency_keys(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_responses, limit).affected_rows());
}

} // namespace coursegate::site
