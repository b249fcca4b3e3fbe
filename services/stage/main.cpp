// stage: ticketed live streams and webinars with chat, recordings and analytics. Wiring only.
#include "handlers/analytics/routes.hpp"
#include "handlers/browser_stream/routes.hpp"
#include "handlers/chat/routes.hpp"
#include "handlers/context.hpp"
#include "handlers/ingest/guard_process.hpp"
#include "handlers/nginx_callback_server.hpp"
#include "handlers/playback_auth/routes.hpp"
#include "handlers/player/routes.hpp"
#include "handlers/recording/routes.hpp"
#include "handlers/sales/routes.hpp"
#include "handlers/studio/routes.hpp"
#include "handlers/wiring.hpp"
#include "storage/account_merge_and_erase.hpp"

#include "coursegate/runtime/account_hooks.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/inner_server.hpp"

#include <string_view>

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::stage;

    if (argc == 2 && std::string_view(argv[1]) == "rtmp-guard")
        run_rtmp_guard();

    stage_settings settings;
    runtime::slice_daemon daemon{argc, argv, "stage",
        "Ticketed live streams and webinars with chat, recordings and analytics.",
        [&](runtime::environment& env) { settings = read_stage_settings(env); }};
    runtime::register_account_hooks(daemon, {.merge = merge_account_data, .erase = delete_account_data});

    const site::pages pages;
    const context ctx{.db = daemon.database(), .keys = daemon.keys(), .pages = pages, .settings = settings};
    stage::wiring wiring{.daemon = daemon, .ctx = ctx};
    wire_studio(wiring);
    wire_playback_auth(wiring);
    wire_player(wiring);
    wire_sales(wiring);
    wire_analytics(wiring);
    wire_chat(wiring);
    wire_browser_stream(wiring);
    wire_recording(wiring);

    site::inner_server server{daemon, settings.inner, pages, std::move(wiring.routes)};
    const auto media_server = make_media_server(daemon, settings, std::move(wiring.media_routes));
    runtime::daemon::components workers;
    for (const auto& worker : wiring.workers)
        workers.emplace_back(*worker);
    return daemon.run(workers, {server, *media_server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
