#include "handlers/notices/ways.hpp"

#include "storage/messages.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::telegram_bot {

std::optional<quiet_hours> quiet_hours_of(const listener& who)
{
    if (!who.quiet_from || !who.quiet_to)
        return std::nullopt;
    return quiet_hours{*who.quiet_from, *who.quiet_to, who.speaks.time_zone};
}

channels::channels(db::transaction& tx, const tools& with, const listener& who, bool has_mail)
    : bots_(with.bots), by_mail_(has_mail && who.by_email)
{
    std::vector<std::string> names;
    for (const auto& b : with.bots)
        names.push_back(b.name);
    // Telegram does not let a bot start a chat.
    if (who.by_telegram && who.telegram_id != 0 && !names.empty())
        reach_ = bots_that_reach(tx, names, who.telegram_id);
}

std::optional<std::string> channels::channel_for(
    std::optional<std::int64_t> course_id, bool tried_telegram) const
{
    if (!tried_telegram)
        for (const auto& b : bots_)
            if ((!course_id || b.speaks_of(*course_id)) &&
                std::find(reach_.begin(), reach_.end(), b.name) != reach_.end())
                return b.name;
    return by_mail_ ? std::optional(std::string()) : std::nullopt;
}

void write_down(db::transaction& tx, const listener& who, new_notice n, message by_telegram,
    letter_text by_mail, std::vector<message> below)
{
    n.user_id = who.user_id;
    if (n.bot.empty()) {
        n.subject = std::move(by_mail.subject);
        n.text = std::move(by_mail.text);
    }
    if (!write_notice(tx, n) || n.bot.empty())
        return;
    new_message m;
    m.bot = n.bot;
    m.chat_id = who.telegram_id; // a private chat's id is the person's id
    m.lane = lane::notice;
    below.insert(below.begin(), std::move(by_telegram));
    for (std::size_t i = 0; i < below.size(); ++i) {
        m.key = message_key(n.id) +
                (i == 0 ? "" : "/" + std::to_string(i)); // the first decides the notice's fate
        m.what = std::move(below[i]);
        say(tx, {m});
        if (n.until)
            send_until(tx, m, *n.until);
        if (const auto quiet = n.is_urgent ? std::nullopt : quiet_hours_of(who)) {
            const auto next = next_quiet_time(*quiet, who.now);
            keep_quiet(tx, m, next.from, next.until);
        }
    }
}

} // namespace coursegate::telegram_bot
