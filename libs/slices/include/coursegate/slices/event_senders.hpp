// Which daemon has published an event. An event's `source` is only a claim; the broker verifies the login.
#pragma once

#include "coursegate/slices/slices.hpp"

#include <string>
#include <string_view>

namespace coursegate::slices {

// The slice whose broker login this is: its role(), also behind a prefix ("school_coursegate_billing").
// nullptr for any other login: the administrator's, or one that an operator has named differently.
const slice* owner_of_login(std::string_view login);

// The slice that an event's `source` ("/billing") names, or nullptr.
const slice* find_slice_by_source(const std::string& source);

// For amqp::consumer: an event must name its login, and a daemon's login publishes in that daemon's name only. Returns
// why the event is refused, or "" if it is accepted.
std::string validate_sender(const std::string& login, const std::string& source);

} // namespace coursegate::slices
