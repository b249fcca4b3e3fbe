// The dependencies of the routes: built once in main, passed to every handler.
#pragma once

#include "domain/course.hpp"
#include "domain/middleware/daemon_token.hpp"
#include "domain/site_namespace.hpp"
#include "handlers/middleware/site_urls.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/log/rate_limited_log.hpp"
#include "coursegate/slices/routes.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::site {
class pages;
}

namespace coursegate::web_gateway {

struct student_services;
class feed_reader;
class dead_letters;
class rate_limiter;
class user_limits;
struct course_checks;
struct password_service;
struct identity_providers;
struct menu_state;
class upstream_client;

// Everything outlives the HTTP server.
struct gateway
{
    db::pool& db;
    const base::keyring& keys;
    feed_reader& feed;
    const site::pages& pages;
    student_services& students;
    identity_providers& providers;           // Google, Telegram, Stepik: those that are set up
    password_service& passwords;             // hashing and emails, where a mail server is set up
    web_gateway::dead_letters& dead_letters; // in the broker
    course_checks& checks;                   // asks Stepik and Boomstream about a course's keys
    rate_limiter& api_limits;                // the rate limit of API keys
    web_gateway::user_limits& user_limits;   // limits concurrent requests per person
    site_urls urls;
    base::secret admin_token;            // ADMIN_API_TOKEN
    std::vector<daemon_token> daemons{}; // DAEMON_TOKENS
    std::optional<course_settings>
        environment_course{};                           // configured by STEPIK_COURSE_ID and related settings
    std::vector<slices::navigation_entry> navigation{}; // of daemons that have pages behind this one
    std::string pages_in_app{};   // the daemons' pages in the Mini App: "/guests /guests/{id}"
    std::string canary_student{}; // CANARY_STUDENT: the email of the one account that monitor acts for
    // See sign_in_log.hpp.
    std::shared_ptr<log::rate_limited_log> failed_sign_ins = std::make_shared<log::rate_limited_log>(30);
    std::shared_ptr<const menu_state> menu{};                       // see admin_menu.hpp
    std::function<bool()> is_broker_healthy = [] { return false; }; // set by main()
    upstream_client* upstreams = nullptr;                           // set by with_upstream_routes()
};

} // namespace coursegate::web_gateway
