#include "storage/refunds/refunds.hpp"

#include "domain/input_checks.hpp"
#include "domain/quantity_proration.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/payments.hpp"
#include "storage/sellers/provider_account_rows.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(refund, (), (refund_id, payment_id, provider, reason, detail, decided_at, returned_at))

namespace {

using texts::msg;

// The amount of each payment that is neither refunded nor disputed.
constexpr db::statement select_refundable_balances{"billing.select_refundable_balances", R"(
    select p.payment_id, a.provider, p.amount
      - coalesce((select sum(r.amount) from billing.refunds r where r.payment_id = p.payment_id), 0)::bigint
      - coalesce((select sum(d.amount) from billing.disputes d where d.payment_id = p.payment_id and d.state <> 'won'), 0)::bigint
      as remaining_amount
    from billing.payments p join billing.provider_accounts a using (account_id)
    where p.order_id = $1 and p.currency = $2 and p.state = 'succeeded'
    order by p.succeeded_at desc, p.payment_id desc)"};

constexpr db::statement insert_refund{"billing.insert_refund",
    "insert into billing.refunds (refund_id, payment_id, amount, decided_by, reason, provider_idempotency_key, next_check_at)"
    " values ($1, $2, $3, $4, $5, $6, now())"};

constexpr db::statement update_withheld{"billing.update_withheld",
    "update billing.orders set withheld_amount = withheld_amount + $2 where order_id = $1"};

constexpr db::statement update_items{
    "billing.update_items", "update billing.refunds set unit_count = $2 where refund_id = $1"};

constexpr db::statement select_refunds{"billing.select_refunds", R"(
    select r.*, a.provider, p.currency, o.order_id, o.seller_id, o.number, o.email
    from billing.refunds r join billing.payments p using (payment_id)
    join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    where o.order_id = $1 order by r.decided_at desc, r.refund_id desc)"};

constexpr db::statement select_stuck{"billing.select_stuck", R"(
    select r.*, a.provider, p.currency, o.order_id, o.seller_id, o.number, o.email
    from billing.refunds r join billing.payments p using (payment_id)
    join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    where a.seller_id = $1 and r.state = 'stuck' order by r.decided_at, r.refund_id)"};

constexpr db::statement lock_refund{"billing.lock_refund", R"(
    select r.*, a.provider, p.currency, o.order_id, o.seller_id, o.number, o.email
    from billing.refunds r join billing.payments p using (payment_id)
    join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    where r.refund_id = $1 for update of r)"};

constexpr db::statement update_sent_manually{"billing.update_sent_manually",
    "update billing.refunds set state = $3, returned_at = now(), detail = $2, next_check_at = null, provider_object_id = null"
    " where refund_id = $1"};

constexpr db::statement update_for_retry{"billing.update_for_retry",
    "update billing.refunds set state = $3, provider_idempotency_key = $2, requested_at = null, provider_object_id = null,"
    " detail = '', poll_count = 0, next_check_at = now() where refund_id = $1"};

// Telegram refunds Stars only in full, so all partial refunds of a payment are retried together.
constexpr db::statement retry_star_refunds{"billing.retry_star_refunds", R"(
    update billing.refunds r set state = $3, provider_idempotency_key = gen_random_uuid(), requested_at = null,
      provider_object_id = null, detail = '', poll_count = 0, next_check_at = now()
    from billing.payments p where p.payment_id = r.payment_id and p.payment_id = $1 and p.currency = 'XTR' and r.state = any ($2))"};

void retry_other_parts_in_stars(db::transaction& tx, const base::uuid& payment_id)
{
    const auto [from, to] = transition_for(refund_trigger::retry);
    tx.exec(retry_star_refunds, payment_id, from, to);
}

refund read_refund(const pqxx::row& row)
{
    auto out = db::read<refund>(row);
    out.amount = read_money(row, "amount", "currency").value();
    out.state = db::get<refund_state>(row, "state");
    out.is_automatic = db::get<std::string>(row, "decided_by") == service;
    out.is_external = db::get<std::string>(row, "decided_by") == decided_by_provider;
    return out;
}

struct payment_balance
{
    base::uuid payment_id{};
    provider_kind provider{};
    std::int64_t parts = 0;
};

std::vector<payment_balance> refundable_balances(
    db::transaction& tx, const base::uuid& order_id, currency currency)
{
    std::vector<payment_balance> out;
    for (const auto& r : tx.exec(select_refundable_balances, order_id, to_string(currency)))
        if (const auto parts = db::get<std::int64_t>(r, "remaining_amount"); parts > 0)
            out.push_back(
                {db::get<base::uuid>(r, "payment_id"), db::get<provider_kind>(r, "provider"), parts});
    return out;
}

std::int64_t total_balance(const std::vector<payment_balance>& all)
{
    std::int64_t out = 0;
    for (const auto& balance : all)
        out += balance.parts;
    return out;
}

struct created_refund
{
    base::uuid refund_id{};
    provider_kind provider{};
    money amount;
};

// Creates refunds against the newest payments first, until `amount` is reached.
std::vector<created_refund> create_refunds(db::transaction& tx, const std::vector<payment_balance>& from,
    money amount, const std::string& by, const std::string& reason)
{
    std::vector<created_refund> out;
    for (const auto& balance : from) {
        const auto part = std::min(balance.parts, amount.parts);
        if (part == 0)
            break;
        const auto id = base::new_uuid();
        tx.exec(insert_refund, id, balance.payment_id, part, by, reason, base::new_uuid());
        if (amount.currency == currency::stars)
            retry_other_parts_in_stars(tx, balance.payment_id);
        amount.parts -= part;
        out.push_back({id, balance.provider, {part, amount.currency}});
    }
    tx.wake_after_commit(std::string(payments_topic));
    return out;
}

struct locked_refund
{
    billing::refund refund;
    ledger_order order_ref;
    std::int64_t order_number = 0;
};

// Locks and returns a stuck refund; throws `request_error` for any other refund.
locked_refund lock_stuck_refund(db::transaction& tx, const base::uuid& refund_id)
{
    const auto found = tx.exec(lock_refund, refund_id);
    if (found.empty())
        throw site::not_found("Refund not found.", "id");
    locked_refund out{read_refund(found[0]),
        {db::get<base::uuid>(found[0], "order_id"), db::get<base::uuid>(found[0], "seller_id")},
        db::get<std::int64_t>(found[0], "number")};
    if (!next_state(out.refund.state, refund_trigger::retry))
        throw site::request_error(site::error_kind::conflict, site::slug::outdated,
            "This refund is being processed automatically or is already complete.", "id");
    return out;
}

std::string order_audit_target(db::transaction& tx, const base::uuid& seller_id, std::int64_t number)
{
    return seller_audit_target(tx, seller_id, "order/" + std::to_string(number));
}

void close_stuck_refund(
    db::transaction& tx, const site::actor& by, const locked_refund& locked, std::string_view detail)
{
    const auto& refund = locked.refund;
    tx.exec(update_sent_manually, refund.refund_id, detail, transition_for(refund_trigger::returned).to);
    post_to_ledger(
        tx, locked.order_ref, refund.provider, refund_sent_entries(refund.refund_id, refund.amount));
    notify_refund_completed(tx, refund.refund_id, site::cause_of(by));
}

} // namespace

