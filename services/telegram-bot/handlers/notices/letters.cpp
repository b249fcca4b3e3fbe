#include "handlers/notices/letters.hpp"

#include "handlers/conversation/site_links.hpp"
#include "handlers/notices/metrics.hpp"
#include "storage/broadcast_readers.hpp"
#include "storage/notices.hpp"

namespace coursegate::telegram_bot {

mail::queue_hooks letters_of_notices(const tools& with)
{
    mail::queue_hooks out;
    out.write = [&with](db::transaction& tx, const mail::queued_letter& l) -> std::optional<mail::letter> {
        auto letter = mail::as_put(l);
        if (l.kind != broadcast_kind)
            letter.to = address_for(tx, l.id).value_or("");
        else if (const auto headers = headers_of_letter(tx, l.user_id.value(), l.id)) {
            letter.to = headers->email;
            letter.reply_to = headers->reply_to;
            letter.unsubscribe_url = with.site.empty() ? "" : refusal_url(with, headers->token);
        }
        if (letter.to.empty())
            return std::nullopt;
        letter.from_name = name_of_school(tx);
        return letter;
    };
    out.ended = [](db::transaction& tx, const mail::queued_letter& l, mail::ending how) {
        return [told = letter_has_ended(tx, l.id, how)] { observe(told); };
    };
    return out;
}

} // namespace coursegate::telegram_bot
