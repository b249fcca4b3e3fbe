// Calls to Boomstream that one job makes one after the other, under one claim and in one subscription.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/db/pool.hpp"

#include <functional>

namespace coursegate::boomstream_grant {

// The references must outlive the job.
struct job_context
{
    db::pool& db;
    video_provider& provider;
    std::function<async::task<std::optional<budget::permit>>()> wait_for_permit; // nullopt: no call may start
    std::chrono::milliseconds claim; // how long after its start a call may take effect
};

// Thrown by a call that did not succeed.
struct failed_call
{
    call_error why;
};

// Runs `steps`, and returns the failure that ended them, if any.
template <class T>
async::task<std::optional<call_error>> catch_call_failure(async::task<T> steps)
{
    try {
        co_await std::move(steps);
    }
    catch (const failed_call& failed) {
        co_return failed.why;
    }
    co_return std::nullopt;
}

// Each call waits for the budget and renews the claim first. All throw failed_call and base::dependency_down.
class call_sequence
{
public:
    // `renew` returns false if no call may be made any more.
    call_sequence(const job_context& job, base::secret api_key, std::string subscription,
        std::function<bool(db::transaction&)> renew);

    // These two fill in the key and the subscription.
    async::task<boomstream::granted> add_buyer(access buyer);
    async::task<void> update_buyer(access buyer);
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

    const job_context& job_;
    base::secret api_key_;
    std::string subscription_;
    std::function<bool(db::transaction&)> renew_;
};

} // namespace coursegate::boomstream_grant
