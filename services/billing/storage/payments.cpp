#include "storage/payments.hpp"
#include "storage/payment_method_change.hpp"

#include "domain/input_checks.hpp"
#include "domain/payment_limits.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/sellers/shop_quotas.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(payment, (),
    (payment_id, order_id, provider, pay_url, payment_instructions, detail, created_at, succeeded_at,
        is_test))

namespace {

using texts::msg;

constexpr db::statement select_methods{"billing.select_methods",
    "select provider from billing.provider_accounts where seller_id = $1 and is_enabled and $2 = any (currencies)"
    " and (not is_test or billing.may_pay_in_test_mode($3, seller_id)) order by created_at, account_id"};

constexpr db::statement select_test_providers{"billing.select_test_providers",
    "select provider from billing.provider_accounts where seller_id = $1 and is_test"};

constexpr db::statement mark_test_order{
    "billing.mark_test_order", "update billing.orders set is_test = $2 where order_id = $1"};

constexpr db::statement select_method{"billing.select_method",
    "select account_id, is_test, billing.payment_deadline($5, provider, payment_window) as until"
    " from billing.provider_accounts"
    " where seller_id = $1 and is_enabled and $2 = any (currencies) and provider = $3"
    " and (not is_test or billing.may_pay_in_test_mode($4, seller_id))"};

constexpr db::statement select_reusable_payment{"billing.select_reusable_payment", R"(
    select p.*, a.provider from billing.payments p join billing.provider_accounts a using (account_id)
    where p.order_id = $1 and p.account_id = $2 and p.amount = $3 and p.state in ('pending', 'requested', 'open')
      and p.is_test = a.is_test and p.charged_method_token is null
    order by p.created_at desc limit 1)"};

constexpr db::statement reselect_payment{"billing.reselect_payment", R"(
    update billing.payments set reselected_at = now()
    where payment_id = (select payment_id from billing.payments where payment_id = $1 for no key update skip locked))"};

// The caller calls the provider at once. If the caller crashes first, the payment worker takes the payment
// when it is due, 3 seconds later.
constexpr db::statement insert_payment{"billing.insert_payment",
    "insert into billing.payments (payment_id, order_id, account_id, currency, amount, provider_idempotency_key, next_check_at, is_test,"
    " saves_method) values ($1, $2, $3, $4, $5, $6, now() + interval '3 seconds', $7, $8)"};

// One statement, because the buyer holds a promo code's lock that other buyers wait for.
constexpr db::statement insert_first_payment{"billing.insert_first_payment", R"(
    with wanted as (
      insert into billing.payments (payment_id, order_id, account_id, currency, amount, provider_idempotency_key, next_check_at, is_test,
        saves_method)
      select $1, o.order_id, a.account_id, o.currency, o.total, gen_random_uuid(), now() + interval '3 seconds', a.is_test,
        o.renewal_consent is not null
      from billing.orders o join billing.provider_accounts a using (seller_id)
      where o.order_id = $2 and o.state = 'open' and a.provider = $3 and a.is_enabled and o.currency = any (a.currencies)
        and not (o.holds_seats and a.provider = 'transfer')
        and (not a.is_test or billing.may_pay_in_test_mode(o.user_id, a.seller_id))
      returning account_id)
    update billing.orders set expires_at = case when holds_seats then expires_at
        else greatest(expires_at, billing.payment_deadline($2, a.provider, payment_window)) end,
      is_test = a.is_test
    from wanted join billing.provider_accounts a using (account_id)
    where order_id = $2 and (a.is_test or not holds_seats and expires_at < now() + payment_window))"};

constexpr db::statement select_unsettled{"billing.select_unsettled", R"(
    select (select coalesce(extract(epoch from now() - min(coalesce(p.requested_at, p.created_at))), 0)::int from billing.payments p
        join billing.provider_accounts a using (account_id)
        where next_check_at is not null and (state in ('pending', 'requested') or (state = 'open' and a.last_error <> ''))) as payments,
      (select coalesce(extract(epoch from now() - min(decided_at)), 0)::int from billing.refunds
        where next_check_at is not null and state in ('decided', 'sent')) as refunds)"};

constexpr db::statement select_payment{"billing.select_payment", R"(
    select p.*, a.provider from billing.payments p join billing.provider_accounts a using (account_id)
    where p.payment_id = $1)"};

constexpr db::statement select_payments{"billing.select_payments", R"(
    select p.*, a.provider from billing.payments p join billing.provider_accounts a using (account_id)
    where p.order_id = $1 order by coalesce(p.reselected_at, p.created_at) desc, p.payment_id desc)"};

// Here and below: only a bank transfer has `payment_instructions`.
constexpr db::statement select_pending_payments{"billing.select_pending_payments", R"(
    select p.*, a.provider, o.number, o.email, o.title
    from billing.payments p join billing.provider_accounts a using (account_id) join billing.orders o using (order_id)
    where a.seller_id = $1 and p.state = 'open' and p.payment_instructions <> '' and o.state in ('open', 'expired')
      and p.created_at > now() - interval '60 days' order by p.created_at, p.payment_id)"};

constexpr db::statement confirm_transfer{"billing.confirm_transfer",
    "update billing.payments set state = $4, amount = $2, succeeded_at = now(), next_check_at = null"
    " where payment_id = $1 and state = any ($3) and payment_instructions <> '' returning payment_id"};

constexpr db::statement insert_further_transfer{"billing.insert_further_transfer", R"(
    insert into billing.payments (payment_id, order_id, account_id, currency, amount, state, provider_idempotency_key,
      payment_instructions)
    select $1, order_id, account_id, currency, $3, 'open', gen_random_uuid(), payment_instructions from billing.payments
    where order_id = $2 and state = 'succeeded' and payment_instructions <> '' limit 1)"};

payment read_payment(const pqxx::row& row)
{
    auto out = db::read<payment>(row);
    out.amount = read_money(row, "amount", "currency").value();
    out.is_automatic = !row["charged_method_token"].is_null();
    out.state = db::get<payment_state>(row, "state");
    return out;
}

} // namespace

