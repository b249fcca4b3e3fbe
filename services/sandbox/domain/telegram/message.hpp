// People, bots, messages and the files in them, as plain values.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"
#include "domain/telegram/gift.hpp"
#include "domain/telegram/keyboard.hpp"
#include "domain/telegram/text_formatting.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace coursegate::sandbox::telegram {

// `unavailable`: Telegram has no gifts in the person's country.
BOOST_DEFINE_ENUM_CLASS(gift_acceptance, accepted, declined, unavailable)

struct account
{
    std::int64_t id = 0;
    bool is_bot = false;
    std::string first_name, last_name, username, language;
    std::string phone;           // shared only when the person wants to
    bool is_deactivated = false; // deleted by its owner
    gift_acceptance gifts = gift_acceptance::accepted;
};

struct file
{
    std::string id, unique_id; // a bot uses `id` to send the file again
    std::string name, type;    // "video.pdf", "application/pdf"
    std::string bytes;
    std::string path;          // what getFile names in place of the true path
    int width = 0, height = 0; // of a photo
    bool is_photo() const { return width > 0; }
};

struct contact
{
    std::string phone, first_name, last_name;
    std::int64_t user = 0;
};

inline constexpr std::chrono::seconds subscription_period{2'592'000};

// A bot's invoice in Stars.
struct invoice
{
    std::string slug; // its link is https://t.me/$<slug>
    std::int64_t bot = 0;
    std::string title, description, payload;
    std::int64_t stars = 0;
    bool is_subscription = false;
};

// A payment or refund of an invoice.
struct receipt
{
    std::shared_ptr<const telegram::invoice> invoice;
    std::string charge; // the payment's id; its refund has the same
    bool is_refund = false;
    bool is_renewal = false;
    base::time_point expires_at{}; // of a subscription
};

// The page or image that a text shows with it. Telegram would fetch it; the sandbox keeps the URL.
struct link_preview
{
    std::string url; // empty: none
    bool is_large = false, is_above_text = false;
    bool operator==(const link_preview&) const = default;
};

struct message
{
    std::int32_t id = 0;
    std::int64_t chat = 0, from = 0;
    base::time_point at{};
    std::optional<base::time_point> edited_at;
    telegram::text text; // the caption where there is a file
    std::shared_ptr<const telegram::file> file;
    std::optional<telegram::contact> contact;
    std::string rich_message, checklist; // the Bot API's objects as JSON, instead of `text`
    std::shared_ptr<const telegram::invoice> invoice;
    std::optional<telegram::receipt> receipt;
    std::shared_ptr<const bought_gift> gift;
    inline_keyboard buttons;
    link_preview preview;
    bool is_channel_post = false;
    std::int32_t reply_to = 0;
    // Service messages
    std::int64_t new_member = 0;
    std::string new_title;
    std::int64_t migrate_to = 0, migrate_from = 0;
};

} // namespace coursegate::sandbox::telegram
