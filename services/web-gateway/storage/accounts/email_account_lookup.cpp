#include "storage/accounts/email_account_lookup.hpp"

#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/unclaimed_accounts.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr int address_locks = 0x6367656d; // "cgem"

constexpr db::statement lock_address{
    "accounts.lock_address", "select pg_advisory_xact_lock($1::int, hashtext(lower($2)))"};

} // namespace

email_account_match match_account_by_email(db::transaction& tx, const std::string& email)
{
    tx.exec(lock_address, address_locks, email);
    const auto recipient = find_email_recipient(tx, email);
    if (!recipient.user_id)
        return {};
    if (recipient.can_sign_in || is_unclaimed_account(tx, *recipient.user_id))
        return {email_match_status::can_sign_in, *recipient.user_id};
    return {
        is_email_available(tx, email) ? email_match_status::is_unverified : email_match_status::is_reserved};
}

base::uuid find_or_create_by_email(db::transaction& tx, const base::keyring& keys, actor by,
    const std::string& email, const email_account_match& found, const std::string& language)
{
    by.principal = "sign-in/email";
    auto id = found.user_id;
    if (found.status != email_match_status::can_sign_in) {
        release_email(tx, email);
        new_user params;
        params.email = email;
        params.locale = language;
        params.is_code_given = false;
        params.is_email_proved = true;
        id = create_user(tx, keys, by, params).user.id;
    }
    apply_email_proof(tx, by, id);
    return id;
}

} // namespace coursegate::web_gateway
