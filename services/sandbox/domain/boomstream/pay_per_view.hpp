// One Boomstream project: its media, its subscriptions (gated blocks) and their buyers. The unit of access is
// (subscription, buyer hash); the hash is a bearer secret that the player takes as ?id_recovery=.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "coursegate/base/result.hpp"
#include "domain/boomstream/sample_videos.hpp"
#include "domain/seeded_random.hpp"
#include "domain/simulation_settings.hpp"

#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace coursegate::sandbox {

enum class ppv_errc
{
    unknown_subscription = 1,
    unknown_media,
    unknown_buyer,
    bad_value, // the detail names the parameter
};
const std::error_category& ppv_category() noexcept;
std::error_code make_error_code(ppv_errc code) noexcept;

struct media_item
{
    std::string code; // 8 characters [A-Za-z0-9]
    std::string title;
    std::int64_t lesson = 0; // 0: belongs to no lesson
    sample_video file = sample_videos.front();
    base::time_point created_at{};
    bool is_processed = true; // until then it does not play
    std::string folder{};     // the code of a folder in the top folder; empty: the top folder
};

struct buyer
{
    std::string hash, email, name, media;
    base::time_point bought_at{};
    std::optional<base::time_point> expires_at, starts_at;
    int recovery = 0; // activations left; each new device spends one
    std::vector<std::string> devices;
    bool live = true; // false: deleted; kept for the ledger

    // What was done to this (subscription, hash), for the ledger.
    int created = 0;   // addbuyer calls that created or recreated the buyer
    int refreshed = 0; // addbuyer calls that found the buyer live
    int updated = 0;   // updatebuyer
    int deleted = 0;
    int emails_sent = 0; // notification=1
    base::time_point updated_at{};
};

enum class subscription_kind
{
    single, // a buyer gets the one video they were added with
    group,  // a buyer gets every video of the subscription
};
BOOST_DESCRIBE_ENUM(subscription_kind, group, single)

struct subscription
{
    std::string code, name;
    subscription_kind kind = subscription_kind::single;
    std::string type = "password"; // subscription | password | collection
    std::optional<int> period_days;
    std::optional<base::time_point> expires_at, starts_at;
    int activation = 20;       // the initial `recovery` of a new buyer
    bool bans_devices = false; // only listed: the player here never stops an earlier device
    std::vector<std::string> media;
    std::deque<buyer> buyers; // in the order they were made, deleted ones included
    std::unordered_map<std::string, std::size_t> by_hash;
    base::time_point created_at{};
};

struct buyer_request
{
    std::string subscription, media, email, name;
    std::string hash; // empty: Boomstream generates a 9-digit hash
    std::optional<std::string> access_expire;
    std::optional<int> activation;
    bool notify = false;
};

enum class playback_result
{
    plays,
    no_code,    // no id_recovery given
    wrong_code, // no live buyer with that code has this video
    expired,
    not_started,
    no_activation, // a new device, and recovery is used up
    wrong_domain,  // the project allows playback only on another site
    no_cookie,     // the code is right, but the browser has not kept the player's cookie
};
BOOST_DESCRIBE_ENUM(
    playback_result, plays, no_code, wrong_code, expired, not_started, no_activation, wrong_domain, no_cookie)

// Not thread safe.
class project
{
public:
    project(std::string key, std::string name) : key_(std::move(key)), name_(std::move(name)) {}

    const std::string& key() const { return key_; }
    void set_key(std::string key) { key_ = std::move(key); }
    const std::string& name() const { return name_; }
    const std::vector<media_item>& media() const { return media_; }
    const std::deque<subscription>& subscriptions() const { return subscriptions_; }

    const media_item* find_media(std::string_view code) const;
    const subscription* find_subscription(std::string_view code) const;

    void add_media(media_item video);           // replaces a media item with the same code
    void remove_media(const std::string& code); // from its subscriptions, too; its buyers stay
    subscription& add_subscription(subscription subscription);
    // unknown_subscription, unknown_media. Adding twice changes nothing.
    base::result<void> attach_media(std::string_view code, std::string_view media);
    base::result<void> detach_media(std::string_view code, std::string_view media);
    base::result<void> remove_subscription(std::string_view code); // unknown_subscription

    struct added
    {
        const sandbox::buyer* buyer = nullptr;
        bool is_new = false;
    };
    // Idempotent by (subscription, hash): a live buyer is updated. Without a hash each call makes a buyer, unless
    // `reuse_email` is set and a buyer with this email is live. Errors: unknown_subscription, unknown_media,
    // bad_value.
    base::result<added> add_buyer(const buyer_request& request, base::time_point now, seeded_random& random,
        bool reuse_email, same_email_handling rule = same_email_handling::second);
    // Errors: unknown_subscription, unknown_buyer, bad_value.
    base::result<const buyer*> update_buyer(const buyer_request& request, base::time_point now);
    base::result<void> delete_buyer(std::string_view code, std::string_view hash, base::time_point now);

    // Whether this code may play this video. With `spend`, a new `device` costs one activation; an empty
    // `device` never does. Accepts a 9-digit code with or without hyphens.
    playback_result check_playback(std::string_view media, std::string_view code, std::string_view device,
        base::time_point now, bool spend);

private:
    subscription* find_mutable_subscription(std::string_view code);
    buyer* find_live_buyer(subscription& subscription, std::string_view hash);

    std::string key_, name_;
    std::vector<media_item> media_;
    std::unordered_map<std::string, std::size_t> media_by_code_;
    std::deque<subscription> subscriptions_;
};

// "123-456-789" → "123456789"; other texts stay as they are.
std::string without_hyphens(std::string_view code);

// Makes an 8-character code for a number below 10^9. If the number has 7 digits and `series` is 0, the code
// is the letter and the number. Otherwise it is the letter in lower case and 7 base-36 digits that also
// encode the series (one per project).
std::string make_code(char letter, std::int64_t number, int series);

} // namespace coursegate::sandbox

template <>
struct std::is_error_code_enum<coursegate::sandbox::ppv_errc> : std::true_type
{};
