#include "handlers/notices/wanted.hpp"

#include "handlers/conversation/play_button.hpp"
#include "handlers/notices/ways.hpp"
#include "storage/unasked_notices.hpp"
#include "storage/wanted_notices.hpp"

namespace coursegate::telegram_bot {
namespace {

std::string fault_of(const texts::catalogue& texts, const events::notice_wanted& e, const std::string& member,
    const std::string& msgid)
{
    if (!texts.has(msgid))
        return member + ": the catalogue has no such text: " + msgid;
    for (const auto place : texts::places_in(msgid))
        if (const std::string name(place);
            !e.values.contains(name) && (name == "n" || !e.times.contains(name)))
            return "values." + name + ": is missing, and has a place in the " + member;
    return {};
}

// {n} selects a text's plural form, so it must be a whole number.
bool is_count(const std::string& text)
{
    return text.size() <= 18 && text.find_first_not_of("0123456789") == text.npos;
}

std::string fault_of(const texts::catalogue& texts, const events::notice_wanted& e)
{
    if (const auto n = e.values.find("n"); n != e.values.end() && !is_count(n->second))
        return "values.n: is no whole number";
    if (e.link.has_value() != e.button.has_value())
        return e.link ? "button: is missing beside the link" : "link: is missing beside the button";
    auto fault = fault_of(texts, e, "heading", e.heading);
    if (fault.empty())
        fault = fault_of(texts, e, "text", e.text);
    if (fault.empty() && e.button)
        fault = fault_of(texts, e, "button", *e.button);
    return fault;
}

// Telegram first, as for all notices. If no enabled channel reaches the person, an urgent notice also uses
// the channels that they have switched off.
std::optional<std::string> channel_of(
    db::transaction& tx, const tools& with, listener who, bool has_mail, const wanted_notice& n)
{
    auto found = channels(tx, with, who, has_mail).channel_for(n.what.course_id, n.tried_telegram);
    if (found || !n.what.urgent)
        return found;
    who.by_telegram = true;
    who.by_email = who.has_email;
    return channels(tx, with, who, has_mail).channel_for(n.what.course_id, n.tried_telegram);
}

// The order's id, if the fact is billing's "order/<id>/paid"; else empty.
std::string paid_order_in(std::string_view fact)
{
    constexpr std::string_view before = "order/", after = "/paid";
    if (!fact.starts_with(before) || !fact.substr(before.size()).ends_with(after))
        return {};
    return std::string(fact.substr(before.size(), fact.size() - before.size() - after.size()));
}

void tell(db::transaction& tx, const tools& with, const listener& who, const wanted_notice& n,
    const std::string& bot)
{
    admission admitted;
    if (n.what.sender_course_id)
        admitted = admit(tx, {who.user_id, n.what.fact, *n.what.sender_course_id, true});
    if (!admitted.dropped.empty()) {
        drop_wanted(tx, n.what, admitted.dropped);
        return;
    }
    const texts::voice voice(with.texts, who.speaks, who.now);
    auto by_telegram = wanted_message(with, voice, n.what);
    auto by_mail = wanted_letter(with, voice, n.what);
    if (admitted.token)
        offer_refusal(with, voice, *admitted.token, by_telegram, by_mail);
    new_notice notice;
    notice.id = base::new_uuid();
    notice.bot = bot;
    notice.is_urgent = n.what.urgent;
    notice.until = n.what.until;
    // A purchase is one message: its videos get no notice of their own (comes_with_purchase).
    if (const auto order_id = paid_order_in(n.what.fact); !order_id.empty() && !bot.empty())
        if (const auto play = first_play_button(tx, with, voice, who.user_id, order_id))
            by_telegram.rows.insert(by_telegram.rows.begin(), std::vector<button>{*play});
    write_down(tx, who, notice, std::move(by_telegram), std::move(by_mail));
    tell_by(tx, n.what, notice.id);
}

} // namespace

async::task<events::verdict> on_notice_wanted::operator()(
    const events::notice_wanted& e, events::message_context&) const
{
    if (auto fault = fault_of(with.texts, e); !fault.empty())
        co_return events::verdict::dead_letter(std::move(fault));
    auto body = [&](db::transaction& tx) { note_wanted(tx, e); };
    co_await with.db.transact(body);
    co_return events::verdict::ack();
}

bool tell_wanted(db::transaction& tx, const tools& with, const listener& who, bool has_mail, bool is_quiet)
{
    bool some_wait = false;
    for (const auto& n : waiting_wanted(tx, who.user_id)) {
        if (!who.is_here)
            drop_wanted(tx, n.what, "there is no such account");
        else if (n.what.until && *n.what.until <= who.now)
            drop_wanted(tx, n.what, "it is too late");
        else if (is_quiet && !n.what.urgent)
            some_wait = true;
        else if (const auto bot = channel_of(tx, with, who, has_mail, n))
            tell(tx, with, who, n, *bot);
        else
            drop_wanted(tx, n.what, "no channel reaches the person");
    }
    return some_wait;
}

} // namespace coursegate::telegram_bot