std::vector<refund> issue_refund(db::transaction& tx, const site::actor& by, const refund_decision& decision)
{
    const auto order = load_order_for_update(tx, decision.order_id);
    const auto balances = refundable_balances(tx, order.order_id, decision.amount.currency);
    const auto limit = total_balance(balances);
    if (decision.amount.parts > limit || decision.amount.parts < 0 ||
        (decision.amount.parts == 0 && !decision.revokes_access))
    {
        const money left{limit, decision.amount.currency};
        throw validation_error(
            "amount", msg("You can refund up to {amount}."), {{"amount", format_money_neutral(left)}});
    }
    if (decision.amount.currency == currency::stars && decision.amount.parts != 0 &&
        decision.amount.parts != limit)
        throw validation_error("amount", msg("Telegram refunds a payment in Stars only in full."));
    const bool was_earned = order.state == order_state::paid || order.state == order_state::refunded;
    for (const auto& issued : create_refunds(tx, balances, decision.amount, by.name(), decision.reason))
        if (was_earned)
            post_to_ledger(tx, {order.order_id, order.seller_id}, issued.provider,
                refund_owed_entries(issued.refund_id, issued.amount));
    const bool revokes_access = decision.revokes_access || decision.amount.parts == limit;
    if (order.state == order_state::paid && revokes_access)
        revoke_order_access(tx, order.order_id, site::cause_of(by));
    site::write_audit(tx, service, by, "order.refund", order_audit_target(tx, order.seller_id, order.number),
        nullptr,
        {{"amount", to_decimal_string(decision.amount)}, {"currency", to_string(decision.amount.currency)},
            {"revokes_access", revokes_access}, {"reason", decision.reason}});
    return list_order_refunds(tx, order.order_id);
}

