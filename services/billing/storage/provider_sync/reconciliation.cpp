// Hourly reconciliation of a provider's records with ours. It also finds refunds whose webhooks were lost.
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/orders/orders.hpp"
#include "storage/payments.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/refunds/disputes.hpp"
#include "storage/refunds/provider_refunds_and_disputes.hpp"
#include "storage/renewals.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/stars/star_charges.hpp"

#include "coursegate/site/audit.hpp"

#include <algorithm>
#include <map>

namespace coursegate::billing {
namespace {

constexpr db::statement schedule_reconciliation{"billing.schedule_reconciliation",
    "update billing.provider_accounts set next_reconciliation_at = now() where seller_id = $1"};

// Rechecks the payments of the previous three days, which may have been paid late or refunded.
constexpr db::statement claim_reconciliation{"billing.claim_reconciliation", R"(
    update billing.provider_accounts set next_reconciliation_at = now() + interval '1 hour' where account_id = (
      select account_id from billing.provider_accounts where next_reconciliation_at <= now()
      order by next_reconciliation_at limit 1 for update skip locked)
    returning *, coalesce(reconciled_until, created_at) - interval '3 days' as since)"};

constexpr db::statement select_known_payments{"billing.select_known_payments", R"(
    select payment_id, order_id, coalesce(provider_object_id, '') as provider_object_id, state, amount, currency from billing.payments
    where account_id = $1 and (provider_object_id = any ($2) or payment_id = any ($3)))"};

constexpr db::statement select_known_orders{"billing.select_known_orders",
    "select order_id from billing.orders where order_id = $1 and seller_id = $2"};

// Payments that succeeded here and are missing from the provider's list. Skips those of the last hour: they
// may have succeeded after the list was read. Test keys and live keys have separate lists. After a restore, a
// renewal may be older at the provider than its row is. A payment from before the key last changed may be in
// another account.
constexpr db::statement select_missing_at_provider{"billing.select_missing_at_provider", R"(
    select payment_id, order_id, provider_object_id, amount, p.currency from billing.payments p join billing.orders o using (order_id)
    where account_id = $1 and p.state = 'succeeded' and provider_object_id is not null and not provider_object_id = any ($3)
      and least(p.created_at, o.begins_at) > $2::timestamptz + interval '1 day'
      and p.created_at > (select secret_changed_at from billing.provider_accounts where account_id = $1)
      and succeeded_at < now() - interval '1 hour' and p.is_test = $4)"};

constexpr db::statement update_reconciled{"billing.update_reconciled", R"(
    update billing.provider_accounts set reconciled_until = now(),
      next_reconciliation_at = now() + interval '50 minutes' + random() * interval '10 minutes'
    where account_id = $1)"};

std::optional<base::uuid> order_id_from_reference(const std::string& reference)
{
    const auto id = base::parse_uuid(reference.substr(0, reference.find('/')));
    return id.has_value() ? std::optional(*id) : std::nullopt;
}

struct known_payment
{
    base::uuid payment_id{};
    base::uuid order_id{};
    std::string provider_object_id;
    payment_state state = payment_state::open;
    std::optional<money> amount{};
};

// The map has each payment twice: under the provider's id, and under ours.
std::map<std::string, known_payment> load_known_payments(
    db::transaction& tx, const base::uuid& account_id, const std::vector<provider_payment>& listed)
{
    std::vector<std::string> objects;
    std::vector<base::uuid> ids;
    for (const auto& p : listed) {
        objects.push_back(p.provider_object_id);
        if (const auto id = payment_id_from_reference(p.reference))
            ids.push_back(*id);
    }
    std::map<std::string, known_payment> out;
    for (const auto& row : tx.exec(select_known_payments, account_id, objects, ids)) {
        const known_payment payment{db::get<base::uuid>(row, "payment_id"),
            db::get<base::uuid>(row, "order_id"), db::get<std::string>(row, "provider_object_id"),
            db::get<payment_state>(row, "state"), read_money(row, "amount", "currency")};
        out.emplace(base::to_string(payment.payment_id), payment);
        out.emplace(payment.provider_object_id, payment);
    }
    return out;
}

// Handles a listed payment that we don't have. It is a discrepancy only if it names one of our orders; other payments
// are the seller's other business.
void handle_unknown_payment(
    db::transaction& tx, const provider_account& account, const provider_payment& reported)
{
    const auto order_id = order_id_from_reference(reported.reference);
    const auto payment_id = payment_id_from_reference(reported.reference);
    if (!order_id)
        return;
    if (account.provider == provider_kind::stars &&
        payment_id) // the bot's event about this charge is still on its way
        record_star_charge(tx, {*payment_id, reported.provider_object_id}, {});
    else if (!restore_renewal_payment(tx, account, *order_id, reported) &&
             !tx.exec(select_known_orders, *order_id, account.seller_id).empty())
        record_discrepancy(tx, {discrepancy_kind::unknown, account.account_id, reported.provider_object_id,
                                   {}, order_id, {}, reported.amount});
}

} // namespace

void request_reconciliation(db::transaction& tx, const site::actor& by, const base::uuid& seller_id)
{
    tx.exec(schedule_reconciliation, seller_id);
    tx.wake_after_commit(std::string(payments_topic));
    site::write_audit(tx, service, by, "payment_account.reconcile",
        seller_audit_target(tx, seller_id, "account"), nullptr, nullptr);
}

std::optional<due_reconciliation> claim_due_reconciliation(db::transaction& tx, const base::keyring& keys)
{
    const auto found = tx.exec(claim_reconciliation);
    if (found.empty())
        return std::nullopt;
    return due_reconciliation{
        read_provider_account(found[0], keys), db::get<base::time_point>(found[0], "since")};
}

void reconcile_transaction_page(
    db::transaction& tx, const due_reconciliation& due, const transaction_page& page)
{
    const auto known_payments = load_known_payments(tx, due.account.account_id, page.payments);
    for (const auto& reported : page.payments) {
        const auto id = payment_id_from_reference(reported.reference);
        auto local = known_payments.find(reported.provider_object_id);
        if (local == known_payments.end() && id)
            local = known_payments.find(base::to_string(*id));
        // The same reference with another id: the order was paid twice.
        const bool is_other_payment = local != known_payments.end() &&
                                      !local->second.provider_object_id.empty() &&
                                      local->second.provider_object_id != reported.provider_object_id &&
                                      local->second.provider_object_id != reported.unpaid_id;
        if (local == known_payments.end() || is_other_payment)
            handle_unknown_payment(tx, due.account, reported);
        else if (local->second.state != payment_state::succeeded)
            schedule_payment_poll(tx, local->second.payment_id);
        else if (local->second.amount != reported.amount)
            record_discrepancy(tx,
                {discrepancy_kind::amount_mismatch, due.account.account_id, reported.provider_object_id,
                    local->second.payment_id, local->second.order_id, local->second.amount, reported.amount});
    }
    for (const auto& f : page.refunds)
        if (!record_external_refund(tx, due.account.account_id, f))
            schedule_reversals_poll(tx, due.account.account_id, f.payment_object_id);
    for (const auto& d : page.disputes)
        record_provider_dispute(tx, due.account.account_id, d);
}

void finish_reconciliation(
    db::transaction& tx, const due_reconciliation& due, const std::optional<std::vector<std::string>>& paid)
{
    const auto& id = due.account.account_id;
    const auto missing =
        paid ? tx.exec(select_missing_at_provider, id, due.since, *paid, due.account.mode.is_test)
             : pqxx::result();
    for (const auto& row : missing)
        record_discrepancy(
            tx, {discrepancy_kind::not_paid, id, db::get<std::string>(row, "provider_object_id"),
                    db::get<base::uuid>(row, "payment_id"), db::get<base::uuid>(row, "order_id"),
                    read_money(row, "amount", "currency"), {}});
    if (due.account.provider == provider_kind::stars)
        record_unknown_star_charges(tx, due.account);
    tx.exec(update_reconciled, id);
}

} // namespace coursegate::billing
