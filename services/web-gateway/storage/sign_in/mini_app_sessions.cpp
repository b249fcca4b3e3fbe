#include "storage/sign_in/mini_app_sessions.hpp"

#include "domain/sign_in/telegram_init_data.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

// One extra hour: Telegram's clock may be ahead of ours, and the lifetime starts by Telegram's clock.
constexpr std::chrono::hours launch_retention = init_data_ttl + std::chrono::hours(1);

constexpr db::statement select_launch{"accounts.select_launch", R"(
    select a.user_id = $2 and exists (select 1 from accounts.sessions s where s.session_id = a.session_id
        and s.user_id = $2 and s.expires_at > now()) as is_alive
    from accounts.mini_app_sign_ins a where a.proof_hash = $1)"};

constexpr db::statement insert_launch{"accounts.insert_launch",
    "insert into accounts.mini_app_sign_ins (proof_hash, user_id, session_id, purge_at)"
    " values ($1, $2, $3, now() + make_interval(hours => $4))"};

constexpr db::statement select_device{"accounts.select_device", R"(
    select s.user_agent, s.address, u.locale from accounts.sessions s join accounts.users u on u.id = s.user_id
    where s.token_hash = $1 and s.signed_in_by = 'mini_app' and s.expires_at > now())"};

constexpr db::statement purge_old_launches{"accounts.purge_old_launches",
    "delete from accounts.mini_app_sign_ins where proof_hash in"
    " (select proof_hash from accounts.mini_app_sign_ins where purge_at < now() limit $1)"};

} // namespace

app_session_outcome start_app_session(
    db::transaction& tx, const actor& by, const new_session& session, const std::string& proof_hash)
{
    const auto known = tx.exec(select_launch, db::bytea_param(proof_hash), session.user_id);
    if (!known.empty())
        return db::get<bool>(known[0], "is_alive") ? app_session_outcome::resumed
                                                   : app_session_outcome::ended;
    tx.exec(insert_launch, db::bytea_param(proof_hash), session.user_id, session.session_id,
        launch_retention.count());
    start_session(tx, by, session);
    return app_session_outcome::started;
}

bool is_launch_known(db::transaction& tx, const std::string& proof_hash)
{
    return !tx.exec(select_launch, db::bytea_param(proof_hash), base::uuid{}).empty();
}

std::optional<app_device> find_session_device(db::transaction& tx, const std::string& token_hash)
{
    const auto rows = tx.exec(select_device, db::bytea_param(token_hash));
    if (rows.empty())
        return std::nullopt;
    app_device out;
    out.user_agent = db::get<std::string>(rows[0], "user_agent");
    out.address = db::get<std::string>(rows[0], "address");
    out.language = db::get<std::string>(rows[0], "locale");
    return out;
}

int purge_app_sign_ins(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_old_launches, limit).affected_rows());
}

} // namespace coursegate::web_gateway
