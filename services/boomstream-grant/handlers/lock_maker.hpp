// Brings one claimed lock to its goal at Boomstream. Every step reads before it writes, so an attempt may be cut
// off anywhere (storage/locks.hpp):
//
//   the subscription   Its name begins with a mark of course, video and purpose. ppv/create is called only if
//                      ppv/list has no such name, so a lost answer makes no second subscription.
//   its video          added unless ppv/listmedia has it, and read back.
//   the trial          The course's first lock gets a buyer, which is read back and deleted. The buyer's code
//                      follows from the lock, so a repeated trial finds and deletes the same buyer.
//   visitors           The day's code is stored before it is sent, and sent only if ppv/listbuyers lacks it.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "storage/locks.hpp"

#include <functional>

namespace coursegate::boomstream_grant {

class lock_maker
{
public:
    // Waits for the budget; nullopt: no call may start.
    using permits = std::function<async::task<std::optional<budget::permit>>()>;

    // The references must outlive the object. `claim`: how long a call may take effect after its start.
    lock_maker(db::pool& db, const base::keyring& keys, video_provider& provider, permits wait,
        std::chrono::milliseconds claim, lock_work w);

    // Stores the outcome. Returns the refusal that ended the attempt, if there was one. Throws
    // base::dependency_down.
    async::task<std::optional<refusal>> run();

private:
    async::task<void> reach_goal();
    async::task<void> find_or_create();
    async::task<void> put_video_in();
    async::task<void> try_buyer();
    async::task<void> renew_visitors();

    async::task<std::vector<listed_subscription>> list_subscriptions();
    async::task<bool> holds_video(std::string subscription);
    async::task<void> add_video(std::string subscription);
    async::task<std::optional<listed_buyer>> find_buyer(std::string hash);
    async::task<void> delete_buyer(std::string hash);
    // Waits for the budget and renews the claim. The permit lasts until the next turn.
    async::task<void> turn();
    access buyer(std::string email, std::string hash, base::time_point ends_at) const;

    db::pool& db_;
    const base::keyring& keys_;
    video_provider& provider_;
    permits wait_;
    std::chrono::milliseconds claim_;
    lock_work work_;
    std::optional<budget::permit> permit_;
    bool left_former_ = false;
};

} // namespace coursegate::boomstream_grant
