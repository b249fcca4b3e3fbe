#include "handlers/people/invitation_letters.hpp"

#include "handlers/sign_in/destination.hpp"
#include "handlers/sign_in/own_passwords.hpp"
#include "storage/accounts/letters.hpp"
#include "storage/audit_log.hpp"
#include "storage/people/invitation_letters.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/reading.hpp"
#include "coursegate/site/school.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// The letter has no way in, because it may be read days later: its reader signs in by this address.
mail::queued_letter letter_of_invitation(const gateway& g, const due_invitation& due)
{
    const values with{{"host", due.host}, {"course", due.course.empty() ? name_of_school() : due.course}};
    const auto text = [&](std::string_view msgid) { return g.pages.text(due.language, msgid, with); };
    mail::queued_letter out;
    out.kind = invitation_letter;
    out.to = due.email;
    out.subject = text(
        due.host.empty() ? say("You are invited to “{course}”") : say("{host} invites you to “{course}”"));
    out.text =
        out.subject + ".\n\n" +
        text(say("The videos are waiting for you. Open the link and sign in with this e-mail address:")) +
        "\n" + g.addresses.site + with_next("/login", due.is_guest ? "/invitations" : "") + "\n\n" +
        text(say("You don't know the sender? Then delete this letter, or block the sender:")) + "\n" +
        g.addresses.site + "/block-sender?token=" + base::to_string(due.token) + "\n";
    return out;
}

} // namespace

// A crash before COMMIT asks for nothing. After COMMIT, the form that is sent again asks for no second letter.
async::task<http::response> guest_letter_form(gateway& g, http::request& request, const visitor& who)
{
    const auto id = path_uuid(request, "id");
    if (!g.passwords.mails())
        co_return g.pages.problem(404, reader_of(who));
    sent_form(request).finish();
    const auto by = who.acting(request);
    auto body = [&](db::transaction& tx) {
        const auto course = "course/" + std::to_string(invite_guest(tx, who, id));
        write_audit(tx, by, "invitation.mail", course + "/guest/" + base::to_string(id), nullptr, nullptr);
    };
    co_await g.db.transact(body);
    co_return http::response::redirect("/admin/guests/addresses/" + base::to_string(id));
}

async::task<void> mail_invitations(gateway& g)
{
    auto body = [&](db::transaction& tx) {
        for (const auto& due : take_due_invitations(tx, g.keys))
            mail::put(tx, letter_of_invitation(g, due));
    };
    if (g.passwords.mails())
        co_await g.db.transact(body);
}

} // namespace coursegate::web_gateway
