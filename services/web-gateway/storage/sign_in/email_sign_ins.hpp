// accounts.email_sign_ins: emails that prove an address. Each has eight digits and a link; the first of the two that
// signs in uses the email up. Wrong digits and further emails never end a link, so nobody can lock the owner of an
// address out.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::size_t email_code_digits = 8;
inline constexpr std::chrono::minutes email_code_ttl{10};
inline constexpr int max_email_code_attempts = 5;

struct email_sign_in
{
    base::uuid sign_in_id{};
    std::string email;
    std::string next;
};

// Each is 32 raw bytes.
struct email_secrets
{
    std::string link_hash{};
    std::string code_hmac{};
    std::string browser_hash{};
};

// The link lasts as long as every emailed link (one_time_sign_in_tokens.hpp).
void save_email_sign_in(db::transaction& tx, const email_sign_in& attempt, const email_secrets& secrets);

// Nothing if another browser asked for the email, or the email is used up or expired.
std::optional<email_sign_in> find_email_sign_in_by_browser(
    db::transaction& tx, const base::uuid& sign_in_id, const std::string& browser_hash);
// Nothing if the link is unknown, used up or expired. Locks the email until the transaction ends.
std::optional<email_sign_in> find_email_sign_in_by_link(db::transaction& tx, const std::string& link_hash);
// The page that the link leads to, also after its use; empty if the link is unknown.
std::string email_link_return_path(db::transaction& tx, const std::string& link_hash);

struct email_code_result
{
    std::optional<email_sign_in> matching{}; // locked until the transaction ends
    bool may_try_again = false;
};
// Compares the code with every email that this browser has asked for to this address, because emails may arrive out of
// order. Wrong digits count against each of these emails.
email_code_result verify_email_code(
    db::transaction& tx, const std::string& email, const email_secrets& entered);

void consume_email_sign_in(db::transaction& tx, const base::uuid& sign_in_id);

int purge_email_sign_ins(db::transaction& tx, int limit);

} // namespace coursegate::web_gateway