std::vector<provider_kind> list_payment_methods(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& buyer, currency currency)
{
    return db::column<provider_kind>(
        tx.exec(select_methods, seller_id, to_string(currency), buyer), "provider");
}

std::vector<provider_kind> list_payment_methods(
    db::transaction& tx, const base::uuid& seller_id, const base::uuid& buyer, const money& amount)
{
    auto out = list_payment_methods(tx, seller_id, buyer, amount.currency);
    std::erase_if(out, [&](provider_kind provider) { return !is_within_limits(provider, amount); });
    return out;
}

std::vector<provider_kind> providers_in_test_mode(db::transaction& tx, const base::uuid& seller_id)
{
    return db::column<provider_kind>(tx.exec(select_test_providers, seller_id), "provider");
}

payment find_or_create_payment(
    db::transaction& tx, const base::uuid& order_id, std::optional<provider_kind> method)
{
    const auto order = load_order_for_update(tx, order_id);
    const auto missing = amount_due(tx, order);
    if (missing.parts <= 0)
        throw validation_error("payment_method", msg("No payment is due for this order."));
    const auto found =
        tx.exec(select_method, order.seller_id, to_string(missing.currency), method, order.user_id, order_id);
    if (!method || found.empty())
        throw validation_error("payment_method", msg("The seller does not accept this payment method."));
    if (order.holds_seats && is_slow_payment_method(*method))
        throw validation_error("payment_method",
            msg("Your seat reservation would expire before a bank transfer arrives. Select another payment "
                "method."));
    if (!is_within_limits(*method, missing))
        throw validation_error("payment_method", msg("This payment method cannot be used to pay {amount}."),
            {{"amount", format_money_neutral(missing)}});
    const auto account_id = db::get<base::uuid>(found[0], "account_id");
    const bool is_test = db::get<bool>(found[0], "is_test");
    if (is_test != order.is_test)
        tx.exec(mark_test_order, order_id, is_test);
    extend_order_expiry(tx, order_id, db::get<base::time_point>(found[0], "until"));
    if (const auto waiting = tx.exec(select_reusable_payment, order_id, account_id, missing.parts);
        !waiting.empty())
    {
        // Skips a locked payment: a worker that holds it may be waiting for this order's lock.
        tx.exec(reselect_payment, db::get<base::uuid>(waiting[0], "payment_id"));
        return read_payment(waiting[0]);
    }
    check_payment_quota(tx, order_id);
    const auto id = base::new_uuid();
    tx.exec(insert_payment, id, order_id, account_id, to_string(missing.currency), missing.parts,
        base::new_uuid(), is_test, std::ranges::count(list_saving_providers(tx, order), *method) > 0);
    return read_payment(tx.exec(select_payment, id)[0]);
}

