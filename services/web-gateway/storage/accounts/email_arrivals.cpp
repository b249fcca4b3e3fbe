#include "storage/accounts/email_arrivals.hpp"

#include "storage/accounts/emails.hpp"
#include "storage/accounts/invitations.hpp"
#include "storage/accounts/owner_proofs.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr int address_locks = 0x6367656d; // "cgem"

constexpr db::statement lock_address{
    "accounts.email_turn", "select pg_advisory_xact_lock($1::int, hashtext(lower($2)))"};

} // namespace

email_arrival look_at_email_arrival(db::transaction& tx, const std::string& email)
{
    tx.exec(lock_address, address_locks, email);
    const auto to = addressee_of(tx, email);
    if (!to.user_id)
        return {};
    if (to.opens || is_waiting_for_owner(tx, *to.user_id))
        return {email_standing::opens, *to.user_id};
    return {is_email_available(tx, email) ? email_standing::is_noted : email_standing::is_held};
}

base::uuid arrive_by_email(db::transaction& tx, const base::keyring& keys, actor by, const std::string& email,
    const email_arrival& found, const std::string& language)
{
    by.who = "sign-in/email";
    auto id = found.user_id;
    if (found.how != email_standing::opens) {
        release_email(tx, email);
        new_user wish;
        wish.email = email;
        wish.locale = language;
        wish.is_code_given = false;
        wish.is_email_proved = true;
        id = create_user(tx, keys, by, wish).user.id;
    }
    accept_letter(tx, by, id);
    return id;
}

} // namespace coursegate::web_gateway
