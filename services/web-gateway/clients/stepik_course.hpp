// Stepik, asked with an author's application: does it let us read this course, and who in it has an e-mail?
// Nothing is kept: reading the course for good is stepik-sync's.
#pragma once

#include "domain/catalog/course_check.hpp"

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
    std::vector<course_fault> faults;
    std::string title;                            // as Stepik has it; empty where it was not read
    std::optional<std::int64_t> learners_group{}; // nothing: the owner is not shown it
};

struct stepik_person
{
    std::int64_t id = 0;
    std::string name; // may be empty
};

struct stepik_people
{
    std::optional<course_fault> fault{};
    std::vector<stepik_person> people; // a few at most
};

// Lives on one executor. All calls only read, so a crash during them leaves nothing anywhere. Answers are
// never logged.
class stepik_course
{
public:
    stepik_course(http::client& web, std::string url) : web_(web), url_(std::move(url)) {}

    // A token by the application's id and secret, then the course as its owner sees it.
    async::task<stepik_course_view> look(stepik_application app);

    // The learners of the course whom Stepik finds by `email`. It may find others by a part of it: whoever
    // asks must see who they are.
    async::task<stepik_people> find(stepik_application app, std::string email);

private:
    struct given_token
    {
        base::secret token;
        course_fault fault = course_fault::stepik_away; // where there is none
    };
    async::task<given_token> token(const stepik_application& app);
    async::task<base::result<http::client_response>> get(std::string path, const base::secret& token);

    http::client& web_;
    std::string url_; // https://stepik.org
};

} // namespace coursegate::web_gateway
