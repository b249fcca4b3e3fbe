#include "handlers/background_jobs.hpp"

#include "handlers/on_events.hpp"
#include "storage/checkout/order_maintenance.hpp"
#include "storage/ledger.hpp"
#include "storage/listings/listing_product_sync.hpp"
#include "storage/payments.hpp"
#include "storage/permissions/cross_author_privacy_checks.hpp"
#include "storage/promo_codes/promo_code_attempts.hpp"
#include "storage/seat_inventory.hpp"
#include "storage/sellers/sale_notifications.hpp"
#include "storage/subscription_alerts.hpp"
#include "storage/waitlist/waitlist_offers.hpp"

#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/runtime/account_hooks.hpp"

#include <functional>

namespace coursegate::billing {
namespace {

using namespace std::chrono_literals;

constexpr int rows_per_transaction = 200;

// Repeats `process_batch`, one transaction at a time, until nothing is left to do.
async::task<void> run_in_batches(db::pool& db, std::function<int(db::transaction&)> process_batch)
{
    for (int processed = rows_per_transaction; processed == rows_per_transaction;)
        processed = co_await db.transact(process_batch);
}

async::task<void> sync_listings_and_eligibility(db::pool& db)
{
    co_await db.transact([](db::transaction& tx) { sync_listings(tx); });
    for (bool has_more = true; has_more;)
        has_more = co_await db.transact(revoke_ineligible_order);
}

async::task<void> process_all_waitlists(db::pool& db)
{
    for (bool has_more = true; has_more;)
        has_more = co_await db.transact(process_waitlists);
}

async::task<void> run_ledger_check(db::pool& db)
{
    static auto& gauge = metrics::get_gauge(
        "coursegate_ledger_errors", "Orders whose payments, refunds and ledger entries do not balance");
    const auto imbalances = co_await db.transact(check_ledger_balances);
    if (imbalances > gauge.value())
        log::error("ledger_errors", {{"orders", imbalances}});
    gauge.set(imbalances);
}

async::task<void> update_unsettled_metrics(db::pool& db)
{
    const std::string name = "coursegate_oldest_pending_payment_seconds";
    const std::string help = "Age of the oldest payment or refund awaiting a provider response";
    static auto& payments = metrics::get_gauge(name, help, {{"kind", "payments"}});
    static auto& refunds = metrics::get_gauge(name, help, {{"kind", "refunds"}});
    const auto oldest = co_await db.read_once(oldest_unsettled_ages);
    payments.set(static_cast<double>(oldest.payments.count()));
    refunds.set(static_cast<double>(oldest.refunds.count()));
}

} // namespace

void start_timers(runtime::slice_daemon& daemon, int retention_years)
{
    auto& db = daemon.database();
    runtime::register_account_hooks(
        daemon, {.merge = reassign_orders, .erase = anonymize_buyer, .purge = purge_retained_orders});
    daemon.subscriptions().on<events::course_structure_synced>(
        "billing.courses", "billing.on_course_structure_synced", on_course_structure_synced{db});
    // Together, the next two jobs offer the seat of an expired order to the waitlist within 5 s.
    daemon.run_when(waitlist_has_entries, "waiting", [&db] { return process_all_waitlists(db); });
    daemon.run_when(order_has_expired, "expire", [&db] {
        return run_in_batches(
            db, [](db::transaction& tx) { return expire_orders(tx, rows_per_transaction); });
    });
    daemon.run_periodically(1min, "release-seats", [&db] {
        return run_in_batches(
            db, [](db::transaction& tx) { return release_expired_seats(tx, rows_per_transaction); });
    });
    daemon.subscriptions().on<events::goods_returned>(
        "billing.returns", "billing.on_goods_returned", on_goods_returned{db});
    daemon.run_periodically(30s, "returns", [&db] { return refund_due_returns(db); });
    daemon.subscriptions().on<events::listings_changed>(
        "billing.listings", "billing.on_listings_changed", on_listings_changed{db});
    daemon.subscriptions().on<events::free_order_requested>(
        "billing.listings", "billing.on_free_order_requested", on_free_order_requested{db});
    // The timer recovers from a lost listings_changed.
    db.wake_when(listings_need_check,
        daemon.run_periodically(15s, "listings", [&db] { return sync_listings_and_eligibility(db); }));
    daemon.run_periodically(30s, "requested-codes", [&db] { return create_requested_codes(db); });
    daemon.run_periodically(10s, "ledger", [&db] { return run_ledger_check(db); });
    daemon.run_periodically(10s, "unsettled", [&db] { return update_unsettled_metrics(db); });
    daemon.run_periodically(10min, "remind", [&db] {
        return run_in_batches(
            db, [](db::transaction& tx) { return send_renewal_reminders(tx, rows_per_transaction); });
    });
    daemon.run_periodically(30s, "blocked-subscribers",
        [&db]() -> async::task<void> { co_await db.transact(track_blocked_subscribers); });
    daemon.run_periodically(10min, "notify-sellers",
        [&db]() -> async::task<void> { co_await db.transact(send_daily_sales_digests); });
    daemon.run_periodically(1h, "purge-code-attempts",
        [&db]() -> async::task<void> { co_await db.autocommit(purge_promo_attempts); });
    daemon.run_periodically(
        1h, "purge-lookups", [&db]() -> async::task<void> { co_await db.autocommit(purge_gift_lookups); });
    daemon.run_periodically(1h, "purge-networks", [&db] {
        return run_in_batches(
            db, [](db::transaction& tx) { return purge_order_networks(tx, rows_per_transaction); });
    });
    daemon.run_periodically(1h, "purge", [&db, retention_years] {
        return run_in_batches(db, [retention_years](db::transaction& tx) {
            return purge_deleted_buyer_orders(tx, retention_years, rows_per_transaction);
        });
    });
}

} // namespace coursegate::billing
