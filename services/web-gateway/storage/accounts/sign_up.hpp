// Accounts for people whom staff had not entered: they signed up by themselves, with an external account.
#pragma once

#include "domain/site_namespace.hpp"
#include "domain/user.hpp"

#include "coursegate/base/keyring.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct sign_up_details
{
    std::vector<std::string> emails; // verified; the account gets the first that is free here
    std::string placeholder_name;    // "stepik-900": the local part of a placeholder email
    std::string mail_domain;         // of the address that Boomstream gets in place of an email
};

// `params` without email.
base::uuid sign_up_user(db::transaction& tx, const base::keyring& keys, const actor& by, new_user params,
    const sign_up_details& details);

} // namespace coursegate::web_gateway
