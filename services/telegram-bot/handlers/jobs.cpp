#include "handlers/jobs.hpp"

#include "handlers/broadcasts/sending.hpp"
#include "handlers/channels/standing.hpp"
#include "handlers/delivery/upkeep.hpp"
#include "handlers/notices/linked.hpp"
#include "handlers/notices/notices.hpp"
#include "handlers/notices/ways_in.hpp"
#include "handlers/staff/incidents.hpp"
#include "handlers/students/checks.hpp"
#include "storage/broadcast_readers.hpp"
#include "storage/member_steps.hpp"
#include "storage/people.hpp"

#include "coursegate/runtime/accounts.hpp"

namespace coursegate::telegram_bot {

void subscribe_and_schedule(runtime::slice_daemon& daemon, tools& with, telegram_client& telegram)
{
    subscribe_checks(daemon.subscriptions(), with);
    subscribe_notices(daemon.subscriptions(), with);
    const auto greet = [&with](db::transaction& tx, const base::uuid& user_id) {
        greet_linked(tx, with, user_id);
    };
    const auto forget = [](db::transaction& tx, const base::uuid& user_id) {
        forget_reader(tx, user_id);
        forget_who_left(tx, user_id);
        forget_members(tx);
    };
    const auto join = [](db::transaction& tx, const base::uuid& from, const base::uuid& to) {
        join_readers(tx, from, to);
        join_gift_receivers(tx, from, to);
    };
    runtime::follow_accounts(daemon, {.join = join, .forget = forget, .changed = greet});

    using namespace std::chrono_literals;
    daemon.every(5s, "tell_ways_in", [&with] { return tell_ways_in(with); });
    daemon.every(15s, "watch_incidents", [&with] { return watch_incidents(with); });
    daemon.every(15s, "count_what_waits", [&with] { return count_what_waits(with); });
    daemon.every(1min, "send_automatic_letters", [&with] { return send_automatic_letters(with); });
    daemon.every(5min, "check_channels", [&] { return check_channels(with, telegram); });
    daemon.every(10min, "look_after_bots", [&with] { return look_after_bots(with); });
    daemon.every(1h, "put_away", [&with] { return put_away(with); });
}

} // namespace coursegate::telegram_bot
