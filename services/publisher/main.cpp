// publisher: scheduled posts in Telegram channels, with prices and dates from the database. Wiring only.
#include "handlers/analytics/routes.hpp"
#include "handlers/context.hpp"
#include "handlers/drafts/routes.hpp"
#include "handlers/editor/routes.hpp"
#include "handlers/posters/routes.hpp"
#include "handlers/sending/routes.hpp"
#include "storage/account_merge_and_erase.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::publisher;

    publisher_settings settings;
    runtime::slice_daemon daemon{argc, argv, "publisher",
        "Publishes scheduled posts to Telegram channels, with prices and dates from the database.",
        [&](runtime::environment& env) {
            settings.inner = site::read_inner_settings(env);
            settings.site_url = env.url("APP_URL", "public URL of the site");
            settings.models = read_model_settings(env);
        }};
    runtime::register_account_hooks(daemon, {.merge = merge_accounts, .erase = erase_account});

    const site::pages pages;
    const context ctx{.db = daemon.database(), .pages = pages, .settings = settings, .keys = daemon.keys()};
    publisher::wiring wiring{.daemon = daemon, .ctx = ctx};
    register_sending(wiring);
    register_editor(wiring);
    register_analytics(wiring);
    register_drafts(wiring);
    register_posters(wiring);

    site::inner_server server{daemon, settings.inner, pages, std::move(wiring.routes)};
    return daemon.run({}, {server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
