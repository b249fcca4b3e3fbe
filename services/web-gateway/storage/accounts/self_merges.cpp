#include "storage/accounts/self_merges.hpp"
#include "storage/accounts/teams.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_merge_target{"accounts.select_merge_target", R"(
    select id from accounts.users u where id in ($1, $2)
    order by not exists (select from accounts.user_roles r where r.user_id = u.id), accounts.acts_as_author(created_by),
      not exists (select from accounts.second_factors f where f.user_id = u.id and f.confirmed_at is not null), created_at, id
    limit 1)"};

constexpr db::statement select_sign_in_valid{"accounts.select_sign_in_valid", R"(
    select from accounts.users u where id = $1 and deleted_at is null and not exists (select from accounts.audit_log a
      where a.target = 'user/' || u.id and a.at > 'epoch'::timestamptz + $2::bigint * interval '1 microsecond'
        and (a.action = 'identity.link' and a.before ->> 'subject' is not null
          or a.action in ('session.end_all', 'identity.claim', 'identity.unlink', 'password.set', 'password.change'))))"};

constexpr db::statement select_mergeable{"accounts.select_mergeable", R"(
    select from accounts.users u where id in ($1, $2)
      and not exists (select from accounts.v_roles r where r.user_id = u.id)
      and not exists (select from accounts.second_factors f where f.user_id = u.id and f.confirmed_at is not null)
    having count(*) = 2 and count(stepik_user_id) < 2 and count(telegram_verified_at) < 2)"};

constexpr db::statement select_accounts_of_emails{"accounts.select_accounts_of_emails",
    "select id from accounts.users where lower(email) = any (array(select lower(e) from unnest($1::text[]) e))"
    " and email_verified_at is not null and deleted_at is null"};

constexpr db::statement update_session_forwarded{"accounts.update_session_forwarded",
    "update accounts.sessions set may_be_forwarded = true where session_id = $1"};

constexpr db::statement select_session_forwarded{"accounts.select_session_forwarded",
    "select from accounts.sessions where session_id = $1 and may_be_forwarded"};

} // namespace

void mark_session_as_forwardable(db::transaction& tx, const base::uuid& session_id)
{
    tx.exec(update_session_forwarded, session_id);
}

bool may_be_forwarded(db::transaction& tx, const base::uuid& session_id)
{
    return !tx.exec(select_session_forwarded, session_id).empty();
}

bool has_other_account(db::transaction& tx, const base::uuid& user_id, const std::vector<std::string>& emails)
{
    return std::ranges::any_of(db::column<base::uuid>(tx.exec(select_accounts_of_emails, emails), "id"),
        [&](const base::uuid& other) { return can_merge_while_linking(tx, user_id, other); });
}

bool can_merge_while_linking(db::transaction& tx, const base::uuid& first_id, const base::uuid& second_id)
{
    return !tx.exec(select_mergeable, first_id, second_id).empty() && !is_in_any_team(tx, first_id) &&
           !is_in_any_team(tx, second_id);
}

base::uuid choose_merge_target(db::transaction& tx, const base::uuid& first_id, const base::uuid& second_id)
{
    return db::get<base::uuid>(tx.exec(select_merge_target, first_id, second_id)[0], "id");
}

bool is_sign_in_still_valid(db::transaction& tx, const base::uuid& user_id, std::int64_t since)
{
    return !tx.exec(select_sign_in_valid, user_id, since).empty();
}

} // namespace coursegate::web_gateway
