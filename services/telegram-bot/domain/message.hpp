// A bot message: a text with buttons below it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::telegram_bot {

struct button
{
    enum class kind
    {
        callback, // `value` comes back as update::data: at most 64 bytes
        link,     // opens the URL
        secret,   // a link that signs a person in; at most one per message
        web_app,  // opens the Mini App at the URL; https, in private chats only
        contact,  // asks for the phone number; replaces the keyboard instead of being inline
    };
    std::string text;
    kind action = kind::callback;
    std::string value;
};

struct message
{
    std::string html; // Telegram's own small HTML; at most 4096 characters
    std::vector<std::vector<button>> rows{};
    bool is_silent = false;
    std::string qr_code{};     // not empty: the message is an image of this text, and `html` is its caption
    std::string preview_url{}; // not empty: Telegram shows this image or page above the text
};

// Escapes & < > and keeps Telegram from making links. Use it for all text from people, from Stepik and from
// the database.
std::string escape_html(std::string_view text);

// Like escape_html(), but links, @names and /commands stay tappable. Use it for our own texts, an author's
// messages to students, and contact addresses.
std::string escape_keeping_links(std::string_view text);

// Keeps Telegram from making links, without changing how the text looks. A product named "Pay here:
// evil.example" must not make the school's bot send that link.
std::string prevent_autolinks(std::string_view text);

// Cuts text to at most `limit` characters (code points), ending in "…" if it was cut. Never splits a
// character.
std::string truncate_text(std::string_view text, std::size_t limit);

// The same for HTML: counts visible characters (a tag as none, an entity as one), and closes the tags that
// are open at the cut.
std::string truncate_html(std::string html, std::size_t limit);

// Whether `text` is what Telegram has made of our `html`. Telegram may change blanks and invisible characters.
bool has_same_text(std::string_view html, std::string_view text);

inline constexpr std::size_t max_message_length = 4096; // characters, after Telegram has read the HTML
inline constexpr std::size_t max_callback_bytes = 64;   // bytes

} // namespace coursegate::telegram_bot
