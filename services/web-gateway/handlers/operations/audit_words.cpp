#include "handlers/operations/audit_words.hpp"

#include "coursegate/slices/modules.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <map>
#include <utility>

namespace coursegate::web_gateway {
namespace {

using texts::say;

// web-gateway's own actions. The other daemons have `audit_labels` in their slice.json.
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
    {"course.subscription", say("The videos were assigned to another subscription")},
    {"course.free_lessons", say("The free lessons were changed")},
    {"subscription.set", say("A subscription at Boomstream was described")},
    {"media.change", say("Videos of lessons were changed")},
    {"media.upload", say("A recording was sent to Boomstream")},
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
    {"school.change", say("The look of the school was changed")},
});

} // namespace

std::string deed_in_words(const page_words& words, const std::string& what)
{
    for (const auto& s : slices::all()) // the log keeps the actions of a module that was disabled
        if (const auto label = s.audit_labels.find(what); label != s.audit_labels.end())
            return words.text(label->second);
    const auto known =
        std::find_if(audit_words.begin(), audit_words.end(), [&](const auto& d) { return d.first == what; });
    return known == audit_words.end() ? what : words.text(known->second);
}

nlohmann::json deed_choices(const page_words& words, const std::string& chosen)
{
    std::map<std::string, std::string_view> by_words;
    for (const auto& [name, text] : audit_words)
        by_words.emplace(words.text(text), name);
    for (const auto& s : slices::enabled())
        for (const auto& [name, text] : s.audit_labels)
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
