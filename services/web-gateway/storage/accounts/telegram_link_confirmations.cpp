#include "storage/accounts/telegram_link_confirmations.hpp"

#include "domain/site_namespace.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(link_candidate, (), (name, email, made_by, is_self_registered, has_stepik, purchases))

namespace {

constexpr db::statement upsert_link_confirmation{"accounts.upsert_link_confirmation", R"(
    insert into accounts.telegram_link_confirmations (telegram_id, question_id, token_hash, user_ids, expires_at)
    values ($1, $2, $3, $4, now() + make_interval(mins => $5)) on conflict (telegram_id) do update set
      question_id = excluded.question_id, token_hash = excluded.token_hash, user_ids = excluded.user_ids,
      expires_at = excluded.expires_at)"};

constexpr db::statement delete_link_confirmation{"accounts.delete_link_confirmation", R"(
    with taken as (delete from accounts.telegram_link_confirmations
      where telegram_id = $1 and question_id = $2 and expires_at > now() returning token_hash, user_ids)
    select token_hash, id from taken, unnest(user_ids) with ordinality as named (id, ordinal) order by ordinal)"};

// An author chooses their own name, so the address is shown beside it.
constexpr db::statement select_link_candidates{"accounts.select_link_candidates", R"(
    select btrim(u.first_name || ' ' || u.last_name) as name,
      case when u.email like '%.invalid' then '' else u.email end as email,
      concat_ws(', ', nullif(btrim(m.first_name || ' ' || m.last_name), ''),
        case when m.email not like '%.invalid' then m.email end) as made_by,
      coalesce(u.created_by, '') like 'sign-in/%' as is_self_registered, u.stepik_verified_at is not null as has_stepik,
      array(select coalesce(nullif(title, ''), course_id::text) from catalog.courses
        where course_id = any (array(select b.course_id from accounts.v_buyers b where b.user_id = u.id)) order by 1) as purchases
    from unnest($1::uuid[]) with ordinality as named (id, ordinal) join accounts.users u using (id)
    left join accounts.users m on m.id = substring(u.created_by, '^user/([0-9a-f-]{36})$')::uuid order by ordinal)"};

constexpr db::statement delete_old_confirmations{"accounts.delete_old_confirmations",
    "delete from accounts.telegram_link_confirmations where telegram_id in"
    " (select telegram_id from accounts.telegram_link_confirmations where expires_at < now() limit $1)"};

} // namespace

base::uuid save_link_confirmation(
    db::transaction& tx, std::int64_t telegram_id, const link_confirmation& confirmation)
{
    const auto id = base::new_uuid();
    tx.exec(upsert_link_confirmation, telegram_id, id,
        confirmation.token_hash ? db::param(db::bytea_param(*confirmation.token_hash)) : db::param(nullptr),
        confirmation.user_ids, link_confirmation_ttl.count());
    return id;
}

std::optional<link_confirmation> consume_link_confirmation(
    db::transaction& tx, std::int64_t telegram_id, const base::uuid& question_id)
{
    const auto rows = tx.exec(delete_link_confirmation, telegram_id, question_id);
    if (rows.empty())
        return std::nullopt;
    link_confirmation out;
    if (!rows[0]["token_hash"].is_null())
        out.token_hash = db::get_bytes(rows[0], "token_hash");
    out.user_ids = db::column<base::uuid>(rows, "id");
    return out;
}

std::vector<link_candidate> load_link_candidates(db::transaction& tx, const std::vector<base::uuid>& user_ids)
{
    return db::read_all<link_candidate>(tx.exec(select_link_candidates, user_ids));
}

int purge_link_confirmations(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_old_confirmations, limit).affected_rows());
}

} // namespace coursegate::web_gateway
