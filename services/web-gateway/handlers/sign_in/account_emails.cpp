#include "handlers/sign_in/account_emails.hpp"

#include "handlers/sign_in/password_hashing.hpp"
#include "storage/accounts/account_emails.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/sign_in/email_sign_ins.hpp"

#include "coursegate/mail/layout.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"

namespace coursegate::web_gateway {
namespace {

// An email is two sentences, with a URL between or after them.
struct email_template
{
    std::string_view subject;
    std::string_view before;
    std::string_view after;
    std::string_view link_path; // the link's token, if any, is appended; empty: the token alone
    std::string_view button = msg("Sign in");
};

email_template email_template_for(account_email_kind kind)
{
    constexpr auto works_once =
        msg("This link can be used once and expires in one hour. If you did not request it, you can "
            "ignore this email.");
    switch (kind) {
    case account_email_kind::password_link:
        return {msg("Set your password"),
            msg("We received a request to set a password for this email address. Set it here:"), works_once,
            "/login/password/set?token=", msg("Set password")};
    case account_email_kind::sign_in_link:
        return {msg("Your sign-in link"),
            msg("Here is the sign-in link you requested. It can be used once and expires in one hour:"),
            msg("If you did not request this link, you can safely ignore this email."), "/login/link?token="};
    case account_email_kind::restore_access:
        return {msg("A sign-in link was created for your account"),
            msg("Your course team created a one-time sign-in link for your account, valid for 24 hours. If "
                "you requested it, no action is needed."),
            msg("If you did not, sign out of all devices in your profile and contact the course team."),
            "/profile", msg("Open profile")};
    case account_email_kind::email_link:
        return {msg("Verify your email"),
            msg("We received a request to add this email address to an account. To verify it, open this "
                "link in the browser where you are signed in:"),
            works_once, "/profile/email/confirm?token=", msg("Verify email")};
    case account_email_kind::email_taken:
        return {msg("Your email address was entered for another account"),
            msg("We received a request to add this email address to another account. It already belongs to "
                "your account, so nothing has changed."),
            msg("Sign in to your existing account:"), "/login"};
    case account_email_kind::email_unconfirmed:
        return {msg("You cannot sign in with this email address yet"),
            msg("We received a request to sign in with this email address. Course staff added it to an "
                "account, but it must be verified before you can use it to sign in."),
            msg("Sign in with Stepik, Telegram, Google, or your access code, then verify the address in "
                "your profile:"),
            "/login"};
    case account_email_kind::email_changed:
        return {msg("Your email address was changed"),
            msg("Your account email is now {email}. Use it to sign in. We will send future emails there."),
            msg("If this was not you, sign in with the new address or a linked account and change it back "
                "immediately:"),
            "/login"};
    case account_email_kind::telegram_code:
        return {msg("Your Telegram verification code"),
            msg("We received a request to link Telegram to your account. Send this code to the bot:"),
            msg("The code can be used once and expires in 10 minutes. Do not share it: anyone who has it "
                "can sign in as you. If you did not request it, ignore this email."),
            ""};
    case account_email_kind::
        email_sign_in: // render_account_email() handles this kind and the next without a template
    case account_email_kind::invitation:
    case account_email_kind::ways_in_changed:
        break;
    }
    return {msg("Your sign-in methods have changed"),
        msg("The sign-in methods for your account have changed:"),
        msg("If this was you, no action is needed. If not, sign in and remove anything you do not "
            "recognize:"),
        "/profile", msg("Open profile")};
}

// The code comes first, so that a phone's notification shows it. The email is the same for every address.
mail::email_message render_sign_in_email(
    const gateway& app, const mail::queued_email& queued, const std::string& secret)
{
    const auto digits = secret.substr(0, email_code_digits);
    const auto text = [&](std::string_view msgid) {
        return app.pages.text(queued.language, msgid, {{"code", digits}});
    };
    mail::email_message out;
    out.to = queued.to;
    out.subject = text(msg("{code} is your verification code"));
    out.text =
        text(msg("Enter this code to sign in. It expires in 10 minutes.")) + "\n\n" + digits + "\n\n" +
        text(msg("Or use this link. It can be used once and expires in one hour:")) + "\n" +
        mail::link_paragraph(text(msg("Sign in")),
            app.urls.site + "/login/email/link?token=" + secret.substr(email_code_digits)) +
        "\n" +
        text(
            msg("Do not share the code or the link. If you did not request this email, you can ignore it.")) +
        "\n";
    return out;
}

mail::email_message render_account_email(
    const gateway& app, const mail::queued_email& queued, const std::string& secret, const std::string& email)
{
    const auto kind = base::find_enum<account_email_kind>(queued.kind); // a newer gateway may have queued it
    if (kind == account_email_kind::email_sign_in)
        return render_sign_in_email(app, queued, secret);
    if (kind == account_email_kind::invitation)
        return mail::to_email_message(queued);
    const auto content = email_template_for(kind.value_or(account_email_kind::ways_in_changed));
    const auto text = [&](std::string_view msgid) {
        return app.pages.text(queued.language, msgid, {{"email", email}});
    };
    std::string changes;
    if (kind == account_email_kind::ways_in_changed) {
        changes = "\n";
        for (const auto& change : parse_security_changes(secret))
            changes += "\n- " + translate_error(app.pages, queued.language, change);
    }
    const auto token = changes.empty() ? secret : std::string();
    const auto action = content.link_path.empty()
                            ? "\n" + token + "\n"
                            : mail::link_paragraph(text(content.button),
                                  app.urls.site + std::string(content.link_path) + token);
    const auto after = "\n" + text(content.after) + "\n";
    mail::email_message out;
    out.to = queued.to;
    out.subject = text(content.subject);
    out.text = text(content.before) + changes + "\n" + (token.empty() ? after + action : action + after);
    return out;
}

} // namespace

mail::queue_hooks account_email_hooks(const gateway& app)
{
    mail::queue_hooks out;
    out.render = [&app](db::transaction& tx, const mail::queued_email& queued) {
        return std::optional(render_account_email(app, queued, decrypt_email_token(app.keys, queued).expose(),
            current_recipient_email(tx, queued)));
    };
    return out;
}

async::task<void> send_security_alerts(gateway& app)
{
    bool has_more = true;
    while (has_more) {
        has_more = co_await app.db.transact([&](db::transaction& tx) {
            return dispatch_next_security_alert(tx, app.keys, app.passwords.can_send_email());
        });
    }
}

} // namespace coursegate::web_gateway
