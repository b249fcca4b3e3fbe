// Sign-in through Stepik: runs its authorization code grant, then reads the person's account with the
// person's token.
#pragma once

#include "coursegate/stepik/stepik_account.hpp"
#include "coursegate/stepik/stepik_error.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace coursegate::stepik {

struct stepik_login_settings
{
    std::string url; // https://stepik.org
    std::string client_id;
    base::secret client_secret;
};

// A person who has just given consent at Stepik.
struct stepik_visitor
{
    stepik_account account; // without emails and courses
    stepik_tokens tokens;
    std::vector<std::int64_t> email_ids{}; // Stepik's ids of the person's email addresses
};

// Runs on one executor. Errors are stepik_errc: unreachable, refused, bad_response.
class stepik_login
{
public:
    stepik_login(http::client& web, stepik_login_settings options) : web_(web), settings_(std::move(options))
    {}

    // `verifier` is that of PKCE (RFC 7636). Stepik does not document PKCE; a server without it ignores the parameters.
    std::string authorization_url(
        const std::string& redirect_uri, const std::string& state, const std::string& verifier) const;

    // Exchanges `code` for a token and identifies the person. A Stepik guest is refused.
    async::task<base::result<stepik_visitor>> exchange_code(
        std::string code, std::string redirect_uri, std::string verifier);

    // Adds the person's emails, and those of `courses` that the person is enrolled in (only the first hundred are
    // checked). A field stays empty if Stepik does not respond.
    async::task<stepik_account> load_account_details(
        stepik_visitor visitor, std::vector<std::int64_t> courses);

private:
    async::task<base::result<stepik_tokens>> fetch_tokens(
        std::string code, std::string redirect_uri, std::string verifier);
    async::task<base::result<nlohmann::json>> get(std::string path, base::secret token);

    http::client& web_;
    stepik_login_settings settings_;
};

} // namespace coursegate::stepik
