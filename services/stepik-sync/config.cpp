#include "config.hpp"

#include "domain/polling_policy.hpp"

namespace coursegate::stepik_sync {

config read_config(runtime::environment& env)
{
    config out;
    out.stepik_url = env.url("STEPIK_URL", "address of Stepik", "https://stepik.org");
    out.requests_per_second = env.number("STEPIK_REQUESTS_PER_SECOND",
        "calls to Stepik that all instances together start per second", 0.01, 100'000, 2);
    out.concurrency = static_cast<int>(env.integer(
        "STEPIK_CONCURRENCY", "calls to Stepik that all instances together have in flight", 1, 64, 2));
    const auto sweep_seconds = env.integer("STEPIK_SWEEP_SECONDS",
        "how often all students' progress is read, where the course does not say; 0 means every 90 s in an active course, otherwise every 300 s",
        0, 86'400, 0);
    if (sweep_seconds > 0)
        out.sweep_seconds = static_cast<int>(sweep_seconds);
    out.sweep_every = std::chrono::seconds(out.sweep_seconds.value_or(idle_sweep_seconds));
    out.sign_in_client_id = env.text(
        "STEPIK_LOGIN_CLIENT_ID", "sign-in by Stepik: client id (grant authorization-code); empty: off", "");
    out.sign_in_client_secret =
        env.secret("STEPIK_LOGIN_CLIENT_SECRET", "sign-in by Stepik: client secret", false);
    if (out.sign_in_client_id.empty() != out.sign_in_client_secret.empty())
        env.fault("STEPIK_LOGIN_CLIENT_ID and STEPIK_LOGIN_CLIENT_SECRET belong together: one is missing");
    env.refuse_known_secrets({out.stepik_url});
    return out;
}

} // namespace coursegate::stepik_sync
