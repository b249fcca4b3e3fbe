// Calls to the gateway that link a Telegram account to an account here. The gateway knows the accounts and
// decides; the bot passes on what Telegram says about the sender. All calls throw base::dependency_down;
// `key` is an Idempotency-Key.
#pragma once

#include "clients/gateway_client.hpp"
#include "domain/update.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// The verification methods currently available to an unlinked user.
struct link_options
{
    std::string page{};        // where to sign in; empty: there is no site
    std::string stepik_page{}; // the same with Stepik; empty: that is not enabled
    bool can_link_by_email = false;
    bool can_link_by_phone = false;
    bool has_return_link = false; // they have signed in, and have come back without the page's button
};
async::task<link_options> fetch_link_options(gateway_client& gateway, const telegram_user& user,
    const std::string& bot_username, std::int64_t lesson_id, std::string key);

enum class code_email_status
{
    accepted,
    invalid_email, // the text is not an email address
    rate_limited,
    email_disabled, // the gateway has no mail set up
};
async::task<code_email_status> send_verification_code(gateway_client& gateway, const telegram_user& user,
    const std::string& email, const std::string& language, std::string key);

// The kind of proof; the names are the API's.
enum class proof_kind
{
    token,    // of a link that was made on the site
    code,     // that was mailed
    phone,    // that Telegram vouches for
    question, // the user's confirmation of a token or a phone number
};

enum class link_status
{
    linked,
    needs_confirmation, // nothing is linked until the user confirms owning the accounts
    already_linked,     // it was linked to this account already
    invalid_proof,      // a used or expired link or code, or an unknown number
    wrong_code,
    email_unusable, // an account that is in use has the address, but has not verified it
    telegram_taken, // this Telegram account is linked to another account
    account_taken,  // the account is linked to another Telegram account
};
struct account_candidate
{
    std::string name;    // may be empty
    std::string email;   // may be empty
    std::string made_by; // a person of the staff; empty: the school, or the account's own holder
    bool is_self_registered = false;
    bool has_stepik = false;
    std::vector<std::string> purchases{}; // titles of courses
};
struct link_result
{
    link_status status = link_status::invalid_proof;
    std::string first_name{}; // of the linked account
    std::string question{};   // with `needs_confirmation`: the id that the confirmation returns
    std::vector<account_candidate> offered{};
    std::vector<std::string> ending_methods{}; // of the second offered account: "email", "password", …
    std::int64_t lesson_id = 0;                // that the person came for; 0: none
};
// A phone number, and any token but that of a return link, lead to `needs_confirmation`, never to `linked`.
async::task<link_result> link_account(gateway_client& gateway, const telegram_user& user, proof_kind by,
    const std::string& value, const std::string& language, std::string key);

} // namespace coursegate::telegram_bot
