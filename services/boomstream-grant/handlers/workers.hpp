// The workers: they look at named students, call Boomstream, write down what it answered, and read back what
// nobody knows.
//
// One loop per lane takes named students and due calls; calls run beside it; answers that arrive at the same
// moment are written in one transaction. All of it on the daemon's executor; only transactions run on the
// database's threads.
#pragma once

#include "clients/video_provider.hpp"
#include "coursegate/async/batcher.hpp"
#include "coursegate/async/component.hpp"
#include "coursegate/async/gate.hpp"
#include "coursegate/async/loop.hpp"
#include "coursegate/async/workers.hpp"
#include "coursegate/base/keyring.hpp"
#include "coursegate/budget/call_budget.hpp"
#include "coursegate/db/pool.hpp"
#include "handlers/reconciler.hpp"
#include "storage/audits.hpp"
#include "storage/provider_health.hpp"
#include "storage/unknown_calls.hpp"
#include "storage/videos.hpp"

#include <chrono>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>

namespace coursegate::boomstream_grant {

struct budget_settings
{
    double rate = 5;     // calls per second, all instances together; 0: no limit
    int concurrency = 4; // calls in flight, this process
};

struct worker_settings
{
    budget_settings budget;
    std::chrono::milliseconds call_deadline{10'000}; // of one call to Boomstream
    std::chrono::milliseconds lands_within{10'000}; // so long after its deadline a call may still take effect
    std::chrono::milliseconds poll{1'000};          // the truth behind the wake-ups
    int students_at_once = 64;                      // fresh lane; backfill takes a quarter
    int daily_audit_budget = 100;                   // repairs of a daily audit
    int moves_at_once = 50;                         // old codes that are replaced at the same time
};

// Must be registered before the pool starts. Outlives nothing it is given.
class workers final : public async::component
{
public:
    workers(async::executor ex, db::pool& db, const base::keyring& keys, video_provider& provider,
        worker_settings s);
    ~workers() override;

    std::string_view name() const override { return "workers"; }
    async::task<void> start() override;

    // No new calls; waits for those on their way and for their answers to be written (at most call_deadline
    // and a bit).
    async::task<void> stop() override;

    // Not ok: a loop has not come round for a minute.
    async::health check() const override;

    // Timers of the daemon; each is one short look.
    async::task<void> name_unfinished(); // every 15 s
    async::task<void> name_due();        // every 2 s: what ends by itself is closed at Boomstream within 10 s
    async::task<void> name_stale();      // every minute: everybody within an hour
    async::task<void> report();          // every 15 s: health rows and gauges
    async::task<void> request_daily_audits();
    async::task<void> move_old_codes();   // every 15 s, see storage/moved_codes.hpp
    async::task<void> ask_about_videos(); // every 5 s: lengths and posters, see storage/videos.hpp

private:
    using steady = std::chrono::steady_clock;

    struct side // one lane
    {
        lane way;
        async::loop& loop;
        bool calls_may_wait = true;           // some call of this lane may be due
        std::chrono::microseconds retry_in{}; // a call is due and may go out then
        steady::time_point next_poll{};       // then calls are looked for, woken or not
        bool catches_up = false; // an operator's pause is over: what waited goes before new passes
    };

    // workers.cpp
    async::task<std::chrono::microseconds> look_at(side& s);
    async::task<bool> turn(side& s);
    async::task<bool> anything_waits(lane way);
    void wake_lanes();

    // make_calls.cpp
    void start_calls(lane way, std::vector<call> calls);
    async::task<void> make(call c);
    async::task<void> settle(std::vector<call_result> results);
    void after(const settling& s);
    std::chrono::milliseconds asked_for() const { return settings_.call_deadline + settings_.lands_within; }

    // read_back.cpp
    async::task<std::chrono::microseconds> look_at_unclear();
    async::task<void> read_back_all();
    async::task<void> probe_all();
    async::task<void> read_back_one(unclear_list u);
    async::task<std::optional<coursegate::budget::permit>> permit_for(lane way);
    async::task<void> probe_one(probe p);

    // look_at_buyers.cpp
    async::task<void> look_at_buyers();
    async::task<void> look_at_list(std::int64_t course_id, std::string subscription);
    async::task<void> ask_number(std::string subscription, base::secret api_key);

    // ask_about_videos.cpp
    async::task<void> ask_about(videos_due due);
    async::task<std::optional<std::string>> load_poster(const std::string& media, std::string url);

    // run_audits.cpp
    async::task<std::chrono::microseconds> next_audit();
    async::task<void> audit(audit_start a);
    async::task<answer<std::vector<listed_buyer>>> list_for_audit(
        audit_request a, base::secret key, std::string subscription);
    std::chrono::seconds audit_claim() const;

    db::pool& db_;
    const base::keyring& keys_;
    video_provider& provider_;
    worker_settings settings_;
    settings_cache known_courses_;
    async::loops loops_;
    side fresh_, backfill_;
    async::loop& unclear_;
    coursegate::budget::call_budget budget_;
    async::batcher<call_result> answers_;
    async::gate calls_;
    std::set<std::pair<std::string, lane>>
        reading_;                       // subscriptions whose list is being read, or waits for its turn
    std::multiset<base::uuid> awaited_; // buyers whose call is under way here
    std::map<std::int64_t, steady::time_point> noted_; // courses noted as good
    bool stopping_ = false;
    async::workers pictures_;          // that decode posters
    bool asks_about_videos_ = false;   // one batch at a time
    bool writes_paused_ = false;       // by an operator, as seen last
    steady::time_point next_search_{}; // for codes that several projects know
};

} // namespace coursegate::boomstream_grant
