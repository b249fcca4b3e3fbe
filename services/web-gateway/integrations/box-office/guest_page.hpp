// The page "Add a guest" of an event. box-office cannot create the guest's account.
#pragma once

#include "integrations.hpp"

namespace coursegate::web_gateway {

void register_event_guests(gateway& app, integrations& registry);

} // namespace coursegate::web_gateway
