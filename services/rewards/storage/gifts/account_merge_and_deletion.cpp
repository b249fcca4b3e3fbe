#include "storage/gifts/account_merge_and_deletion.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::rewards::gifts {
namespace {

// Waits for purchases that are being made, which may name the account.
constexpr db::statement lock_all_bots{
    "gifts.lock_all_bots", "select from rewards.gift_bots order by bot for no key update"};

// Moves the rows of account $1 to account $2. If both got a gift for the same occasion, only the purchase of $2 keeps
// `blocks_repeat_gift`.
constexpr db::statement move_gifts{"gifts.move_gifts", R"(
    with rules as (update rewards.gift_rules set author_id = $2 where author_id = $1),
    watchers as (
        insert into rewards.gift_watchers (bot, user_id) select bot, $2 from rewards.gift_watchers where user_id = $1
        on conflict do nothing)
    update rewards.gift_purchases p set user_id = $2, blocks_repeat_gift = blocks_repeat_gift and not exists (
        select from rewards.gift_purchases o where o.user_id = $2 and o.blocks_repeat_gift and o.courses = p.courses
            and o.channel is not distinct from p.channel)
    where user_id = $1)"};

constexpr db::statement anonymize_gift_rows{"gifts.anonymize_gift_rows", R"(
    with rules as (update rewards.gift_rules set author_id = null, requires_approval = true where author_id = $1),
    watchers as (delete from rewards.gift_watchers where user_id = $1),
    invitations as (delete from rewards.gift_invitations where user_id = $1)
    update rewards.gift_purchases set user_id = null, erased_user_id = $1 where user_id = $1)"};

} // namespace

void merge_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(lock_all_bots);
    tx.exec(move_gifts, from, to);
}

void delete_account_data(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(lock_all_bots);
    tx.exec(anonymize_gift_rows, user_id);
}

} // namespace coursegate::rewards::gifts
