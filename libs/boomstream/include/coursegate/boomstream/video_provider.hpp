// What Coursegate needs from a video provider. Boomstream is the only provider today.
#pragma once

#include "coursegate/async/task.hpp"
#include "coursegate/base/circuit_state.hpp"
#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/boomstream/listed_buyer.hpp"

#include <boost/assert/source_location.hpp>
#include <boost/system/result.hpp>

#include <chrono>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::boomstream {

// How a failed call ended. Every outcome except `unknown` means that the call had no effect.
enum class outcome
{
    not_sent = 1,  // no connection, or our deadline ran out while waiting for one
    circuit_open,  // not sent: the host failed too often lately
    busy,          // "too many requests": retry after `wait`
    rejected,      // the provider refused and gave a reason
    misconfigured, // the key is wrong: no call of this course can succeed
    unknown,       // sent, but no trustworthy response: it may still take effect
    other_code,    // the provider keeps another code for this email, so our code opens nothing
};
BOOST_DESCRIBE_ENUM(outcome, not_sent, circuit_open, busy, rejected, misconfigured, unknown, other_code)
std::string_view to_string(outcome value);

struct call_error
{
    outcome code = outcome::unknown;
    std::string message; // for people; key and hash are cut out of it
    std::optional<std::chrono::milliseconds> wait;
    bool needs_person = false; // rejected, because the provider does not know what the call names
};
[[noreturn]] void throw_exception_from_error(const call_error& failure, const boost::source_location&);

template <class T>
using call_result = boost::system::result<T, call_error>;

// The parameters of a call about one buyer's access.
struct access
{
    base::secret api_key; // the author's project
    std::string subscription;
    std::string media; // the video that the code opens; in a group, any of its videos
    std::string email;
    base::secret hash; // the student's code: the bearer secret that opens the video
    base::time_point ends_at{};
    std::optional<int> activations{}; // for extend(): new devices allowed; nullopt: unchanged
    bool has_alias = false;           // `email` is made up already, see alias_email()
};

struct granted
{
    std::optional<base::time_point> ends_at; // from the provider; nullopt: not stated, or never
    std::optional<int> activations_left{};   // new devices that may still watch; nullopt: not stated
};

// What pages show of a video.
struct video_info
{
    std::string media;
    std::optional<int> seconds{}; // nullopt: unknown, the video is still being processed
    std::string poster_url{};     // may hold the video's code; empty: there is none
    std::string title{};
    std::optional<bool> is_processed{}; // nullopt: not stated
    bool has_file = false;              // an upload that never got its file may be listed, too
};

struct folder_page
{
    std::vector<video_info> files{};
    std::vector<std::string> folders{}; // the codes of those directly inside
};

struct listed_subscription
{
    std::string code;
    std::string name;
    std::optional<int> activations{}; // of a new buyer; nullopt: not stated
    bool bans_devices = false;        // only one device plays at a time
    std::string type{};               // "single" or "group"; empty: not stated
};

class video_provider
{
public:
    virtual ~video_provider() = default;

    // Makes the student a buyer. Idempotent for the same hash. If we crash between sending the request and reading the
    // response, the buyer stays `requested`; after request_deadline, the call is repeated.
    virtual async::task<call_result<granted>> grant(access request) = 0;

    // Moves the end of an existing buyer's access, and allows new devices if `activations` is set.
    // Idempotent.
    virtual async::task<call_result<granted>> extend(access request) = 0;

    // Deletes the buyer; succeeds if the buyer does not exist. Crash behaviour as in grant().
    virtual async::task<call_result<void>> revoke(
        base::secret api_key, std::string subscription, base::secret hash) = 0;

    // All buyers of a subscription. Changes nothing, so every failure is harmless.
    virtual async::task<call_result<std::vector<listed_buyer>>> list_buyers(
        base::secret api_key, std::string subscription) = 0;

    // On how many devices a new buyer of the subscription may watch; 0: they are not counted. Changes nothing. `buyer`
    // is any buyer of the subscription: the provider may refuse to respond without one.
    virtual async::task<call_result<int>> fetch_activations(access buyer) = 0;

    // All subscriptions of the project. Changes nothing.
    virtual async::task<call_result<std::vector<listed_subscription>>> list_subscriptions(
        base::secret api_key) = 0;

    virtual async::task<call_result<void>> add_video(
        base::secret api_key, std::string subscription, std::string media) = 0;

    // The videos of a subscription. Changes nothing.
    virtual async::task<call_result<std::vector<video_info>>> list_videos(
        base::secret api_key, std::string subscription) = 0;

    // Details of those videos in `media` that the project has. Changes nothing.
    virtual async::task<call_result<std::vector<video_info>>> video_details(
        base::secret api_key, std::vector<std::string> media) = 0;

    // Whether the project has the video. False only if the provider says so explicitly. Changes nothing.
    virtual async::task<call_result<bool>> has_video(base::secret api_key, std::string media) = 0;

    // Downloads the file at a poster_url without checking its content. Changes nothing.
    virtual async::task<call_result<std::string>> download_poster(std::string url) = 0;

    virtual base::circuit_state circuit_state() const = 0;
};

} // namespace coursegate::boomstream
