// The assumptions about Boomstream. Only the probe's own two subscriptions are changed: A has the first video, and B
// has both.
#pragma once

#include "session.hpp"

#include "coursegate/boomstream/boomstream_client.hpp"

#include <optional>

namespace coursegate::probe {

class boomstream_checks
{
public:
    explicit boomstream_checks(session& current);

    async::task<void> run();      // throws `interruption`
    async::task<void> clean_up(); // call it after run(), however that ended

private:
    using buyer = boomstream::access;
    using buyers = std::vector<boomstream::listed_buyer>;
    using subscriptions = std::vector<boomstream::listed_subscription>;

    // Subscriptions: boomstream_checks.cpp
    async::task<std::optional<subscriptions>> check_post_supported();
    void check_subscription_types(const subscriptions& all);
    async::task<void> check_lists(std::string subscription);
    async::task<bool> create_subscriptions();
    async::task<bool> add_videos();
    async::task<void> delete_test_subscriptions(subscriptions listed);

    // Buyers: buyer_checks.cpp
    buyer new_buyer(const std::string& subscription, std::size_t video) const;
    async::task<std::optional<buyers>> list_buyer_entries(const buyer& student);
    async::task<bool> add_buyer(std::string_view id, const buyer& student);
    async::task<void> check_buyers();
    async::task<void> check_devices(buyer student);
    async::task<void> check_repeat_keeps_devices(buyer student);
    async::task<void> check_idempotency(const buyer& student);
    async::task<void> check_expiry(buyer student);
    async::task<void> check_deletion(const buyer& student);
    async::task<void> check_code_per_video();
    async::task<void> check_shared_code();

    // The player: playback_checks.cpp
    async::task<base::result<http::client_response>> fetch_player_config(const buyer& student);
    async::task<bool> expect_playback(
        std::string_view id, buyer student, bool should_play, std::string detail);
    async::task<void> check_code_required(const buyer& student);
    async::task<void> check_views(std::string instruction, buyer student);
    async::task<std::optional<std::int64_t>> activations_left(const buyer& student);
    async::task<void> check_site();

    session& session_;
    const base::secret& key_;
    boomstream::boomstream_client client_;
    std::string first_subscription_, second_subscription_; // the codes of the two subscriptions
    bool needs_clean_up_ = false;
    bool trusts_config_ = true; // /config tells a right code from a wrong one
};

} // namespace coursegate::probe
