#include "storage/account_merge_and_deletion.hpp"

#include "storage/attempts/attempts.hpp"
#include "storage/certificates/account_merge_and_deletion.hpp"
#include "storage/exams/results.hpp"
#include "storage/gifts/account_merge_and_deletion.hpp"
#include "storage/leaderboard/leaderboard.hpp"
#include "storage/retained_sanctions.hpp"

namespace coursegate::rewards {

void merge_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    merge_granted_attempts(tx, from, to);
    merge_attempts(tx, from, to);
    merge_certificates(tx, from, to);
    gifts::merge_accounts(tx, from, to);
    merge_leaderboard_data(tx, from, to);
}

void delete_account_data(db::transaction& tx, const base::uuid& user_id)
{
    retain_sanctions(tx, user_id);
    delete_granted_attempts(tx, user_id);
    delete_user_attempts(tx, user_id);
    delete_user_certificates(tx, user_id);
    gifts::delete_account_data(tx, user_id);
    delete_leaderboard_data(tx, user_id);
}

} // namespace coursegate::rewards