void create_first_payment(db::transaction& tx, const base::uuid& order_id, provider_kind method)
{
    tx.exec_deferred(insert_first_payment, base::new_uuid(), order_id, method);
}

std::vector<payment> list_order_payments(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<payment> out;
    for (const auto& r : tx.exec(select_payments, order_id))
        out.push_back(read_payment(r));
    return out;
}

std::vector<pending_transfer> list_pending_transfers(db::transaction& tx, const base::uuid& seller_id)
{
    std::vector<pending_transfer> out;
    for (const auto& r : tx.exec(select_pending_payments, seller_id))
        out.push_back({read_payment(r), db::get<std::int64_t>(r, "number"), db::get<std::string>(r, "email"),
            db::get<std::string>(r, "title")});
    return out;
}

base::uuid add_transfer_for_rest(db::transaction& tx, const base::uuid& order_id)
{
    const auto locked = load_order_for_update(tx, order_id);
    const auto rest = amount_due(tx, locked).parts;
    const auto id = base::new_uuid();
    if (locked.state != order_state::open || rest <= 0 ||
        tx.exec(insert_further_transfer, id, order_id, rest).affected_rows() == 0)
        throw site::request_error(site::error_kind::conflict, site::slug::outdated,
            "This payment is not awaiting confirmation.", "id");
    return id;
}

void confirm_bank_transfer(
    db::transaction& tx, const site::actor& by, const base::uuid& payment_id, const money& arrived)
{
    const auto found = tx.exec(select_payment, payment_id);
    if (found.empty())
        throw site::not_found("Payment not found.", "id");
    const auto payment = read_payment(found[0]);
    if (arrived.parts <= 0 || arrived.currency != payment.amount.currency)
        throw validation_error("amount", msg("Enter the amount received."));
    const auto [from, to] = transition_for(payment_trigger::succeeded);
    if (tx.exec(confirm_transfer, payment_id, arrived.parts, from, to).empty())
        throw site::request_error(site::error_kind::conflict, site::slug::outdated,
            "This payment is not awaiting confirmation.", "id");
    const auto order = find_order(tx, payment.order_id).value();
    post_to_ledger(
        tx, {order.order_id, order.seller_id}, payment.provider, payment_entries(payment_id, arrived));
    site::write_audit(tx, service, by, "payment.confirm",
        seller_audit_target(tx, order.seller_id, "order/" + std::to_string(order.number)), nullptr,
        {{"amount", to_decimal_string(arrived)}, {"currency", to_string(arrived.currency)}});
    settle_order(tx, order.order_id, site::cause_of(by));
}

unsettled_ages oldest_unsettled_ages(db::transaction& tx)
{
    const auto row = tx.exec(select_unsettled)[0];
    return {std::chrono::seconds(db::get<int>(row, "payments")),
        std::chrono::seconds(db::get<int>(row, "refunds"))};
}

} // namespace coursegate::billing
