// A show that is streamed here, and the state of its stream.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::stage {

// Column: stage.streams.state. API: Stream.state.
enum class stream_state
{
    waiting,   // no video yet
    rehearsal, // the private preview
    live,
    interrupted, // the encoder is gone
    ended,
};
BOOST_DESCRIBE_ENUM(stream_state, waiting, rehearsal, live, interrupted, ended)

// A row of the function `live_shows`.
struct stream
{
    // How long after its end a stream may still begin, or be opened again.
    static constexpr std::chrono::hours grace_period{6};

    base::uuid show_id{}; // also the stream's name at the origin
    int number = 0;       // of the show; orders that come from its page have `from=live-<number>`
    std::int64_t course_id = 0;
    std::string title;
    base::time_point starts_at{}; // as announced
    base::time_point ends_at{};
    std::string time_zone; // IANA name of the show's zone
    std::optional<std::string> poster_path{};
    bool is_cancelled = false;

    stream_state state = stream_state::waiting;
    std::optional<base::time_point> started_at{}; // when the stream first became live
    std::optional<base::time_point> ended_at{};   // set while the state is `ended`
    std::string venue{};                          // the venue address; empty for an online show

    bool has_begun() const { return started_at.has_value(); }
    bool is_over() const { return state == stream_state::ended; }
    bool is_late(base::time_point now) const { return !has_begun() && !is_over() && starts_at <= now; }

    std::string viewer_page_path() const { return "/live/" + base::to_string(show_id); }
    std::string show_page_path() const { return "/events/" + base::to_string(show_id); } // sells the tickets
    std::string audit_target() const
    {
        return "course/" + std::to_string(course_id) + "/stream/" + base::to_string(show_id);
    }
    std::string studio_path() const { return "/admin" + show_page_path() + "/live"; }
};

} // namespace coursegate::stage
