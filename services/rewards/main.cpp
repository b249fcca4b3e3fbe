// rewards: certificates, exams, Telegram gifts and course leaderboards. Wiring only.
#include "handlers/certificates/certificate_worker.hpp"
#include "handlers/context.hpp"
#include "handlers/gifts/gift_rule_worker.hpp"
#include "handlers/leaderboard/leaderboard.hpp"
#include "storage/account_merge_and_deletion.hpp"
#include "storage/attempts/attempt_deadline_timer.hpp"
#include "storage/certificates/issuance_queue.hpp"
#include "storage/retained_sanctions.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::rewards;

    site::inner_settings inner_settings;
    std::string site_url;
    std::int64_t gift_stars_a_day = 0;
    runtime::slice_daemon daemon{argc, argv, "rewards",
        "Certificates, exams, Telegram gifts and course leaderboards.", [&](runtime::environment& env) {
            inner_settings = site::read_inner_settings(env);
            site_url = env.url("APP_URL", "public URL of the site");
            gift_stars_a_day = env.integer("GIFTS_MAX_STARS_PER_DAY",
                "maximum Stars a bot can spend on gifts per day, overriding limits set by authors", 0,
                10'000'000, 500);
        }};
    auto& db = daemon.database();
    runtime::register_account_hooks(daemon, {.merge = merge_accounts,
                                                .erase = delete_account_data,
                                                .changed = enqueue_user_for_issuance,
                                                .purge = purge_retained_sanctions});
    start_score_updates(daemon);

    const site::pages pages;
    const context ctx{.db = db,
        .keys = daemon.keys(),
        .pages = pages,
        .site_url = site_url,
        .gift_stars_a_day = gift_stars_a_day};
    rewards::certificate_worker certificate_worker{daemon, ctx};
    daemon.run_periodically(std::chrono::seconds(1), "exam-clock", [&db] { return tick_exam_clock(db); });
    const auto gift_worker = gifts::make_gift_worker(daemon, gift_stars_a_day);
    site::inner_server server{daemon, inner_settings, pages, routes(ctx)};
    return daemon.run({certificate_worker.listener, certificate_worker.loop, *gift_worker}, {server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
