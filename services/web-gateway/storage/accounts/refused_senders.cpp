#include "storage/accounts/refused_senders.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_refused{"accounts.has_refused_senders", R"(
    select n.senders <@ array(select sender from accounts.refused_senders r where r.user_id = n.user_id) as is_refused
    from telegram.v_unasked_notices n join accounts.users u on u.id = n.user_id
    where n.token = $1 and u.deleted_at is null)"};

constexpr db::statement insert_refused{"accounts.refuse_senders", R"(
    insert into accounts.refused_senders (user_id, sender)
    select n.user_id, unnest(n.senders) from telegram.v_unasked_notices n join accounts.users u on u.id = n.user_id
    where n.token = $1 and u.deleted_at is null on conflict do nothing)"};

} // namespace

std::optional<bool> has_refused_senders(db::transaction& tx, const base::uuid& token)
{
    const auto rows = tx.exec(select_refused, token);
    return rows.empty() ? std::nullopt : std::optional(db::get<bool>(rows[0], "is_refused"));
}

void refuse_senders(db::transaction& tx, const base::uuid& token)
{
    tx.exec(insert_refused, token);
}

} // namespace coursegate::web_gateway
