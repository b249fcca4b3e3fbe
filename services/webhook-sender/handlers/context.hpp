// The dependencies of the page and API handlers.
#pragma once

#include "coursegate/base/keyring.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/site/visitor.hpp"

namespace coursegate::webhook_sender {

using site::visitor;

struct context
{
    db::pool& db;
    const base::keyring& keys;
    const site::pages& pages;
    bool private_too = false; // WEBHOOK_PRIVATE_ADDRESSES
};

} // namespace coursegate::webhook_sender
