#include "storage/accounts/stepik_tokens.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {

namespace {

constexpr db::statement upsert_connection{"accounts.upsert_connection", R"(
    insert into accounts.stepik_connections as c (stepik_user_id, connection_id, connected_at, access_token_ciphertext,
        refresh_token_ciphertext, expires_at)
    select $1, gen_random_uuid(), now(), $2, $3, now() + $4::bigint * interval '1 second'
    where exists (select from catalog.courses_needing_tokens)
    on conflict (stepik_user_id) do update set connection_id = excluded.connection_id,
      connected_at = excluded.connected_at, access_token_ciphertext = excluded.access_token_ciphertext,
      refresh_token_ciphertext = excluded.refresh_token_ciphertext, expires_at = excluded.expires_at
    where c.connected_at < excluded.connected_at)"};

constexpr db::statement select_token_courses{"learning.select_token_courses",
    "select array(select course_id from learning.v_token_courses"
    " except select course_id from catalog.courses where archived_at is not null order by 1) as ids"};

constexpr db::statement delete_unused_connections{"accounts.delete_unused_connections", R"(
    delete from accounts.stepik_connections where connection_id in (
      select connection_id from accounts.stepik_connections c where connected_at < now() - interval '1 hour'
        and not (exists (select from catalog.courses_needing_tokens)
          and exists (select from accounts.v_stepik_tokens t where t.stepik_user_id = c.stepik_user_id)) limit $1))"};

} // namespace

void save_stepik_connection(
    db::transaction& tx, const base::keyring& keys, std::int64_t stepik_user_id, const stepik_tokens& tokens)
{
    const auto id = std::to_string(stepik_user_id);
    const auto encrypt = [&](const char* column, const base::secret& token) {
        return db::bytea_param(keys.encrypt({"accounts.stepik_connections", column, id}, token));
    };
    tx.exec(upsert_connection, stepik_user_id, encrypt("access_token_ciphertext", tokens.access),
        encrypt("refresh_token_ciphertext", tokens.refresh), tokens.lifetime.count());
}

std::vector<std::int64_t> courses_using_student_tokens(db::transaction& tx)
{
    return db::get<std::vector<std::int64_t>>(tx.exec(select_token_courses)[0], "ids");
}

int purge_stepik_connections(db::transaction& tx, int max_rows)
{
    return static_cast<int>(tx.exec(delete_unused_connections, max_rows).affected_rows());
}

} // namespace coursegate::web_gateway
