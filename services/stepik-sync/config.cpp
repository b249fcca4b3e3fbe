#include "config.hpp"

#include "domain/polling_policy.hpp"

namespace coursegate::stepik_sync {

config read_config(runtime::environment& env)
{
    config out;
    out.stepik_url = env.url("STEPIK_URL", "for tests: Stepik base URL", "https://stepik.org");
    out.requests_per_second = env.number("STEPIK_REQUESTS_PER_SECOND",
        "maximum Stepik requests per second across all instances", 0.01, 100'000, 2);
    out.concurrency = static_cast<int>(env.integer(
        "STEPIK_CONCURRENCY", "maximum concurrent Stepik requests across all instances", 1, 64, 2));
    const auto sweep_interval_seconds = env.integer("STEPIK_SWEEP_SECONDS",
        "for tests: default interval between full progress syncs of a course; 0: 90 s for active courses, 300 s for "
        "others",
        0, 86'400, 0);
    if (sweep_interval_seconds > 0)
        out.sweep_interval_seconds = static_cast<int>(sweep_interval_seconds);
    out.sweep_every = std::chrono::seconds(out.sweep_interval_seconds.value_or(idle_sweep_seconds));
    out.sign_in_client_id = env.text("STEPIK_LOGIN_CLIENT_ID",
        "Stepik sign-in: client ID (authorization-code grant); empty: disabled", "");
    out.sign_in_client_secret =
        env.secret("STEPIK_LOGIN_CLIENT_SECRET", "Stepik sign-in: client secret", /*required=*/false);
    if (out.sign_in_client_id.empty() != out.sign_in_client_secret.empty())
        env.add_error("STEPIK_LOGIN_CLIENT_ID and STEPIK_LOGIN_CLIENT_SECRET must be set together");
    env.reject_known_secrets({out.stepik_url});
    return out;
}

} // namespace coursegate::stepik_sync
