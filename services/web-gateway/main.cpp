// web-gateway: the site, the JSON API for authors and tools, the slices `accounts` and `catalog`, and the
// event log. Wiring only.
#include "config.hpp"
#include "domain/middleware/rate_limiter.hpp"
#include "handlers/catalog/connection_test_runner.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/catalog/environment_course.hpp"
#include "handlers/event_log/feed_reader.hpp"
#include "handlers/event_log/on_event.hpp"
#include "handlers/middleware/api_description.hpp"
#include "handlers/middleware/student_services.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "handlers/operations/on_audit_entry_created.hpp"
#include "handlers/people/on_stepik_account_found.hpp"
#include "handlers/profile/on_name_entered.hpp"
#include "handlers/proxy/reverse_proxy.hpp"
#include "handlers/proxy/upstream_client.hpp"
#include "handlers/sign_in/account_emails.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/student/page_updater.hpp"
#include "jobs.hpp"
#include "routes.hpp"
#include "server_settings.hpp"

#include "coursegate/courses/access_trail.hpp"
#include "coursegate/db/listener.hpp"
#include "coursegate/http/client.hpp"
#include "coursegate/runtime/slice_daemon.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/enabled_modules.hpp"

int main(int argc, char** argv)
try {
    using namespace coursegate;
    using namespace coursegate::web_gateway;

    config settings;
    runtime::slice_daemon daemon{argc, argv, "web-gateway",
        "the JSON API of Coursegate, users, courses and the event log",
        [&settings](runtime::environment& env) { settings = read_config(env); }};
    courses::set_stepik_site(settings.stepik_url);
    const auto& common = daemon.configuration();
    const auto& keys = daemon.keys();
    auto& db = daemon.database();

    // The event log, and the events that change accounts.
    db::listener listener{daemon.executor(), common.database};
    feed_reader feed{daemon.executor(), db};
    listener.on_notification(std::string(feed_channel), [&feed] { feed.wake(); });
    on_event append_to_log{daemon.executor(), db};
    auto& subscriptions = daemon.subscriptions();
    subscriptions.on_any("web-gateway.event-log", "web_gateway.on_event",
        [&](events::message_context& context) { return append_to_log.handle(context); });
    subscriptions.on<events::audit_entry_created>(
        "web-gateway.audit", "web_gateway.on_audit_entry_created", on_audit_entry_created{db});
    subscriptions.on<events::stepik_account_found>(
        "web-gateway.email-matches", "web_gateway.on_stepik_account_found", on_stepik_account_found{db});
    subscriptions.on<events::name_entered>(
        "web-gateway.email-matches", "web_gateway.on_name_entered", on_name_entered{db});

    // What the routes depend on.
    const pages pages{served_files()};
    const auto upstreams =
        configured_upstreams(slices::enabled_slices(), settings.daemon_urls, settings.daemons);
    http::client http_client{daemon.executor()};
    identity_providers identity_providers{http_client, settings.providers};
    password_service passwords{settings.mail};
    async::thread_pool broker_threads{{.name = "dead-letters", .threads = 1, .queue = 8}};
    dead_letters dead_letters{common.broker, broker_threads};
    course_checks course_checks{http_client, settings.stepik_url, settings.boomstream_url};
    rate_limiter api_limits{settings.api_requests_per_minute};
    user_limits user_limits;
    constexpr std::int64_t daily_audit_bytes = 50'000'000; // of each person: about 80,000 changes
    user_limits.writes.set_limit(db, daily_audit_bytes);
    student_services student_services{daemon.executor(), db, keys};
    gateway gateway{.db = db,
        .keys = keys,
        .feed = feed,
        .pages = pages,
        .students = student_services,
        .providers = identity_providers,
        .passwords = passwords,
        .dead_letters = dead_letters,
        .checks = course_checks,
        .api_limits = api_limits,
        .user_limits = user_limits,
        .urls = make_site_urls(settings.providers, settings.play_url, settings.media_url),
        .admin_token = settings.admin_token,
        .daemons = settings.daemons,
        .environment_course = settings.environment_course,
        .navigation = upstream_navigation(upstreams),
        .pages_in_app = mini_app_page_patterns(upstreams),
        .canary_student = settings.canary_student,
        .is_broker_healthy = [&daemon] { return daemon.is_broker_healthy(); }};

    // Background work.
    environment_course environment_course{db, keys, settings.environment_course};
    page_updater page_updater{daemon.executor(), db, feed, student_services.live, common.instance};
    listener.on_notification(
        std::string(session_channel), [&page_updater] { page_updater.recheck_sessions(); });
    probe_runner probe_runner{
        daemon.executor(), gateway, settings.stepik_url, settings.boomstream_url, settings.probe_play_url};
    mail::queue mail_queue{daemon.executor(), db, settings.mail, account_email_hooks(gateway)};
    schedule_jobs(daemon, gateway);

    // The site and the API, with the routes of the other daemons behind them.
    upstream_client upstream_client{daemon.executor(), upstreams};
    const auto server_settings = make_server_settings(gateway, settings, common.admin_host);
    http::server server{
        daemon.executor(), server_settings, with_upstream_routes(gateway, upstream_client, routes(gateway))};

    return daemon.run({environment_course, listener, feed, page_updater},
        {broker_threads, passwords.hashing, mail_queue, probe_runner.component(), server});
}
catch (const std::exception& error) {
    return coursegate::runtime::report_fatal(error);
}
