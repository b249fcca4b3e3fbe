// Makes the types of a Stepik account part of this service's domain.
#pragma once

#include "coursegate/stepik/stepik_account.hpp"

namespace coursegate::web_gateway {

using stepik::stepik_account;
using stepik::stepik_tokens;

} // namespace coursegate::web_gateway
