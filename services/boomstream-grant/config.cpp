#include "config.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

config read_config(runtime::environment& env)
{
    config out;
    out.boomstream.url =
        env.url("BOOMSTREAM_URL", "for tests: base URL of the Boomstream API", "https://boomstream.com");
    out.workers.budget.rate = env.number("BOOMSTREAM_REQUESTS_PER_SECOND",
        "maximum Boomstream requests per second across all instances; 0: no limit", 0, 100'000, 5);
    out.workers.budget.concurrency = static_cast<int>(env.integer("BOOMSTREAM_CONCURRENCY",
        "for tests: maximum concurrent Boomstream requests per instance", 1, 256, 4));
    const auto deadline = std::chrono::seconds(
        env.integer("BOOMSTREAM_DEADLINE_SECONDS", "for tests: timeout of a Boomstream request", 1, 120, 10));

    out.workers.placeholder_domain = placeholder_email_domain(env.url(
        "APP_URL", "public URL of the site, whose host name is used in made-up addresses of buyers", ""));

    out.boomstream.deadline = deadline;
    out.workers.call_deadline = deadline;
    // One connection per call in flight and two for lists; the shared rate is kept in the database, not here.
    out.web.connections_per_host = static_cast<std::size_t>(out.workers.budget.concurrency) + 2;
    // The calls that one course has in flight must not be enough to open the circuit for all.
    out.web.circuit_after = std::max(out.web.circuit_after, out.workers.budget.concurrency + 1);
    env.reject_known_secrets({out.boomstream.url});
    return out;
}

} // namespace coursegate::boomstream_grant
