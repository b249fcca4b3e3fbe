#include "handlers/people/invitation_emails.hpp"

#include "handlers/sign_in/password_hashing.hpp"
#include "handlers/sign_in/return_path.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/people/invitation_emails.hpp"

#include "coursegate/input/mailbox.hpp"
#include "coursegate/mail/layout.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/school_branding.hpp"
#include "coursegate/slices/page_roles.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// The email contains no sign-in token, because it may be read days later. The recipient signs in with this address.
mail::queued_email build_invitation_email(const gateway& app, const due_invitation& invitation)
{
    const values args{{"host", invitation.host},
        {"course", invitation.course.empty() ? name_of_school() : invitation.course}};
    const auto text = [&](std::string_view msgid) {
        return app.pages.text(invitation.language, msgid, args);
    };
    mail::queued_email out;
    out.kind = base::name_of(account_email_kind::invitation);
    out.to = invitation.email;
    out.mailbox = input::normalize_mailbox(invitation.email);
    out.source = out.kind;
    out.subject = text(invitation.host.empty() ? msg("You are invited to “{course}”")
                                               : msg("{host} invited you to “{course}”"));
    out.language = invitation.language;
    const auto path = with_next_param(
        "/login", invitation.is_guest ? slices::find_page_by_role(slices::page_role::invitations).path : "");
    out.text = text(msg("Your videos are ready. Open the link and sign in with this email address:")) + "\n" +
               mail::link_paragraph(text(msg("Sign in")), app.urls.site + path) + mail::footer_separator +
               text(msg("If you do not know the sender, delete this email or block them:")) + "\n" +
               app.urls.site + "/block-sender?token=" + base::to_string(invitation.token) + "\n";
    return out;
}

} // namespace

async::task<void> queue_invitation_emails(gateway& app)
{
    auto body = [&](db::transaction& tx) {
        for (const auto& due : claim_due_invitation_emails(tx))
            mail::enqueue(tx, build_invitation_email(app, due));
    };
    if (app.passwords.can_send_email())
        co_await app.db.transact(body);
}

} // namespace coursegate::web_gateway
