#include "handlers/notices/tell_closings.hpp"

#include "handlers/notices/ways.hpp"
#include "storage/closings.hpp"
#include "storage/unasked_notices.hpp"

namespace coursegate::telegram_bot {
namespace {

void tell(db::transaction& tx, const tools& with, bool has_mail, const untold_closing& c)
{
    const auto who = listener_of(tx, c.user_id);
    const auto quiet = quiet_hours_of(who);
    if (!who.is_here || (quiet && quiet_until(*quiet, who.now)))
        return;
    const auto bot = channels(tx, with, who, has_mail).channel_for(c.course_id, c.tried_telegram);
    if (!bot)
        return note_unreachable(tx, c);
    // An author can move the end again and again.
    const auto fact = "closing/" + std::to_string(c.course_id) + "/" + base::to_iso8601(c.closes_at);
    const auto admitted = admit(tx, {c.user_id, fact, c.course_id, false});
    if (!admitted.dropped.empty())
        return note_unreachable(tx, c);
    const texts::voice voice(with.texts, who.speaks, who.now);
    const closing_course what{c.title, c.closes_at};
    new_notice notice;
    notice.id = c.notice_id;
    notice.bot = *bot;
    auto by_telegram = closing_message(with, voice, what);
    auto by_mail = closing_letter(with, voice, what);
    if (admitted.token)
        offer_refusal(with, voice, *admitted.token, by_telegram, by_mail);
    write_down(tx, who, notice, std::move(by_telegram), std::move(by_mail));
}

} // namespace

std::optional<base::uuid> tell_closings(
    db::transaction& tx, const tools& with, bool has_mail, const std::optional<base::uuid>& after)
{
    const auto page = untold_closings(tx, after);
    for (const auto& c : page.untold)
        tell(tx, with, has_mail, c);
    return page.last;
}

} // namespace coursegate::telegram_bot
