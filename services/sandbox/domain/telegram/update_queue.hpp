// A bot's queue of undelivered updates, which getUpdates and webhooks consume.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "domain/telegram/member.hpp"
#include "domain/telegram/message.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace coursegate::sandbox::telegram {

struct callback_query
{
    std::string id;
    std::int64_t from = 0;
    message button_message; // as it was when the button was pressed
    std::string data;
    std::string chat_instance;
};

// `from` has changed the status or rights of `user` in a chat.
struct member_update
{
    std::int64_t chat = 0, from = 0, user = 0;
    base::time_point at{};
    member old_member, new_member;
    bool is_about_bot = false;         // about the bot that gets the update
    std::optional<invite_link> link{}; // by which `user` has just come in
};

// A person wants to pay, and the bot must confirm.
struct pre_checkout_query
{
    std::string id;
    std::int64_t from = 0;
    std::shared_ptr<const telegram::invoice> invoice;
};

// `canceled` means by the payer.
BOOST_DEFINE_ENUM_CLASS(subscription_state, active, canceled, bot_canceled, failed)

// A payer has cancelled a subscription, or its renewal has failed.
struct subscription_update
{
    std::int64_t from = 0;
    std::string payload;
    subscription_state state = subscription_state::canceled;
};

struct update
{
    std::int32_t id = 0;
    using content = std::variant<message, callback_query, member_update, pre_checkout_query, join_request,
        subscription_update>;
    content payload;
    base::time_point expires_at{};

    std::string_view type() const; // as in allowed_updates: "message", "chat_join_request" …
    // A webhook gets one update per ordering key at a time. A key covers a chat's messages, a person's presses, a
    // person's payments, the bot's status in a chat, or a person's requests to join and changes of status.
    std::pair<int, std::int64_t> ordering_key() const;
};

class update_queue
{
public:
    static constexpr std::size_t max_size = 100'000;
    static constexpr std::chrono::days id_reset_after{7}; // after this, ids restart at a random value

    // Silently drops the update if the queue has `max_size` updates, as Telegram does.
    void push(update update, base::time_point now);

    // Applies the offset of getUpdates: all updates below it are confirmed. A negative offset keeps only that
    // many of the newest updates, and an offset far in the future or past does nothing. Returns the offset to
    // use while waiting, because a negative offset applies only once.
    std::int32_t apply_offset(std::int32_t offset, base::time_point now);

    void drop(std::int32_t id) { waiting_.erase(id); }
    void drop_expired(base::time_point now);
    void clear() { waiting_.clear(); }
    const std::map<std::int32_t, update>& waiting() const { return waiting_; }

private:
    std::map<std::int32_t, update> waiting_;
    std::int32_t last_id_ = 0;
    base::time_point pushed_at_{}, next_expiry_ = base::time_point::max();
};

// What the server remembers of a bot's calls of getUpdates, to slow down a bot that crashes in a loop.
struct polling
{
    std::int32_t offset = 0;
    base::time_point requested_at{}; // begin of the last call
    base::time_point conflict_at{};  // until then a conflict is answered late
    std::int64_t call = 0;           // number of the last call
    std::int64_t waiting = 0;        // the call that waits; 0: none
    // The error text for the call that was waiting before.
    std::string conflict_message =
        "terminated by other getUpdates request; make sure that only one bot instance is running";

    struct plan
    {
        int limit = 0;
        bool must_wait = false; // 3 seconds at least
    };
    plan plan_poll(std::int32_t asked_offset, int limit, int timeout, base::time_point now, int time_scale);
};

} // namespace coursegate::sandbox::telegram
