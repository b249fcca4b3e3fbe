// The button on a guest's page that emails the invitation. guest-list has no login to the mail server.
#pragma once

#include "integrations.hpp"

namespace coursegate::web_gateway {

void register_guest_emails(gateway& app, integrations& registry);

} // namespace coursegate::web_gateway
