// Runs the daemon's loops: the workers, and beside them one loop for each kind of slower job.
#pragma once

#include "coursegate/async/component.hpp"
#include "handlers/videos/sync_video_metadata.hpp"
#include "handlers/workers/workers.hpp"

namespace coursegate::boomstream_grant {

// Must be constructed before the pool starts. The constructor's arguments must outlive the object.
class job_runner final : public async::component
{
public:
    job_runner(worker_context& context, video_metadata_sync& video_metadata);

    std::string_view name() const override { return "workers"; }
    async::task<void> start() override;

    // Starts no new calls. Waits until the calls in flight have ended and their responses are stored (a little more
    // than call_deadline at most).
    async::task<void> stop() override;

    // Unhealthy if a loop has not finished an iteration for a minute.
    async::health check() const override;

private:
    async::loop& add_slow_loop(std::string name, async::loop::step step);
    // Repeats calls of unknown outcome, probes API keys, and runs refresh_buyers(), whichever is due.
    async::task<std::chrono::microseconds> poll_unresolved();

    worker_context& context_;
    video_metadata_sync& video_metadata_;
    async::loops loops_;
    workers workers_;
    async::loop& unresolved_;
};

} // namespace coursegate::boomstream_grant
