// accounts.email_links: pending changes of e-mail, until the person shows that mail to the new address
// arrives.
#pragma once

#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"

#include <chrono>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

inline constexpr std::chrono::minutes email_link_lasts{60};

void remember_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& email, const std::string& token_hash);

// The e-mail that a link confirms; nothing for another person's link. Does not consume the link, because mail
// programs open links by themselves.
std::optional<std::string> email_of_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Consumes the link and deletes the person's other links.
std::optional<std::string> take_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

int purge_email_links(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
