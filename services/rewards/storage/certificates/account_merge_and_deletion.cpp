#include "storage/certificates/account_merge_and_deletion.hpp"

#include "storage/certificates/issuance_queue.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::rewards {
namespace {

// This waits for a worker that holds one of the rows, so the next statement sees what the worker has issued.
constexpr db::statement dequeue_user{
    "rewards.dequeue_user", "delete from rewards.issuance_queue where user_id = $1"};

// Keeps one certificate per template across both accounts: one that staff revoked, or else the first issued.
constexpr db::statement erase_duplicate_certificates{"rewards.erase_duplicate_certificates", R"(
    select rewards.erase_certificates(array(select certificate_id from rewards.certificates
      where user_id in ($1, $2) and certificate_id not in (
        select distinct on (template_id) certificate_id from rewards.certificates where user_id in ($1, $2)
        order by template_id, revoked_by is null, issued_at, earned_at, certificate_id))))"};

constexpr db::statement move_certificates{
    "rewards.move_certificates", "update rewards.certificates set user_id = $2 where user_id = $1"};

constexpr db::statement erase_certificates_of_user{"rewards.erase_certificates_of_user", R"(
    select rewards.erase_certificates(array(select certificate_id from rewards.certificates
      where user_id = $1)))"};

} // namespace

void merge_certificates(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(dequeue_user, from);
    enqueue_user_for_issuance(tx, to); // keeps the worker away from `to` until the rows have moved
    tx.exec(erase_duplicate_certificates, from, to);
    tx.exec(move_certificates, from, to);
}

void delete_user_certificates(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(dequeue_user, user_id);
    tx.exec(erase_certificates_of_user, user_id);
}

} // namespace coursegate::rewards