money refund_prorated_share(db::transaction& tx, const site::actor& by, const order& order, int quantity,
    int percent, const std::string& reason)
{
    const auto balances = refundable_balances(tx, order.order_id, order.total.currency);
    auto share = prorate_amount(
        {std::max<std::int64_t>(0, total_balance(balances) - order.withheld_amount), order.total.currency},
        quantity, order.quantity - order.returned);
    if (const auto withheld_amount = share.parts * (100 - percent) / 100; withheld_amount > 0) {
        share.parts -= withheld_amount;
        tx.exec(update_withheld, order.order_id, withheld_amount);
    }
    for (const auto& issued : create_refunds(tx, balances, share, by.name(), reason)) {
        post_to_ledger(tx, {order.order_id, order.seller_id}, issued.provider,
            refund_owed_entries(issued.refund_id, issued.amount));
        if (issued.amount == share)
            tx.exec(update_items, issued.refund_id, quantity);
    }
    return share;
}

void refund_surplus(
    db::transaction& tx, const base::uuid& order_id, const money& surplus, const std::string& reason)
{
    create_refunds(
        tx, refundable_balances(tx, order_id, surplus.currency), surplus, std::string(service), reason);
}

money refundable_amount(db::transaction& tx, const order& order)
{
    return {
        total_balance(refundable_balances(tx, order.order_id, order.total.currency)), order.total.currency};
}

std::vector<refund> list_order_refunds(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<refund> out;
    for (const auto& r : tx.exec(select_refunds, order_id))
        out.push_back(read_refund(r));
    return out;
}

std::vector<stuck_refund> list_stuck_refunds(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<stuck_refund> out;
    for (const auto& r : tx.exec(select_stuck, seller_id))
        out.push_back({read_refund(r), db::get<base::uuid>(r, "order_id"), db::get<std::int64_t>(r, "number"),
            db::get<std::string>(r, "email")});
    return out;
}

void mark_refunded_manually(
    db::transaction& tx, const site::actor& by, const base::uuid& refund_id, const std::string& proof)
{
    if (proof.empty())
        throw validation_error("proof", msg("Enter a reference number, date or link for the refund."));
    const auto locked = lock_stuck_refund(tx, refund_id);
    const auto& amount = locked.refund.amount;
    close_stuck_refund(tx, by, locked, proof);
    site::write_audit(tx, service, by, "refund.mark_sent",
        order_audit_target(tx, locked.order_ref.seller_id, locked.order_number), nullptr,
        {{"amount", to_decimal_string(amount)}, {"currency", to_string(amount.currency)}, {"proof", proof}});
}

void mark_never_arrived(db::transaction& tx, const site::actor& by, const base::uuid& refund_id)
{
    const auto locked = lock_stuck_refund(tx, refund_id);
    const auto& amount = locked.refund.amount;
    if (locked.refund.provider != provider_kind::transfer) // a provider has confirmed every other payment
        throw site::not_found("Refund not found.", "id");
    close_stuck_refund(tx, by, locked, never_arrived);
    site::write_audit(tx, service, by, "payment.reverse",
        order_audit_target(tx, locked.order_ref.seller_id, locked.order_number), nullptr,
        {{"amount", to_decimal_string(amount)}, {"currency", to_string(amount.currency)}});
}

// The provider rejected the old request, so that request can't take effect any more, and a new key is safe.
void retry_refund(db::transaction& tx, const site::actor& by, const base::uuid& refund_id)
{
    const auto locked = lock_stuck_refund(tx, refund_id);
    tx.exec(update_for_retry, refund_id, base::new_uuid(), transition_for(refund_trigger::retry).to);
    retry_other_parts_in_stars(tx, locked.refund.payment_id);
    tx.wake_after_commit(std::string(payments_topic));
    site::write_audit(tx, service, by, "refund.retry",
        order_audit_target(tx, locked.order_ref.seller_id, locked.order_number), nullptr, nullptr);
}

} // namespace coursegate::billing
