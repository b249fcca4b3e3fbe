// accounts.email_links: who wants to have another e-mail, until they show that letters there reach them.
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

// The e-mail that a link is about; nothing for another person's. Looks, and takes nothing: mail programs open
// links by themselves.
std::optional<std::string> email_of_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);
// Once; the person's others go with it.
std::optional<std::string> take_email_link(
    db::transaction& tx, const base::uuid& user_id, const std::string& token_hash);

int purge_email_links(db::transaction& tx, int most);

} // namespace coursegate::web_gateway
