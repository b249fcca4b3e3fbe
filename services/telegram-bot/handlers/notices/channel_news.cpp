#include "handlers/notices/channel_news.hpp"

#include "handlers/conversation/wording.hpp"
#include "handlers/notices/notice_text.hpp"
#include "storage/member_lists.hpp"
#include "storage/messages.hpp"
#include "storage/wanted_notices.hpp"

#include "coursegate/slices/page_roles.hpp"

#include <algorithm>
#include <array>
#include <string>
#include <utility>
#include <vector>

namespace coursegate::telegram_bot {
namespace {

constexpr int most_join_buttons = 3;

std::string_view words_of_loss(std::string_view loss)
{
    using texts::say;
    static constexpr std::array<std::pair<std::string_view, std::string_view>, 9> known{{
        {"", say("Your access had ended, and is open again. Please join once more.")},
        {"ended", say("Your access has come to its end.")},
        {"refunded", say("Your purchase was refunded.")},
        {"ticket_gone", say("It came with your ticket, which was returned or handed over.")},
        {"show_over", say("It came with an event that is over.")},
        {"show_cancelled", say("It came with an event that was cancelled.")},
        {"course_closed",
            say("It came with a course that you no longer have: the course was refunded or closed to you.")},
        {"never_had", say("The author now keeps it for those who have bought it or were given it.")},
        {"unlinked",
            say("This Telegram account is no longer linked to your account on the site. Link it again, or join with the one that is linked now.")},
    }};
    for (const auto& [name, words] : known)
        if (name == loss)
            return words;
    return say("The author has closed your access.");
}

events::notice_wanted notice_of(
    const member_step& s, const member_news& news, const std::optional<student>& who)
{
    using texts::say;
    events::notice_wanted n;
    n.fact = std::string(removal_fact) + base::to_string(base::new_uuid());
    n.values = {{"channel", news.title}};
    if (s.step == "tell_loss") {
        n.heading = say("You were taken out of “{channel}”");
        n.text = words_of_loss(news.loss);
    }
    else {
        n.heading = say("Your request to join “{channel}” is waiting");
        n.text =
            who ? say("Your account has no access to it. I will let you in as soon as you have access.")
                : say("I don't know this Telegram account yet. If you have access already, link your account, and I will let you in at once.");
    }
    const auto shop = slices::page_with(slices::page_role::shop).path;
    if (s.step == "tell_loss" && (news.loss.empty() || news.loss == "unlinked"))
        n.leads_to("/channels", say("My channels"));
    else if (news.show_path)
        n.leads_to(*news.show_path, say("To the event"));
    else if (shop.empty())
        n.leads_to("/help", say("Write to a person"));
    else if (news.product_id)
        n.leads_to(shop + "/" + base::to_string(*news.product_id), say("Buy access"));
    else
        n.leads_to(shop + "?course=" + std::to_string(news.course_id), say("See what is on sale"));
    return n;
}

} // namespace

void tell_member(db::transaction& tx, const tools& with, const member_step& s)
{
    const auto news = news_for(tx, s);
    if (s.step == "tell_loss" && news.loss == "erased") // the person has asked to be forgotten
        return;
    const auto who = student_on_telegram(tx, s.telegram_id);
    auto n = notice_of(s, news, who);
    if (who && s.step == "tell_loss") { // as a notice it goes by mail where the bot can't write
        n.user_id = who->user_id;
        if (news.course_id != 0)
            n.course_id = news.course_id;
        n.urgent = true;
        note_wanted(tx, n);
        return;
    }
    auto speaks = who ? who->speaks : texts::listener();
    if (!who)
        speaks.language = texts::preferred_language(news.language_code).value_or(speaks.language);
    const texts::voice voice(with.texts, speaks);
    new_message m;
    m.bot = s.bot;
    m.chat_id = s.telegram_id;
    m.key = n.fact;
    m.what = wanted_message(with, voice, n);
    // A link, because it starts the bot: after a request alone, a bot may write for five minutes only.
    const auto& b = *std::ranges::find(with.bots, s.bot, &bot::name);
    const auto linking =
        link_to(voice.text(texts::say("Link my account")), "https://t.me/" + b.username + "?start=link");
    if (!who)
        m.what.rows.insert(m.what.rows.begin(), std::vector<button>{linking});
    telegram_bot::say(tx, {m});
}

void add_join_buttons(
    db::transaction& tx, const texts::voice& voice, const events::notice_wanted& n, message& to)
{
    int added = 0;
    for (const auto& c : own_channels(tx, n.user_id))
        if (c.link && c.status == "outside" && n.course_id.value_or(c.course_id) == c.course_id &&
            added++ < most_join_buttons)
        {
            const auto label =
                voice.text(texts::say("Join “{channel}”"), {{"channel", shortened(c.title, 40)}});
            to.rows.insert(to.rows.begin(), std::vector<button>{link_to(label, *c.link)});
        }
}

} // namespace coursegate::telegram_bot
