// Calls to Boomstream that one job makes one after the other, under one claim and in one subscription.
#pragma once

#include "handlers/workers/worker_context.hpp"

#include <functional>

namespace coursegate::boomstream_grant {

// How long a job's loop sleeps while nothing is due soon. Events wake it earlier.
inline constexpr std::chrono::milliseconds idle_job_wait{15'000};

// Thrown by a call that did not succeed.
struct failed_call
{
    call_error error;
};

// Runs `steps`, and returns the failure that ended them, if any.
template <class T>
async::task<std::optional<call_error>> catch_call_failure(async::task<T> steps)
{
    try {
        co_await std::move(steps);
    }
    catch (const failed_call& failed) {
        co_return failed.error;
    }
    co_return std::nullopt;
}

// Each call waits for the budget and renews the claim first. All throw failed_call and base::dependency_down.
class call_sequence
{
public:
    // `renew` extends the job's claim. It returns false if the claim is lost or writes are paused, and the call then
    // fails.
    call_sequence(worker_context& context, std::int64_t course_id, call_priority priority,
        base::secret api_key, std::string subscription, std::function<bool(db::transaction&)> renew);

    // These two fill in the key and the subscription.
    async::task<boomstream::granted> add_buyer(access request);
    async::task<void> update_buyer(access request);
    async::task<void> delete_buyer(base::secret hash);
    async::task<std::vector<listed_buyer>> list_buyers();
    // Nullopt: the project has no such subscription.
    async::task<std::optional<listed_subscription>> fetch_subscription();
    async::task<bool> has_video(std::string video);
    async::task<void> add_video(std::string video);

private:
    // `request` has not started yet.
    template <class T>
    async::task<T> send(async::task<call_result<T>> request);

    worker_context& context_;
    std::int64_t course_id_;
    call_priority priority_;
    base::secret api_key_;
    std::string subscription_;
    std::function<bool(db::transaction&)> renew_;
};

// Call it with the failure that ended a job, if any. Returns how long to wait before the next job.
async::task<std::chrono::microseconds> finish_job(
    worker_context& context, std::int64_t course_id, std::optional<call_error> failure);

} // namespace coursegate::boomstream_grant
