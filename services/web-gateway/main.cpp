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

    config cfg;
    runtime::slice_daemon daemon{argc, argv, "web-gateway",
        "the JSON API of Coursegate, users, courses and the event log",
        [&cfg](runtime::environment& env) { cfg = read_config(env); }};
    courses::set_stepik_site(cfg.stepik_url);
    const auto& common = daemon.configuration();
    const auto& keys = daemon.keys();
    auto& db = daemon.database();
    const auto behind = configured_upstreams(slices::enabled_slices(), cfg.daemon_urls, cfg.daemons);
    const pages site{served_files()};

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

    environment_course from_environment{db, keys, cfg.environment_course};
    http::client web{daemon.executor()};
    identity_providers providers{web, cfg.providers};
    password_service passwords{cfg.mail};
    async::thread_pool broker_threads{{"broker-looks", 1, 8}};
    dead_letters messages{common.broker, broker_threads};
    course_checks checks{web, cfg.stepik_url, cfg.boomstream_url};
    rate_limiter api_limits{cfg.api_requests_per_minute};
    user_limits people;
    people.writes.set_limit(db, cfg.daily_audit_bytes);
    student_services visitors{daemon.executor(), db, keys};
    page_updater news{daemon.executor(), db, feed, visitors.live, common.instance};
    listener.on_notification(std::string(session_channel), [&news] { news.recheck_sessions(); });
    gateway g{db, keys, feed, site, visitors, providers, passwords, messages, checks, api_limits, people,
        make_site_urls(cfg.providers, cfg.play_url), cfg.admin_token, cfg.daemons, cfg.environment_course};
    g.urls.media = cfg.media_url;
    g.canary_student = cfg.canary_student;
    g.navigation = upstream_navigation(behind);
    g.pages_in_app = mini_app_page_patterns(behind);
    upstream_client inner{daemon.executor(), behind};
    probe_runner probes{daemon.executor(), g, cfg.stepik_url, cfg.boomstream_url, cfg.probe_play_url};
    mail::queue post{daemon.executor(), db, cfg.mail, account_email_hooks(g)};
    const auto listening = make_server_settings(g, cfg, common.admin_host);
    http::server server{daemon.executor(), listening, with_upstream_routes(g, inner, routes(g))};

    schedule_jobs(daemon, g);
    return daemon.run({from_environment, listener, feed, news},
        {broker_threads, passwords.hashing, post, probes.component(), server});
}
catch (const std::exception& e) {
    return coursegate::runtime::report_fatal(e);
}
