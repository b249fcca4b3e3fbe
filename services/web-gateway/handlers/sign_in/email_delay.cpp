#include "handlers/sign_in/email_delay.hpp"

#include "handlers/sign_in/login_protection.hpp"
#include "handlers/sign_in/password_hashing.hpp"
#include "storage/accounts/account_emails.hpp"

namespace coursegate::web_gateway {

async::task<bool> is_email_delayed(gateway& app, const http::request& request)
{
    if (!app.passwords.mail)
        co_return false;
    const auto source = email_request_keys(app, request, "", attempt_purpose::email_letter).source;
    // Only sign-in codes are queued for every address. A count of other kinds would reveal accounts.
    const std::string kind(base::name_of(account_email_kind::email_sign_in));
    co_return co_await app.db.transact([&](db::transaction& tx) {
        return mail::may_be_delayed(tx, source, kind, app.passwords.mail->daily_budget);
    });
}

} // namespace coursegate::web_gateway
