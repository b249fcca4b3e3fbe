#include "coursegate/runtime/account_hooks.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/events/account_linked.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

#include <algorithm>

namespace coursegate::runtime {
namespace {

constexpr db::statement select_ended_account{
    "runtime.select_ended_account", "select merged_into from accounts.v_closed_accounts where user_id = $1"};

constexpr db::statement select_ended_since{
    "runtime.select_ended_since", "select user_id from accounts.v_closed_accounts where ended_at > $1"};

struct account_follower
{
    db::pool& db;
    account_hooks hooks;
    base::time_point since = base::now() - std::chrono::days(30);

    async::task<events::verdict> on_account_linked(const events::account_linked& event) const
    {
        co_await db.transact(
            [&](db::transaction& tx) { apply_hooks(tx, hooks, event.user_id, event.merged_into); });
        co_return events::verdict::ack();
    }

    async::task<void> apply_missed_account_changes()
    {
        const auto began = base::now();
        const auto all = co_await db.transact([this](db::transaction& tx) {
            return db::column<base::uuid>(tx.exec(select_ended_since, since), "user_id");
        });
        for (const auto& user_id : all) {
            co_await db.transact([&](db::transaction& tx) { apply_hooks(tx, hooks, user_id); });
        }
        since = began - std::chrono::hours(1); // the overlap covers late commits and clocks that differ
        if (hooks.purge)
            co_await db.transact(hooks.purge);
    }
};

} // namespace

void register_account_hooks(slice_daemon& daemon, account_hooks hooks)
{
    const auto follower = std::make_shared<account_follower>(daemon.database(), std::move(hooks));
    const auto& service = daemon.configuration().service;
    auto handler_name = service + ".on_account_linked";
    std::ranges::replace(handler_name, '-', '_');
    daemon.subscriptions().on<events::account_linked>(service + ".accounts", handler_name,
        [follower](const events::account_linked& e, events::message_context&) {
            return follower->on_account_linked(e);
        });
    daemon.run_periodically(std::chrono::hours(1), "ended-accounts",
        [follower] { return follower->apply_missed_account_changes(); });
}

void apply_hooks(db::transaction& tx, const account_hooks& hooks, const base::uuid& user_id,
    std::optional<base::uuid> merged_into)
{
    const auto ended = tx.exec(select_ended_account, user_id);
    if (ended.empty()) {
        if (hooks.changed)
            hooks.changed(tx, user_id);
        return;
    }
    if (const auto noted = db::get_optional<base::uuid>(ended[0], "merged_into"))
        merged_into = noted;
    if (merged_into && hooks.merge) {
        hooks.merge(tx, user_id, *merged_into);
        apply_hooks(tx, hooks, *merged_into); // that account may have ended since
    }
    hooks.erase(tx, user_id);
}

} // namespace coursegate::runtime
