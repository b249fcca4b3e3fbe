// Calls to the gateway that link a Telegram account to an account here. The gateway knows the accounts and
// decides; the bot passes on what Telegram says about the sender. All calls throw base::dependency_down;
// `key` is an Idempotency-Key.
#pragma once

#include "clients/gateway_client.hpp"
#include "domain/update.hpp"

#include <string>
#include <vector>

namespace coursegate::telegram_bot {

// The ways in which an unlinked person can currently prove who they are.
struct link_options
{
    std::string page{}; // a one-time URL to sign in and confirm; empty: there is no site
    bool by_email = false;
    bool by_phone = false;
};
async::task<link_options> link_options_for(gateway_client& gateway, const person& who, std::string key);

enum class letter
{
    on_its_way, // if an account has this e-mail, which is not revealed
    no_email,   // the text is not an e-mail address
    too_many,
    no_mail, // the gateway has no mail set up
};
async::task<letter> mail_code(gateway_client& gateway, const person& who, const std::string& email,
    const std::string& language, std::string key);

// The kind of proof; the names are the API's.
enum class proof
{
    token,    // of a link that was made on the site
    code,     // that was mailed
    phone,    // that Telegram vouches for
    question, // about a token or a phone, to which the person has said yes
};

enum class linking
{
    linked,
    asks,       // nothing is linked until the person says that the accounts are theirs
    known,      // it was linked to this account already
    not_proved, // a used or expired link or code, or an unknown number
    wrong_code,
    somebody_elses, // this Telegram account is linked to another account
    has_another,    // the account is linked to another Telegram account
};
struct offered_account
{
    std::string name;    // may be empty
    std::string email;   // may be empty
    std::string made_by; // a person of the staff; empty: the school, or the account's own holder
    bool is_self_made = false;
};
struct linked_account
{
    linking how = linking::not_proved;
    std::string first_name{}; // of the linked account
    std::string question{};   // with `asks`: the id that a yes brings back
    std::vector<offered_account> offered{};
};
// A token and a phone number lead to `asks`, never to `linked`.
async::task<linked_account> link_account(
    gateway_client& gateway, const person& who, proof by, const std::string& value, std::string key);

} // namespace coursegate::telegram_bot
