// telegram-bot: Telegram bots for students and authors, and notifications by Telegram and email. Wiring only.
#include "handlers/broadcasts/broadcaster.hpp"
#include "handlers/conversation/mini_app_pages.hpp"
#include "handlers/delivery_pipeline.hpp"
#include "handlers/members/membership_worker.hpp"
#include "handlers/notifications/notification_sender.hpp"
#include "handlers/routes.hpp"
#include "handlers/subscriptions_and_timers.hpp"
#include "integrations.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/runtime/slice_daemon.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::telegram_bot;

    config cfg;
    runtime::slice_daemon daemon{argc, argv, "telegram-bot",
        "Runs Telegram bots for students and authors, and sends notifications by Telegram and email.",
        [&cfg](runtime::environment& env) { cfg = read_config(env); }};
    courses::set_stepik_site(cfg.stepik_url);
    const auto ex = daemon.executor();
    const texts::catalogue catalogue;
    api_clients clients{ex, cfg};
    courses::snapshot_loader view_batch{ex, daemon.database(), 100, 1};
    bot_context ctx{daemon.database(), clients.gateway, catalogue, cfg.site, cfg.bots, cfg.has_mini_app,
        mini_app_paths(), &view_batch};
    ctx.keys = &daemon.keys();
    ctx.has_mail = cfg.mail.has_value();

    const auto integrations = register_integrations(daemon, ctx, clients, cfg);
    subscribe_and_schedule(daemon, ctx, clients.telegram);
    pipeline delivery{daemon, ctx, clients, cfg};
    broadcaster broadcasts{ex, ctx};
    notification_sender notifications{ex, ctx, cfg.mail};
    membership_worker members{ex, ctx, clients.telegram};
    auto work = delivery.components();
    work.insert(work.end(), {broadcasts, notifications, members});
    for (const auto& component : integrations)
        work.emplace_back(*component);

    const site::pages pages;
    const site_context site_ctx{ctx, pages};
    const channel_context channels{ctx, pages, clients.telegram, cfg.telegram_links};
    site::inner_server server{daemon, cfg.inner, pages, site_routes(site_ctx, channels)};
    return daemon.run(work, {server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
