// The canary student is a reserved account. Each run requests its progress from Stepik and checks that Boomstream and
// the site answer. Some runs also open a lesson's video for it and close the video again. A failed run names the
// broken component.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/client.hpp"
#include "storage/canary_runs.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::monitor {

struct canary_settings
{
    std::string student; // email; empty: no canary
    std::chrono::seconds interval{120};
    std::chrono::seconds unlock_interval{3600}; // per course
    std::string gateway_url;
    base::secret token; // this daemon's token at the gateway
};

// Lives on one executor.
class canary
{
public:
    canary(db::pool& db, http::client& web, canary_settings settings);

    // Does one run, and retries once if it fails. A problem that begins between two runs is detected within twice
    // the interval plus a minute.
    async::task<void> run_check();

private:
    struct outcome
    {
        std::string component; // the broken component; empty: none
        std::string detail;
    };
    using step_probe = step_status (*)(db::transaction&, const canary_run&);

    // Returns nullopt if there was nothing to try.
    async::task<std::optional<outcome>> try_once(std::chrono::seconds unlock_interval);
    async::task<std::optional<outcome>> last_recorded_outcome();
    async::task<outcome> run_all_steps(const canary_run& run);
    // Polls `probe` until the step is done or times out. `daemon` performs the step and calls `provider` for it.
    async::task<outcome> wait_for_step(
        const canary_run& run, step_probe probe, const char* daemon, const char* provider);
    async::task<outcome> check_site(const canary_run& run);
    std::chrono::milliseconds step_timeout() const;
    void report_outcome(const outcome& result);

    db::pool& db_;
    http::client& web_;
    const canary_settings settings_;
    std::optional<canary_run> unsaved_run_; // a run whose end could not be stored
    std::string last_failed_component_;
};

} // namespace coursegate::monitor
