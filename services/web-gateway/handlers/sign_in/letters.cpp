#include "handlers/sign_in/letters.hpp"

#include "handlers/sign_in/own_passwords.hpp"
#include "storage/accounts/letters.hpp"
#include "storage/accounts/way_in_notices.hpp"
#include "storage/sign_in/email_sign_ins.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/school.hpp"

namespace coursegate::web_gateway {
namespace {

// A letter is two sentences, with an address between or after them.
struct letter_words
{
    std::string_view subject;
    std::string_view before;
    std::string_view after;
    std::string_view leads_to; // the link's token, if any, is appended; empty: the token alone
};

letter_words words_of(std::string_view kind)
{
    constexpr auto works_once = say("The link works once and for an hour. If you did not ask for it, do "
                                    "nothing: nothing has changed.");
    if (kind == "password_link")
        return {say("Set your password"),
            say("Somebody, hopefully you, asked for a password for this e-mail address. Set it here:"),
            works_once, "/login/password/set?token="};
    if (kind == "sign_in_link")
        return {say("Your link to sign in"),
            say("Somebody, hopefully you, asked for a link that signs you in. It works once, within an hour:"),
            say("If you did not ask for it, do nothing: without this letter nobody gets in."),
            "/login/link?token="};
    if (kind == "let_in_again")
        return {say("Somebody made a link into your account"),
            say("Those who run your course made a link that signs in to your account once, within a day. If you "
                "asked them for it, all is well."),
            say("If you did not, sign out everywhere in your profile, and ask them about it."), "/profile"};
    if (kind == "email_link")
        return {say("Confirm your e-mail"),
            say("Somebody, hopefully you, wants to use this e-mail address for an account. "
                "Confirm it here, in the browser where you are signed in:"),
            works_once, "/profile/email/confirm?token="};
    if (kind == "email_taken")
        return {say("Your e-mail was given for another account"),
            say("Somebody, hopefully you, wants to use this e-mail address for another account. "
                "It belongs to yours, and nothing has changed."),
            say("Sign in to the account that has it:"), "/login"};
    if (kind == "email_unconfirmed")
        return {say("This address does not sign you in yet"),
            say("Somebody, hopefully you, asked to sign in by this e-mail address. The staff of a course wrote it "
                "down, and nobody has confirmed it, so a letter alone does not open the account."),
            say("Sign in with Stepik, Telegram, Google or your code, and confirm the address in your profile:"),
            "/login"};
    if (kind == "email_changed")
        return {say("Your e-mail was changed"),
            say("The e-mail address of your account is {email} from now on. "
                "You sign in with it, and letters go there."),
            say("Was it not you? Sign in with the new address or a linked account, "
                "and change it back at once:"),
            "/login"};
    if (kind == "telegram_code")
        return {say("Your code for Telegram"),
            say("Somebody, hopefully you, wants to link a Telegram account to your account here. "
                "This is the code that the bot asks for:"),
            say("It works once and for ten minutes. If you did not ask for it, do nothing, and tell nobody "
                "the code: whoever has it can sign in as you."),
            ""};
    return {say("The ways into your account have changed"),
        say("This has changed in how one gets into your account:"),
        say("If it was you, all is well. If not, sign in and end what you don't know:"), "/profile"};
}

// The digits stand first, where a phone's notification shows them. The letter is the same for every address.
mail::letter sign_in_letter(const gateway& g, const mail::queued_letter& due, const std::string& secret)
{
    const auto digits = secret.substr(0, email_code_digits);
    const auto text = [&](std::string_view msgid) {
        return g.pages.text(due.language, msgid, {{"code", digits}});
    };
    mail::letter out;
    out.to = due.to;
    out.from_name = name_of_school();
    out.subject = text(say("{code} is your code to sign in"));
    out.text =
        text(say("Your code to sign in: {code}. It works for 10 minutes.")) + "\n\n" +
        text(say("Or open this link. It works once, within an hour:")) + "\n" + g.addresses.site +
        "/login/email/link?token=" + secret.substr(email_code_digits) + "\n\n" +
        text(say(
            "Give the code and the link to nobody. If you did not ask for this letter, just delete it.")) +
        "\n";
    return out;
}

mail::letter written(
    const gateway& g, const mail::queued_letter& due, const std::string& secret, const std::string& email)
{
    if (due.kind == email_sign_in_letter)
        return sign_in_letter(g, due, secret);
    if (due.kind == invitation_letter) {
        auto out = mail::as_put(due);
        out.from_name = name_of_school();
        return out;
    }
    const auto words = words_of(due.kind);
    const auto text = [&](std::string_view msgid) {
        return g.pages.text(due.language, msgid, {{"email", email}});
    };
    std::string changes;
    if (due.kind == ways_in_changed) {
        changes = "\n";
        for (const auto& change : changes_in(secret))
            changes += "\n- " + said_in(g.pages, due.language, change);
    }
    const auto token = changes.empty() ? secret : std::string();
    const bool has_link = !token.empty();
    const auto address =
        words.leads_to.empty() ? token : g.addresses.site + std::string(words.leads_to) + token;
    mail::letter out;
    out.to = due.to;
    out.from_name = name_of_school();
    out.subject = text(words.subject);
    out.text = text(words.before) + changes + "\n\n" + (has_link ? address : text(words.after)) + "\n\n" +
               (has_link ? text(words.after) : address) + "\n";
    return out;
}

} // namespace

mail::queue_hooks letters_of(const gateway& g)
{
    mail::queue_hooks out;
    out.write = [&g](db::transaction& tx, const mail::queued_letter& due) {
        return std::optional(written(g, due, token_in(g.keys, due).expose(), email_of_reader(tx, due)));
    };
    return out;
}

async::task<void> tell_ways_in(gateway& g)
{
    bool goes_on = true;
    while (goes_on) {
        auto body = [&](db::transaction& tx) { return tell_due_way_in(tx, g.keys, g.passwords.mails()); };
        goes_on = co_await g.db.transact(body);
    }
}

} // namespace coursegate::web_gateway
