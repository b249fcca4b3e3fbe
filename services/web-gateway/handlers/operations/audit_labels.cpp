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

using texts::msg;

// web-gateway's own actions. The other daemons have `audit_labels` in their slice.json.
constexpr auto audit_action_labels = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"user.create", msg("Account created")},
    {"user.change", msg("Account updated")},
    {"user.rotate_code", msg("Access code changed")},
    {"user.notifications", msg("Notification settings updated")},
    {"identity.link", msg("External account linked")},
    {"identity.claim", msg("Account ownership verified by the student")},
    {"sign_in_link.create", msg("Sign-in link created")},
    {"user.merge", msg("Accounts merged")},
    {"identity.unlink", msg("External account unlinked")},
    {"telegram_link.create", msg("Bot link created")},
    {"user.impersonate", msg("Staff member viewed the site as this student")},
    {"session.start", msg("Signed in")},
    {"session.end", msg("Signed out")},
    {"session.end_all", msg("Signed out on all devices")},
    {"video.watch", msg("Watched a video")},
    {"role.assign", msg("Role assigned")},
    {"role.remove", msg("Role removed")},
    {"team.invite", msg("Team invitation created")},
    {"team.revoke_invitation", msg("Team invitation revoked")},
    {"team.accept", msg("Team invitation accepted")},
    {"team.join", msg("Team member added")},
    {"team.change", msg("Team member permissions updated")},
    {"team.remove", msg("Team member removed")},
    {"api_key.create", msg("API key created")},
    {"api_key.revoke", msg("API key revoked")},
    {"import.upload", msg("Student import previewed")},
    {"import.start", msg("Students imported")},
    {"invitation.mail", msg("Email invitations sent")},
    {"import.download", msg("Import results downloaded")},
    {"password.set", msg("Password set")},
    {"password.change", msg("Password changed")},
    {"password.remove", msg("Password removed")},
    {"second_factor.enable", msg("Two-factor authentication enabled")},
    {"second_factor.codes", msg("Recovery codes generated")},
    {"second_factor.recover", msg("Recovery code used")},
    {"second_factor.disable", msg("Two-factor authentication disabled")},
    {"secrets.discard", msg("Secrets discarded after the encryption key was lost")},
    {"second_factor.reset", msg("Two-factor authentication reset")},
    {"second_factor.bot", msg("Bot staff commands enabled")},
    {"grant.grant", msg("Access granted manually")},
    {"grant.revoke", msg("Access revoked manually")},
    {"grant.reset", msg("Access reset to follow the rules")},
    {"grant.undo", msg("Action undone")},
    {"access_expiry.set", msg("Access expiry date set")},
    {"access_expiry.remove", msg("Access expiry date removed")},
    {"course_closure.set", msg("Course closed for the student")},
    {"course_closure.remove", msg("Course reopened for the student")},
    {"contact_note.add", msg("Note added")},
    {"contact_note.delete", msg("Note deleted")},
    {"devices.increase_limit", msg("Device limit increased")},
    {"buyer.import", msg("Access imported from Boomstream")},
    {"user.delete", msg("Account deleted")},
    {"user.download", msg("Personal data exported")},
    {"course.connect", msg("Course connected")},
    {"course.change", msg("Course settings updated")},
    {"course.copy", msg("Course settings copied")},
    {"course.archive", msg("Course archived")},
    {"course.restore", msg("Course restored")},
    {"course.offer_transfer", msg("Course transfer offered")},
    {"course.cancel_transfer", msg("Course transfer cancelled")},
    {"course.transfer", msg("Course transferred")},
    {"course.sweep", msg("Full Stepik sync requested")},
    {"course.dismiss_checklist", msg("Setup checklist dismissed")},
    {"course.preview", msg("Video previewed")},
    {"course.silent_player", msg("Playback confirmed without a report from the player")},
    {"course.probe", msg("Connection test started")},
    {"course.download", msg("Student list exported")},
    {"course.subscription", msg("Videos moved to another subscription")},
    {"course.free_lessons", msg("Free lessons updated")},
    {"course.lesson_description", msg("Lesson description updated")},
    {"subscription.set", msg("Boomstream subscription details updated")},
    {"media.change", msg("Lesson videos updated")},
    {"media.upload", msg("Recording sent to Boomstream")},
    {"media.download", msg("Video list exported")},
    {"course.unlock_dates", msg("Unlock dates edited")},
    {"rule.set", msg("Access rule edited")},
    {"rule.remove", msg("Access rule removed")},
    {"sync.request", msg("Stepik sync requested")},
    {"audit.request", msg("Boomstream comparison requested")},
    {"audit_log.download", msg("Audit log exported")},
    {"boomstream.pause", msg("Boomstream updates paused")},
    {"boomstream.resume", msg("Boomstream updates resumed")},
    {"buyer.ignore", msg("External Boomstream buyer ignored")},
    {"messages.redrive", msg("Failed messages retried")},
    {"messages.discard", msg("Failed messages discarded")},
    {"faq.add", msg("FAQ entry added")},
    {"faq.change", msg("FAQ entry updated")},
    {"faq.remove", msg("FAQ entry removed")},
    {"question.answer", msg("Question answered")},
    {"question.close", msg("Question closed without a reply")},
    {"school.change", msg("School branding updated")},
});

} // namespace

std::string audit_action_label(const page_translator& tr, const std::string& action)
{
    for (const auto& s : slices::all()) // the log keeps the actions of a module that was disabled
        if (const auto label = s.audit_labels.find(action); label != s.audit_labels.end())
            return tr.text(label->second);
    const auto known = std::find_if(audit_action_labels.begin(), audit_action_labels.end(),
        [&](const auto& d) { return d.first == action; });
    return known == audit_action_labels.end() ? action : tr.text(known->second);
}

nlohmann::json audit_action_options(const page_translator& tr, const std::string& selected)
{
    std::map<std::string, std::string_view> by_label;
    for (const auto& [name, text] : audit_action_labels)
        by_label.emplace(tr.text(text), name);
    for (const auto& s : slices::enabled_slices())
        for (const auto& [name, text] : s.audit_labels)
            by_label.emplace(tr.text(text), name);
    if (!selected.empty())
        by_label[audit_action_label(tr, selected)] = selected;
    auto out = nlohmann::json::array();
    for (const auto& [text, name] : by_label)
        out.push_back({{"value", name}, {"text", text}, {"chosen", name == selected}});
    return out;
}

std::string audit_actor_label(const page_translator& tr, const std::string& principal)
{
    constexpr std::string_view scanner = "scanner: ";
    if (principal == site::admin_token)
        return tr.text(msg("Site administrator"));
    if (principal.starts_with(scanner))
        return tr.text(msg("Scanner “{title}”"), {{"title", principal.substr(scanner.size())}});
    if (principal == "environment" || principal == "coursegate-ctl" || principal.starts_with("sign-in/") ||
        slices::find_slice_by_source("/" + principal) != nullptr)
        return tr.text(msg("System"));
    return site::name_or_email("", principal);
}

std::string audit_reason_text(const page_translator& tr, const std::string& reason)
{
    constexpr std::string_view of_import = "import of ";
    if (reason.starts_with("matched by email among "))
        return tr.text(msg("Student found on Stepik by email"));
    if (!reason.starts_with(of_import))
        return courses::describe_stored_reason(tr, reason);
    const auto file = reason.substr(of_import.size());
    return file.empty() ? tr.text(msg("import of a pasted table"))
                        : tr.text(msg("import of {file}"), {{"file", file}});
}

} // namespace coursegate::web_gateway
