// Sign-in through Stepik. The client is in libs/stepik, because the probe uses it too.
#pragma once

#include "clients/id_token.hpp"
#include "domain/sign_in/stepik_account.hpp"

#include "coursegate/stepik/stepik_login.hpp"

namespace coursegate::web_gateway {

using stepik::stepik_login;
using stepik::stepik_login_settings;
using stepik::stepik_visitor;

} // namespace coursegate::web_gateway
