// Calls Stepik with an author's application, to check that it can read a course and to find students by email. It
// stores nothing: stepik-sync does the regular reading of the course.
#pragma once

#include "domain/catalog/credential_problems.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/secret.hpp"
#include "coursegate/http/client.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct stepik_application
{
    std::int64_t course_id = 0;
    std::string client_id;
    base::secret client_secret;
};

struct stepik_course_view
{
    std::vector<credential_problem> errors;
    std::string title;                            // from Stepik; empty if it was not read
    std::optional<std::int64_t> learners_group{}; // nullopt: Stepik hides it from the owner
    bool needs_plan = false;                      // Stepik says that the gradebook is part of another plan
    bool is_managed = false; // the application's owner is the owner or an admin of the course
    std::optional<std::int64_t> first_section{};
};

struct stepik_search_hit
{
    std::int64_t id = 0;
    std::string name; // may be empty
};

struct stepik_search_result
{
    std::optional<credential_problem> error{};
    std::vector<stepik_search_hit> people; // a few at most
};

// Runs on one executor. All calls only read, so a crash during them leaves nothing anywhere. Responses are never
// logged.
class stepik_course_client
{
public:
    stepik_course_client(http::client& web, std::string url) : web_(web), url_(std::move(url)) {}

    // Gets a token with the application's ID and secret, then reads the course as the application's owner sees it.
    async::task<stepik_course_view> check_course_access(stepik_application app);

    // The students of the course that Stepik finds for `email`. Stepik may also match a part of the address, so the
    // caller must check who they are.
    async::task<stepik_search_result> find_students_by_email(stepik_application app, std::string email);

private:
    struct token_result
    {
        base::secret token;
        credential_problem error = credential_problem::stepik_unavailable; // why `token` is empty
    };
    async::task<token_result> fetch_token(const stepik_application& app);
    async::task<base::result<http::client_response>> get(std::string path, const base::secret& token);
    async::task<std::optional<credential_problem>> check_lesson_access(
        std::optional<std::int64_t> id, const base::secret& token);
    async::task<std::optional<credential_problem>> check_search_access(
        const stepik_course_view& view, const base::secret& token);

    http::client& web_;
    std::string url_; // https://stepik.org
};

} // namespace coursegate::web_gateway
