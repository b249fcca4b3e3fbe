#include "handlers/operations/audit_words.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace coursegate::web_gateway {
namespace {

using texts::say;

// By the names that the audit log has.
constexpr auto audit_words = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"user.create", say("The account was created")},
    {"user.change", say("The account was changed")},
    {"user.rotate_code", say("The code was changed")},
    {"user.notices", say("Notices were changed")},
    {"identity.link", say("An account elsewhere was linked")},
    {"identity.claim", say("The student has shown that the account is theirs")},
    {"sign_in_link.create", say("A link that signs in was made")},
    {"user.merge", say("Two accounts were joined")},
    {"identity.unlink", say("An account elsewhere was unlinked")},
    {"telegram_link.create", say("A link to the bot was made")},
    {"user.see_site", say("Somebody of the staff looked at the site as this student")},
    {"session.start", say("Signed in")},
    {"session.end", say("Signed out")},
    {"session.end_all", say("Signed out everywhere")},
    {"video.watch", say("Watched a video")},
    {"role.give", say("A role was given")},
    {"role.take", say("A role was taken away")},
    {"team.invite", say("An invitation to the team was made")},
    {"team.withdraw", say("An invitation to the team was withdrawn")},
    {"team.accept", say("An invitation to the team was accepted")},
    {"team.join", say("A person joined the team")},
    {"team.change", say("A member's rights were changed")},
    {"team.remove", say("A person is no longer in the team")},
    {"api_key.create", say("An API key was made")},
    {"api_key.revoke", say("An API key was revoked")},
    {"calendar.download", say("The calendar was downloaded")},
    {"calendar_link.create", say("An address for a calendar app was made")},
    {"calendar_link.remove", say("The address for a calendar app was switched off")},
    {"ticket.calendar_on", say("An address for a calendar app was made")},
    {"ticket.calendar_off", say("The address for a calendar app was switched off")},
    {"import.upload", say("A table of students was looked at")},
    {"import.start", say("A table of students was imported")},
    {"invitation.mail", say("Invitations were sent by e-mail")},
    {"import.download", say("The result of an import was taken")},
    {"password.set", say("A password was set")},
    {"password.change", say("The password was changed")},
    {"password.remove", say("The password was removed")},
    {"second_factor.on", say("A second factor was set up")},
    {"second_factor.codes", say("Recovery codes were made")},
    {"second_factor.recover", say("A recovery code was used")},
    {"second_factor.off", say("The second factor was switched off")},
    {"second_factor.reset", say("The second factor was reset")},
    {"second_factor.bot", say("The bot's staff commands were opened")},
    {"grant.grant", say("Opened by hand")},
    {"grant.revoke", say("Closed by hand")},
    {"grant.undo", say("Taken back")},
    {"student_end.set", say("An end of access was set")},
    {"student_end.remove", say("The end of access was removed")},
    {"devices.give", say("New devices were given")},
    {"buyer.take_over", say("A buyer at Boomstream was taken over")},
    {"user.delete", say("The account was deleted")},
    {"user.download", say("Everything about a person was downloaded")},
    {"course.connect", say("A course was connected")},
    {"course.change", say("A course's settings were changed")},
    {"course.sweep", say("How often Stepik is read was changed")},
    {"course.first_steps", say("The first steps were put aside")},
    {"course.probe", say("The connection test was started")},
    {"course.download", say("Students of a course were downloaded")},
    {"course.for_buyers", say("A course was opened to buyers, or to everybody again")},
    {"course.subscription", say("The videos were assigned to another subscription")},
    {"course.free_lessons", say("The free lessons were changed")},
    {"subscription.set", say("A subscription at Boomstream was described")},
    {"media.change", say("Videos of lessons were changed")},
    {"media.upload", say("A recording was sent to Boomstream")},
    {"stream.recording_retry", say("A recording was prepared again")},
    {"stream.recording_keep", say("A recording was kept longer")},
    {"stream.recording_delete", say("A recording was deleted")},
    {"media.download", say("The list of videos was downloaded")},
    {"rule.set", say("A rule of access was changed")},
    {"rule.remove", say("A rule of access was removed")},
    {"sync.request", say("Stepik was asked for news")},
    {"audit.request", say("A comparison with Boomstream was asked for")},
    {"audit_log.download", say("The audit log was downloaded")},
    {"boomstream.pause", say("Changes at Boomstream were paused")},
    {"boomstream.resume", say("Changes at Boomstream go on")},
    {"buyer.leave_alone", say("A buyer at Boomstream was left alone")},
    {"messages.redrive", say("Messages that had failed were tried again")},
    {"messages.drop", say("Messages that had failed were dropped")},
    {"faq.add", say("A common question was added")},
    {"faq.change", say("A common question was changed")},
    {"faq.remove", say("A common question was removed")},
    {"question.answer", say("A question was answered")},
    {"question.close", say("A question was closed without an answer")},
    {"certificate.share", say("A certificate's page was opened or closed")},
    {"certificate.rename", say("The name on a certificate was changed")},
    {"certificate.withdraw", say("A certificate was withdrawn")},
    {"certificate.restore", say("A certificate was restored")},
    {"certificate.new_key", say("Certificates got a new signing key")},
    {"ticket.hand_over", say("A ticket was handed over")},
    {"ticket.give_back", say("A ticket was given back")},
    {"ticket.grant_refund", say("A request to give a ticket back was granted")},
    {"ticket.decline_refund", say("A request to give a ticket back was declined")},
    {"ticket.return_all", say("All tickets of an event were refunded")},
    {"ticket.new_key", say("Tickets got a new signing key")},
    {"design.switch_on", say("Issuing a certificate was switched on")},
    {"design.switch_off", say("Issuing a certificate was switched off")},
    {"places.switch", say("The ranking of a course was switched on or off")},
    {"post.create", say("A post was written")},
    {"post.change", say("A post was changed")},
    {"post.approve", say("A post was approved")},
    {"post.correct", say("A published post was corrected")},
    {"post.cancel", say("A post was cancelled")},
    {"post.withdraw", say("A published post was withdrawn")},
    {"season.create", say("A season ticket was made")},
    {"season.change", say("A season ticket was changed")},
    {"stream.show_offer", say("A product was shown under a live stream")},
    {"stream.hide_offer", say("A product was taken from under a live stream")},
    {"stream.switch_thanks", say("Thanks in money were switched on or off")},
    {"post.picture", say("The picture of a post was changed")},
    {"show.create", say("An event was made")},
    {"show.change", say("An event was changed")},
    {"show.cancel", say("An event was cancelled")},
    {"show.delete", say("The draft of an event was deleted")},
    {"school.change", say("The look of the school was changed")},
    {"channel_member.decide", say("It was decided whether people leave a channel without access")},
    {"broadcast.send", say("A message to students was sent")},
    {"broadcast.automate", say("An automatic letter was changed")},
    {"post.link", say("A post got a link for a place where its text is pasted by hand")},
    {"post.decide", say("A decision was made about a post that had trouble in a channel")},
    {"broadcast.stop", say("A message to students was stopped")},
    {"channel.connect", say("A Telegram channel was connected")},
    {"channel.give", say("Access to a Telegram channel was changed")},
    {"channel.disconnect", say("A Telegram channel was disconnected")},
    {"certificate.download", say("The list of certificates was downloaded")},
    {"design.create", say("A certificate was designed")},
    {"design.change", say("A certificate's design was changed")},
    {"design.delete", say("A certificate's design was deleted")},
    {"door.create", say("A link for checking tickets was made")},
    {"door.end", say("A link for checking tickets was ended")},
    {"stream.ban", say("A viewer was banned from the chat")},
    {"stream.chat_download", say("A stream's chat was downloaded")},
    {"stream.people_download", say("The list of a stream's viewers was downloaded")},
    {"stream.recording_download", say("A recording was downloaded")},
    {"stream.chat_rules", say("The rules of a stream's chat were changed")},
    {"stream.hide", say("A message of a stream's chat was hidden")},
    {"stream.lift_ban", say("A ban from the chat was lifted")},
    {"stream.start", say("A rehearsal went live")},
    {"stream.end", say("A live stream was ended")},
    {"stream.film", say("A stream from a browser was started")},
    {"stream.reopen", say("A live stream was opened again")},
    {"stream.new_key", say("A stream key was changed")},
    {"gift.give", say("Gifts were given")},
    {"gift.skip", say("Students were left without a gift")},
    {"gift.rule_save", say("A gift rule was saved")},
    {"gift.rule_automatic", say("A gift rule was made automatic")},
    {"gift.rule_ask_first", say("A gift rule was told to ask first")},
    {"gift.rule_delete", say("A gift rule was deleted")},
    {"exam.create", say("An exam was made")},
    {"exam.change", say("An exam's settings were changed")},
    {"exam.delete", say("An exam was deleted")},
    {"exam.add_questions", say("Questions were added to an exam")},
    {"exam.change_question", say("An exam question was changed")},
    {"exam.delete_question", say("An exam question was deleted")},
    {"exam.ask_stepik", say("Questions were requested from Stepik")},
    {"exam.give_try", say("A student was given another try")},
    {"guest.invite", say("A guest was invited")},
    {"guest.make_link", say("An invitation link was made")},
    {"guest.close_link", say("An invitation link was closed")},
    {"guest.remove", say("A guest was removed")},
    {"guest.accept", say("A guest accepted")},
    {"guest.decline", say("A guest declined")},
    {"webhook.create", say("A webhook was created")},
    {"webhook.change", say("A webhook was changed")},
    {"webhook.delete", say("A webhook was deleted")},
    {"webhook.off", say("A webhook was switched off")},
    {"webhook.secret", say("A webhook got a new secret")},
    {"webhook.test", say("A webhook was tried out")},
    {"webhook.resend", say("A webhook's messages were sent again")},
    {"product.create", say("A product was created")},
    {"product.change", say("A product was changed")},
    {"code.create", say("A discount code was created")},
    {"code.change", say("A discount code was changed")},
    {"seller.create", say("A seller was added")},
    {"seller.change", say("A seller was changed")},
    {"order.give", say("A product was given")},
    {"order.look_up", say("A gift was addressed to somebody who is no student or buyer of the giver")},
    {"order.cancel", say("An order was cancelled")},
    {"order.decline_refund", say("The seller has declined the refund")},
    {"order.refund", say("Money was paid back")},
    {"order.return", say("Pieces of an order were given back")},
    {"refund.again", say("A refund was tried again")},
    {"refund.by_hand", say("Money was paid back by hand")},
    {"payment.confirm", say("A payment was confirmed by hand")},
    {"payment_account.save", say("An account for payments was saved")},
    {"payment_account.switch", say("An account for payments was switched on or off")},
    {"payment_account.compare", say("Payments were compared with the bank")},
    {"difference.settle", say("A difference in payments was settled")},
    {"dispute.open", say("A buyer disputed a payment")},
    {"dispute.win", say("A disputed payment was kept")},
    {"dispute.lose", say("A disputed payment was lost")},
    {"package.create", say("A package of work was created")},
    {"package.change", say("A package of work was changed")},
    {"task.cancel", say("A task was cancelled")},
    {"task.send_back", say("A task was given back")},
    {"task.refuse_result", say("The result of a task was refused")},
});

} // namespace

std::string deed_in_words(const page_words& words, const std::string& what)
{
    const auto known =
        std::find_if(audit_words.begin(), audit_words.end(), [&](const auto& d) { return d.first == what; });
    return known == audit_words.end() ? what : words.text(known->second);
}

nlohmann::json deed_choices(const page_words& words, const std::string& chosen)
{
    std::map<std::string, std::string_view> by_words;
    for (const auto& [name, text] : audit_words)
        by_words.emplace(words.text(text), name);
    if (!chosen.empty())
        by_words[deed_in_words(words, chosen)] = chosen;
    auto out = nlohmann::json::array();
    for (const auto& [text, name] : by_words)
        out.push_back({{"value", name}, {"text", text}, {"chosen", name == chosen}});
    return out;
}

std::string reason_in_words(const page_words& words, const std::string& why)
{
    constexpr std::string_view of_import = "import of ";
    if (!why.starts_with(of_import))
        return why;
    const auto file = why.substr(of_import.size());
    return file.empty() ? words.text(say("import of a pasted table"))
                        : words.text(say("import of {file}"), {{"file", file}});
}

} // namespace coursegate::web_gateway
