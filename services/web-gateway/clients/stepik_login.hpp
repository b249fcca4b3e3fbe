// Stepik as a way to prove who somebody is there: its authorization code grant, and what their own token then
// tells. The token is kept nowhere.
#pragma once

#include "clients/id_token.hpp"
#include "domain/sign_in/stepik_account.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct stepik_login_settings
{
    std::string url; // https://stepik.org
    std::string client_id;
    base::secret client_secret;
};

// Somebody who has just agreed at Stepik.
struct stepik_visitor
{
    stepik_account who; // without e-mails and courses
    base::secret token;
    std::vector<std::int64_t> email_ids{}; // by which Stepik keeps the addresses
};

// Lives on one executor. Errors are oidc_errc.
class stepik_login
{
public:
    stepik_login(http::client& web, stepik_login_settings s) : web_(web), settings_(std::move(s)) {}

    std::string address_of(const std::string& redirect_uri, const std::string& state) const;

    // Who gave `code`; a guest is refused.
    async::task<base::result<stepik_visitor>> redeem(std::string code, std::string redirect_uri);

    // With the e-mails, and which of `courses` they learn in (the first hundred are asked for). What Stepik
    // does not tell stays empty.
    async::task<stepik_account> look_closer(stepik_visitor v, std::vector<std::int64_t> courses);

private:
    async::task<base::result<base::secret>> token(std::string code, std::string redirect_uri);
    async::task<base::result<nlohmann::json>> get(std::string path, base::secret token);

    http::client& web_;
    stepik_login_settings settings_;
};

} // namespace coursegate::web_gateway
