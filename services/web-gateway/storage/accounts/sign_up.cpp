#include "storage/accounts/sign_up.hpp"

#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/users.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement set_buyer_email{
    "accounts.set_buyer_email", "update accounts.users set buyer_email = $2 where id = $1"};

// The first free email of `details`, else a placeholder in .invalid (RFC 2606).
std::string pick_available_email(db::transaction& tx, const sign_up_details& details)
{
    for (const auto& email : details.emails)
        if (release_email(tx, email))
            return email;
    const auto plain = details.placeholder_name + "@no-mail.invalid";
    return find_user_by_email(tx, plain)
               ? details.placeholder_name + "-" + base::random_digits(6) + "@no-mail.invalid"
               : plain;
}

} // namespace

base::uuid sign_up_user(db::transaction& tx, const base::keyring& keys, const actor& by, new_user params,
    const sign_up_details& details)
{
    params.email = pick_available_email(tx, details);
    params.is_code_given = false;
    params.is_email_proved = true;
    const auto id = create_user(tx, keys, by, params).user.id;
    tx.exec(set_buyer_email, id, base::to_string(id) + "@" + details.mail_domain);
    return id;
}

} // namespace coursegate::web_gateway
