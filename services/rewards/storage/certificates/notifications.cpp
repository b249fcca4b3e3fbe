#include "storage/certificates/notifications.hpp"

#include "events/certificate_issued.hpp"
#include "events/certificate_revoked.hpp"

#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::rewards {
namespace {

using texts::msg;

struct certificate_notification
{
    std::string deduplication_key; // below "certificate/<id>/"
    std::string_view heading;
    std::string_view text;
    std::string_view button;
    std::string link;
};

void notify_certificate_holder(db::transaction& tx, const certificate_template& definition,
    const certificate& certificate, bool is_unsolicited, const certificate_notification& content)
{
    events::notification_requested notification(
        events::sender::course_if(is_unsolicited, definition.courses.front()), certificate.user_id,
        "certificate/" + base::to_string(certificate.certificate_id) + "/" + content.deduplication_key,
        content.heading, content.text,
        {{"title", certificate.newest ? certificate.newest->title : definition.title}});
    notification.topic = "certificates";
    if (certificate.revocation_reason)
        notification.values["reason"] = *certificate.revocation_reason;
    notification.set_link(content.link, content.button);
    notification.course_id = definition.courses.front();
    outbox::add(tx, "rewards", notification);
}

certificate_notification missing_step_notification(const certificate_template& definition, requirement first)
{
    const std::string key(base::name_of(first));
    if (first == requirement::exam)
        return {key, msg("Take the exam to earn your certificate"),
            msg("You have passed all lessons. The certificate “{title}” also requires the exam."),
            msg("Go to exam"), "/exams/" + base::to_string(definition.exam_id.value())};
    if (first == requirement::purchase)
        return {key, msg("You have earned a certificate"),
            msg("You have met all requirements for the certificate “{title}”. You can buy it now."),
            msg("View certificate"), "/certificates"};
    return {key, msg("Your certificate needs your name"),
        msg("You have earned the certificate “{title}”. Enter your name as it should appear on it."),
        msg("Add your name"), "/certificates"};
}

// A certificate can be revoked and restored many times, and each time needs its own notification.
std::string unique_notification_key(std::string_view kind)
{
    return std::string(kind) + "/" + base::to_string(base::new_uuid());
}

} // namespace

void publish_certificate_event(
    db::transaction& tx, const certificate& certificate, const events::cause& cause)
{
    const auto& document = certificate.newest.value();
    for (const auto& course : document.courses) {
        const certificate_issued event{certificate.certificate_id, certificate.template_id, certificate.code,
            document.title, certificate.user_id, course.course_id};
        if (certificate.revoked_at)
            outbox::add(tx, "rewards", certificate_revoked{event, certificate.is_refunded()}, cause);
        else
            outbox::add(tx, "rewards", event, cause);
    }
}

void notify_certificate_state(db::transaction& tx, const certificate_template& definition,
    const certificate& certificate, bool is_unsolicited)
{
    certificate_notification content{"ready", msg("Your certificate is ready"),
        msg("Congratulations! Your certificate “{title}” is ready to download and share."),
        msg("View certificate"), "/certificates"};
    if (certificate.state == certificate_state::earned)
        content = missing_step_notification(definition, certificate.missing.at(0));
    if (certificate.revoked_at) {
        content.deduplication_key = unique_notification_key("withdrawn");
        content.heading = msg("Your certificate has been revoked");
        content.text = certificate.is_refunded()
                           ? msg("The certificate “{title}” was refunded. Buy it again to restore it.")
                           : msg("The school has revoked the certificate “{title}”. Reason: {reason}");
    }
    notify_certificate_holder(tx, definition, certificate, is_unsolicited, content);
}

void notify_certificate_restored(
    db::transaction& tx, const certificate_template& definition, const certificate& certificate)
{
    notify_certificate_holder(tx, definition, certificate, /*is_unsolicited=*/true,
        {unique_notification_key("restored"), msg("Your certificate is valid again"),
            msg("Your certificate “{title}” has been restored. Its link is unchanged."),
            msg("View certificate"), "/certificates"});
}

} // namespace coursegate::rewards
