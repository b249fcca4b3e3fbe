// A gateway's dependencies for tests. Only sign-in with email and code is configured, and external services are
// unreachable.
#pragma once

#include "domain/middleware/rate_limiter.hpp"
#include "handlers/catalog/credential_checks.hpp"
#include "handlers/middleware/student_services.hpp"
#include "handlers/middleware/user_concurrency_limits.hpp"
#include "handlers/operations/dead_letters.hpp"
#include "handlers/proxy/upstream_client.hpp"
#include "handlers/sign_in/oauth_sign_in.hpp"
#include "handlers/sign_in/password_hashing.hpp"

#include "coursegate/http/client.hpp"
#include "coursegate/site/pages.hpp"

#include <chrono>
#include <optional>
#include <utility>
#include <vector>

namespace coursegate::web_gateway::tests {

// The test's own stubs, which outlive the gateway.
struct gateway_stubs
{
    identity_providers* providers = nullptr;
    provider_settings settings{}; // those of `providers`
    course_checks* checks = nullptr;
    std::vector<upstream_daemon> daemons{};  // behind the gateway …
    std::chrono::seconds daemon_timeout{10}; // … which waits so long for one of them
};

// Read once for all gateways of a program: they never change.
inline const pages& shared_pages()
{
    static const pages all;
    return all;
}

struct gateway_dependencies
{
    gateway_dependencies(async::executor ex, db::pool& db, const base::keyring& keys, feed_reader& feed,
        base::secret token, std::optional<course_settings> environment = {}, const gateway_stubs& stubs = {})
        : visitors(ex, db, keys), web(ex),
          shared{db, keys, feed, site, visitors, stubs.providers ? *stubs.providers : providers, passwords,
              parked, stubs.checks ? *stubs.checks : checks, api_limits, people,
              make_site_urls(stubs.settings, "https://play.boomstream.com"), std::move(token), {},
              std::move(environment)}
    {}

    static amqp::settings unreachable_broker()
    {
        amqp::settings out;
        out.addresses.push_back({});
        out.addresses.back().port = 1;
        return out;
    }

    const pages& site = shared_pages();
    student_services visitors;
    http::client web;
    identity_providers providers{web, provider_settings{}};
    password_service passwords{std::nullopt};
    async::thread_pool broker_threads{{"dead-letters", 1, 8}};
    dead_letters parked{unreachable_broker(), broker_threads};
    course_checks checks{web, "http://127.0.0.1:1", "http://127.0.0.1:1"};
    rate_limiter api_limits{0};
    user_limits people;
    gateway shared;
};

} // namespace coursegate::web_gateway::tests
