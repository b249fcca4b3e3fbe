#include "handlers/operations/audit_labels.hpp"

#include "coursegate/courses/staff_explanation.hpp"
#include "coursegate/site/display_name.hpp"
#include "coursegate/site/visitor.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/slices/event_senders.hpp"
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
constexpr auto audit_action_labels = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"user.create", say("Account created")},
    {"user.change", say("Account updated")},
    {"user.rotate_code", say("Access code changed")},
    {"user.notifications", say("Notification settings updated")},
    {"identity.link", say("External account linked")},
    {"identity.claim", say("Account ownership verified by the student")},
    {"sign_in_link.create", say("Sign-in link created")},
    {"user.merge", say("Accounts merged")},
    {"identity.unlink", say("External account unlinked")},
    {"telegram_link.create", say("Bot link created")},
    {"user.impersonate", say("Staff member viewed the site as this student")},
    {"session.start", say("Signed in")},
    {"session.end", say("Signed out")},
    {"session.end_all", say("Signed out on all devices")},
    {"video.watch", say("Watched a video")},
    {"role.assign", say("Role assigned")},
    {"role.remove", say("Role removed")},
    {"team.invite", say("Team invitation created")},
    {"team.revoke_invitation", say("Team invitation revoked")},
    {"team.accept", say("Team invitation accepted")},
    {"team.join", say("Team member added")},
    {"team.change", say("Team member permissions updated")},
    {"team.remove", say("Team member removed")},
    {"api_key.create", say("API key created")},
    {"api_key.revoke", say("API key revoked")},
    {"import.upload", say("Student import previewed")},
    {"import.start", say("Students imported")},
    {"invitation.mail", say("Email invitations sent")},
    {"import.download", say("Import results downloaded")},
    {"password.set", say("Password set")},
    {"password.change", say("Password changed")},
    {"password.remove", say("Password removed")},
    {"second_factor.enable", say("Two-factor authentication enabled")},
    {"second_factor.codes", say("Recovery codes generated")},
    {"second_factor.recover", say("Recovery code used")},
    {"second_factor.disable", say("Two-factor authentication disabled")},
    {"secrets.discard", say("Secrets discarded after the encryption key was lost")},
    {"second_factor.reset", say("Two-factor authentication reset")},
    {"second_factor.bot", say("Bot staff commands enabled")},
    {"grant.grant", say("Access granted manually")},
    {"grant.revoke", say("Access revoked manually")},
    {"grant.reset", say("Access reset to follow the rules")},
    {"grant.undo", say("Action undone")},
    {"access_expiry.set", say("Access expiry date set")},
    {"access_expiry.remove", say("Access expiry date removed")},
    {"course_closure.set", say("Course closed for the student")},
    {"course_closure.remove", say("Course reopened for the student")},
    {"contact_note.add", say("Note added")},
    {"contact_note.delete", say("Note deleted")},
    {"devices.increase_limit", say("Device limit increased")},
    {"buyer.import", say("Access imported from Boomstream")},
    {"user.delete", say("Account deleted")},
    {"user.download", say("Personal data exported")},
    {"course.connect", say("Course connected")},
    {"course.change", say("Course settings updated")},
    {"course.copy", say("Course settings copied")},
    {"course.archive", say("Course archived")},
    {"course.restore", say("Course restored")},
    {"course.offer_transfer", say("Course transfer offered")},
    {"course.cancel_transfer", say("Course transfer cancelled")},
    {"course.transfer", say("Course transferred")},
    {"course.sweep", say("Stepik sync interval changed")},
    {"course.dismiss_checklist", say("Setup checklist dismissed")},
    {"course.preview", say("Video previewed")},
    {"course.silent_player", say("Playback confirmed without a report from the player")},
    {"course.probe", say("Connection test started")},
    {"course.download", say("Student list exported")},
    {"course.subscription", say("Videos moved to another subscription")},
    {"course.free_lessons", say("Free lessons updated")},
    {"course.lesson_description", say("Lesson description updated")},
    {"subscription.set", say("Boomstream subscription details updated")},
    {"media.change", say("Lesson videos updated")},
    {"media.upload", say("Recording sent to Boomstream")},
    {"media.download", say("Video list exported")},
    {"course.unlock_dates", say("Unlock dates edited")},
    {"rule.set", say("Access rule edited")},
    {"rule.remove", say("Access rule removed")},
    {"sync.request", say("Stepik sync requested")},
    {"audit.request", say("Boomstream comparison requested")},
    {"audit_log.download", say("Audit log exported")},
    {"boomstream.pause", say("Boomstream updates paused")},
    {"boomstream.resume", say("Boomstream updates resumed")},
    {"buyer.ignore", say("External Boomstream buyer ignored")},
    {"messages.redrive", say("Failed messages retried")},
    {"messages.discard", say("Failed messages discarded")},
    {"faq.add", say("FAQ entry added")},
    {"faq.change", say("FAQ entry updated")},
    {"faq.remove", say("FAQ entry removed")},
    {"question.answer", say("Question answered")},
    {"question.close", say("Question closed without a reply")},
    {"school.change", say("School branding updated")},
});

} // namespace

std::string audit_action_label(const page_translator& tr, const std::string& what)
{
    for (const auto& s : slices::all()) // the log keeps the actions of a module that was disabled
        if (const auto label = s.audit_labels.find(what); label != s.audit_labels.end())
            return tr.text(label->second);
    const auto known = std::find_if(audit_action_labels.begin(), audit_action_labels.end(),
        [&](const auto& d) { return d.first == what; });
    return known == audit_action_labels.end() ? what : tr.text(known->second);
}

nlohmann::json audit_action_options(const page_translator& tr, const std::string& chosen)
{
    std::map<std::string, std::string_view> by_label;
    for (const auto& [name, text] : audit_action_labels)
        by_label.emplace(tr.text(text), name);
    for (const auto& s : slices::enabled_slices())
        for (const auto& [name, text] : s.audit_labels)
            by_label.emplace(tr.text(text), name);
    if (!chosen.empty())
        by_label[audit_action_label(tr, chosen)] = chosen;
    auto out = nlohmann::json::array();
    for (const auto& [text, name] : by_label)
        out.push_back({{"value", name}, {"text", text}, {"chosen", name == chosen}});
    return out;
}

std::string audit_actor_label(const page_translator& tr, const std::string& who)
{
    constexpr std::string_view scanner = "scanner: ";
    if (who == site::admin_token)
        return tr.text(say("Site administrator"));
    if (who.starts_with(scanner))
        return tr.text(say("Scanner “{title}”"), {{"title", who.substr(scanner.size())}});
    if (who == "environment" || who == "coursegate-ctl" || who.starts_with("sign-in/") ||
        slices::find_slice_by_source("/" + who) != nullptr)
        return tr.text(say("System"));
    return site::name_or_email("", who);
}

std::string audit_reason_text(const page_translator& tr, const std::string& why)
{
    constexpr std::string_view of_import = "import of ";
    if (why.starts_with("matched by email among "))
        return tr.text(say("Student found on Stepik by email"));
    if (!why.starts_with(of_import))
        return courses::describe_stored_reason(tr, why);
    const auto file = why.substr(of_import.size());
    return file.empty() ? tr.text(say("import of a pasted table"))
                        : tr.text(say("import of {file}"), {{"file", file}});
}

} // namespace coursegate::web_gateway
