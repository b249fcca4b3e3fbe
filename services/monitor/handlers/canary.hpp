// The canary student is a reserved account. Each round requests its progress from Stepik and checks that
// Boomstream and the site answer. Some rounds also open a lesson's video for it and close the video again. A
// failed round names the broken component.
#pragma once

#include "coursegate/base/secret.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/http/client.hpp"
#include "storage/rounds.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::monitor {

struct canary_settings
{
    std::string student; // e-mail; empty: no canary
    std::chrono::seconds every{120};
    std::chrono::seconds between_videos{3600}; // per course
    std::string gateway_url;
    base::secret token; // this daemon's token at the gateway
};

// Lives on one executor.
class canary
{
public:
    canary(db::pool& db, http::client& web, canary_settings s);

    // Runs one round and retries it once if it fails. A fault that begins between two rounds is detected
    // within twice the interval plus a minute.
    async::task<void> walk();

private:
    struct outcome
    {
        std::string piece; // the broken component; empty: none
        std::string detail;
    };
    using look = progress (*)(db::transaction&, const round&);

    // Returns nullopt if there was nothing to try.
    async::task<std::optional<outcome>> try_once(std::chrono::seconds between_videos);
    async::task<std::optional<outcome>> outcome_of_others();
    async::task<outcome> go_all_the_way(const round& r);
    // Polls `at` until the step is done or times out. `daemon` performs the step and calls `provider` for it.
    async::task<outcome> wait_for(const round& r, look at, const char* daemon, const char* provider);
    async::task<outcome> look_at_site(const round& r);
    std::chrono::milliseconds patience() const;
    void report(const outcome& o);

    db::pool& db_;
    http::client& web_;
    const canary_settings settings_;
    std::optional<round> cut_off_; // a round whose end could not be stored
    std::string known_piece_;
};

} // namespace coursegate::monitor
