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

    config config;
    runtime::slice_daemon daemon{argc, argv, "telegram-bot",
        "Runs Telegram bots for students and authors, and sends notifications by Telegram and email.",
        [&config](runtime::environment& environment) { config = read_config(environment); }};
    courses::set_stepik_site(config.stepik_url);
    const auto executor = daemon.executor();

    // What the handlers share.
    const texts::catalogue catalogue;
    api_clients clients{executor, config};
    courses::snapshot_loader snapshot_loader{executor, daemon.database(), /*batch_size=*/100, /*at_once=*/1};
    bot_context context{
        .db = daemon.database(),
        .gateway = clients.gateway,
        .texts = catalogue,
        .site = config.site,
        .bots = config.bots,
        .has_mini_app = config.has_mini_app,
        .app_pages = mini_app_paths(),
        .view_batch = &snapshot_loader,
        .keys = &daemon.keys(),
        .has_mail = config.mail.has_value(),
    };

    // Events and timers. The integrations add their hooks to the context, so they come before the pipeline.
    const auto integrations = register_integrations(daemon, context, clients, config);
    subscribe_and_schedule(daemon, context, clients.telegram);

    // Background work, in the order of its start.
    pipeline pipeline{daemon, context, clients, config};
    broadcaster broadcaster{executor, context};
    notification_sender notification_sender{executor, context, config.mail};
    membership_worker membership_worker{executor, context, clients.telegram};
    auto components = pipeline.components();
    components.insert(components.end(), {broadcaster, notification_sender, membership_worker});
    for (const auto& integration : integrations)
        components.emplace_back(*integration);

    // The pages and the API behind web-gateway.
    const site::pages pages;
    const site_context site_context{.bot_ctx = context, .pages = pages};
    const channel_context channel_context{.bot_ctx = context,
        .pages = pages,
        .telegram = clients.telegram,
        .telegram_links = config.telegram_links};
    site::inner_server inner_server{daemon, config.inner, pages, site_routes(site_context, channel_context)};
    return daemon.run(components, {inner_server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
