#include "storage/refunds/disputes.hpp"

#include "domain/input_checks.hpp"
#include "storage/ledger.hpp"
#include "storage/orders/order_sql_helpers.hpp"
#include "storage/refunds/discrepancies.hpp"
#include "storage/sellers/provider_account_rows.hpp"
#include "storage/subscriptions.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(dispute, (), (dispute_id, payment_id, note, opened_at, closed_at))

namespace {

constexpr db::statement select_disputes{"billing.select_disputes", R"(
    select d.*, p.currency, p.order_id, a.provider from billing.disputes d
    join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    where p.order_id = $1 order by d.opened_at desc, d.dispute_id desc)"};

constexpr db::statement select_dispute{"billing.select_dispute", R"(
    select d.*, p.currency, p.order_id, a.provider from billing.disputes d
    join billing.payments p using (payment_id) join billing.provider_accounts a using (account_id)
    where d.dispute_id = $1)"};

constexpr db::statement select_disputed{"billing.select_disputed", R"(
    select order_id, currency, amount
      - coalesce((select sum(r.amount) from billing.refunds r where r.payment_id = $1), 0)::bigint
      - coalesce((select sum(d.amount) from billing.disputes d where d.payment_id = $1 and d.state <> 'won'), 0)::bigint
      as remaining_amount
    from billing.payments where payment_id = $1 and state = 'succeeded')"};

constexpr db::statement insert_dispute{"billing.insert_dispute",
    "insert into billing.disputes (dispute_id, payment_id, amount, note) values ($1, $2, $3, $4)"};

constexpr db::statement update_dispute{"billing.update_dispute",
    "update billing.disputes set state = $3, closed_at = now() where dispute_id = $1 and state = any ($2)"
    " returning dispute_id"};

constexpr db::statement select_reported{"billing.select_reported", R"(
    select payment_id, order_id from billing.payments p
    where account_id = $1 and provider_object_id = $2 and state = 'succeeded' and not exists (select from billing.disputes d
      where d.payment_id = p.payment_id and d.provider_object_id = $3 and d.state in ($4, 'won', 'lost')))"};

// Takes over staff's record of the same dispute. A booked amount stays as it is.
constexpr db::statement adopt_dispute{"billing.adopt_dispute", R"(
    update billing.disputes set provider_object_id = $2, amount = case when state = 'opened' then $3 else amount end
    where dispute_id = (select dispute_id from billing.disputes
        where payment_id = $1 and provider_object_id is null and state in ('opened', 'lost', $4) order by opened_at limit 1)
      and not exists (select from billing.disputes where payment_id = $1 and provider_object_id = $2))"};

constexpr db::statement upsert_reported{"billing.upsert_reported", R"(
    insert into billing.disputes (dispute_id, payment_id, provider_object_id, amount, note) values (gen_random_uuid(), $1, $2, $3, $4)
    on conflict (payment_id, provider_object_id) do update set provider_object_id = excluded.provider_object_id returning dispute_id)"};

dispute read_dispute(const pqxx::row& row)
{
    auto out = db::read<dispute>(row);
    out.amount = read_money(row, "amount", "currency").value();
    out.state = db::get<dispute_state>(row, "state");
    out.is_reported = !row["provider_object_id"].is_null();
    return out;
}

void audit_dispute(db::transaction& tx, const site::actor& by, const char* action, const order& order,
    const dispute& disputed)
{
    site::write_audit(tx, service, by, action,
        seller_audit_target(tx, order.seller_id, "order/" + std::to_string(order.number)), nullptr,
        {{"amount", to_decimal_string(disputed.amount)}, {"currency", to_string(disputed.amount.currency)},
            {"note", disputed.note}});
}

// `row` is a row of select_dispute, and the order is locked. False: the dispute was closed before.
bool apply_dispute_outcome(db::transaction& tx, const order& order, const pqxx::row& row,
    dispute_outcome outcome, const events::cause& cause)
{
    const auto disputed = read_dispute(row);
    const auto [from, to] = transition_for(outcome);
    if (tx.exec(update_dispute, disputed.dispute_id, from, to).empty())
        return false;
    if (outcome == dispute_outcome::lost) {
        post_to_ledger(tx, {order.order_id, order.seller_id}, db::get<provider_kind>(row, "provider"),
            chargeback_entries(disputed.dispute_id, disputed.amount));
        if (order.state == order_state::paid)
            revoke_order_access(tx, order.order_id, cause);
    }
    return true;
}

} // namespace

