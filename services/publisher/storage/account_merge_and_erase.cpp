#include "storage/account_merge_and_erase.hpp"

#include "storage/drafts/draft_generation_queue.hpp"

#include "coursegate/db/rows.hpp"

#include <optional>

namespace coursegate::publisher {
namespace {

// $2 is null for a deleted account. Its posts stay with their course.
constexpr db::statement update_post_people{"posts.update_post_people", R"(
    update posts set created_by = case created_by when $1 then $2::uuid else created_by end,
      approved_by = case approved_by when $1 then $2::uuid else approved_by end
    where $1 in (created_by, approved_by))"};

} // namespace

void merge_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(update_post_people, from, to);
    reassign_drafts(tx, from, to);
}

void erase_account(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(update_post_people, user_id, std::optional<base::uuid>());
    reassign_drafts(tx, user_id, std::nullopt);
}

} // namespace coursegate::publisher
