#include "storage/saved_methods.hpp"

#include "storage/payments.hpp"
#include "storage/sellers/provider_account_rows.hpp"

namespace coursegate::billing {
namespace {

constexpr db::statement insert_saved_method{"billing.insert_saved_method",
    "insert into billing.saved_methods (payment_id, token, label, detach_at) values ($1, $2, $3, now()) on conflict do nothing"};

constexpr db::statement select_label{"billing.select_label",
    "select label from billing.saved_methods join billing.subscriptions using (payment_id) where subscription_id = $1"};

constexpr db::statement clear_detach_at{
    "billing.clear_detach_at", "update billing.saved_methods set detach_at = null where payment_id = $1"};

constexpr db::statement schedule_detach{
    "billing.schedule_detach", "update billing.saved_methods set detach_at = now() where payment_id = $1"};

constexpr db::statement lease_releases{"billing.lease_releases", R"(
    with due as (select payment_id from billing.saved_methods where detach_at <= now()
        order by detach_at limit $1 for update skip locked),
      taken as (update billing.saved_methods m set detach_attempt_count = detach_attempt_count + 1,
          detach_at = now() + least(interval '1 hour', interval '5 seconds' * 2 ^ least(detach_attempt_count, 10))
        from due where m.payment_id = due.payment_id returning m.*)
    select t.payment_id, t.token, a.*
    from taken t join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id))"};

// Forgetting its token is the only way to revoke a card at YooKassa. Charges that have reached the provider no longer
// need their copy of the token.
constexpr db::statement forget_charged_method{"billing.forget_charged_method", R"(
    update billing.payments p set charged_method_token = ''
    from billing.saved_methods m join billing.payments saved using (payment_id) join billing.orders first using (order_id)
      join billing.orders o using (subscription_id)
    where m.payment_id = $1 and p.order_id = o.order_id and p.charged_method_token = m.token and p.provider_object_id is not null)"};

constexpr db::statement delete_method{
    "billing.delete_method", "delete from billing.saved_methods where payment_id = $1"};

} // namespace

const db::due_condition method_release_is_due{
    std::chrono::seconds(2), "(select min(detach_at) from billing.saved_methods) <= now()"};

void add_saved_method(
    db::transaction& tx, const base::uuid& payment_id, const std::string& token, const std::string& label)
{
    if (!token.empty())
        tx.exec(insert_saved_method, payment_id, token, label);
}

std::string load_saved_method_label(db::transaction& tx, const base::uuid& subscription_id)
{
    const auto found = tx.exec(select_label, subscription_id);
    return found.empty() ? std::string() : db::get<std::string>(found[0], "label");
}

void keep_saved_method(db::transaction& tx, const base::uuid& payment_id)
{
    tx.exec(clear_detach_at, payment_id);
}

void schedule_method_release(db::transaction& tx, const base::uuid& payment_id)
{
    tx.exec(schedule_detach, payment_id);
    tx.wake_after_commit(std::string(subscriptions_topic));
}

std::vector<due_release> claim_due_releases(db::transaction& tx, const base::keyring& keys, int limit)
{
    std::vector<due_release> out;
    for (const auto& r : tx.exec(lease_releases, limit))
        out.push_back({read_provider_account(r, keys), db::get<base::uuid>(r, "payment_id"),
            db::get<std::string>(r, "token")});
    return out;
}

void delete_saved_method(db::transaction& tx, const base::uuid& payment_id)
{
    tx.exec(forget_charged_method, payment_id);
    tx.exec(delete_method, payment_id);
}

} // namespace coursegate::billing