std::vector<dispute> list_order_disputes(db::transaction& tx, const base::uuid& order_id)
{
    std::vector<dispute> out;
    for (const auto& r : tx.exec(select_disputes, order_id))
        out.push_back(read_dispute(r));
    return out;
}

dispute open_dispute(db::transaction& tx, const site::actor& by, const base::uuid& payment_id,
    const money& amount, const std::string& note)
{
    using texts::msg;
    const auto found = tx.exec(select_disputed, payment_id);
    if (found.empty())
        throw site::not_found("Payment not found.", "id");
    const auto order = load_order_for_update(tx, db::get<base::uuid>(found[0], "order_id"));
    const auto undisputed =
        read_money(tx.exec(select_disputed, payment_id)[0], "remaining_amount", "currency").value();
    if (amount.parts <= 0 || amount.parts > undisputed.parts || amount.currency != undisputed.currency)
        throw validation_error("amount", msg("The remaining balance of this payment is {amount}."),
            {{"amount", format_money_neutral(undisputed)}});
    const auto id = base::new_uuid();
    tx.exec(insert_dispute, id, payment_id, amount.parts, note);
    auto out = read_dispute(tx.exec(select_dispute, id)[0]);
    audit_dispute(tx, by, "dispute.open", order, out);
    cancel_subscription_of(tx, order, cancel_reason::dispute, site::cause_of(by));
    return out;
}

void close_dispute(
    db::transaction& tx, const site::actor& by, const base::uuid& dispute_id, dispute_outcome outcome)
{
    const auto found = tx.exec(select_dispute, dispute_id);
    if (found.empty())
        throw site::not_found("Dispute not found.", "id");
    const auto disputed = read_dispute(found[0]);
    const auto order = load_order_for_update(tx, db::get<base::uuid>(found[0], "order_id"));
    if (disputed.is_reported)
        throw site::request_error(site::error_kind::conflict, site::slug::outdated,
            "The outcome of this dispute is set by the payment provider.", "id");
    if (!apply_dispute_outcome(tx, order, found[0], outcome, site::cause_of(by)))
        throw site::request_error(
            site::error_kind::conflict, site::slug::outdated, "This dispute is closed.", "id");
    audit_dispute(tx, by, outcome == dispute_outcome::lost ? "dispute.lose" : "dispute.win", order, disputed);
}

void record_provider_dispute(
    db::transaction& tx, const base::uuid& account_id, const provider_dispute& listed)
{
    const auto found = tx.exec(
        select_reported, account_id, listed.payment_object_id, listed.provider_object_id, listed.state);
    if (found.empty())
        return;
    const auto payment_id = db::get<base::uuid>(found[0], "payment_id");
    const auto order = load_order_for_update(tx, db::get<base::uuid>(found[0], "order_id"));
    cancel_subscription_of(tx, order, cancel_reason::dispute);
    if (!listed.amount || listed.amount->parts <= 0 || listed.amount->currency != order.total.currency)
        return record_discrepancy(
            tx, {discrepancy_kind::refunded_at_provider, account_id, listed.provider_object_id, payment_id,
                    order.order_id, order.total, listed.amount});
    tx.exec(adopt_dispute, payment_id, listed.provider_object_id, listed.amount->parts, listed.state);
    const auto upserted =
        tx.exec(upsert_reported, payment_id, listed.provider_object_id, listed.amount->parts, listed.reason);
    if (listed.state != dispute_state::opened)
        apply_dispute_outcome(tx, order,
            tx.exec(select_dispute, db::get<base::uuid>(upserted[0], "dispute_id"))[0],
            listed.state == dispute_state::won ? dispute_outcome::won : dispute_outcome::lost, {});
}

} // namespace coursegate::billing
