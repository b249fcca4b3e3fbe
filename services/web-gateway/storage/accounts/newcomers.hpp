// Accounts of people whom nobody had written down: they came by themselves, with an account elsewhere.
#pragma once

#include "domain/names.hpp"
#include "domain/user.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/principal.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct newcomer
{
    std::vector<std::string> emails; // proved ones; the first that nobody has here becomes the account's
    std::string known_as;            // "stepik-900": stands for an e-mail where there is none
    std::string mail_domain;         // for what Boomstream gets in place of an e-mail
};

// `wish` without e-mail.
base::uuid create_newcomer(
    db::transaction& tx, const base::keyring& keys, const actor& by, new_user wish, const newcomer& n);

} // namespace coursegate::web_gateway
