// What the gateway asks Stepik with an author's application, while the author waits. It stores nothing: stepik-sync
// does the regular reading of the course.
#pragma once

#include "coursegate/probe/key_check.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct stepik_search_result
{
    std::optional<probe::credential_problem> error{};
    std::vector<stepik::user_response> people{}; // a few at most
};

// Runs on one executor. All calls only read, so a crash during them leaves nothing anywhere.
class stepik_course
{
public:
    stepik_course(http::client& web, std::string url);

    async::task<probe::stepik_key_check> check_keys(stepik::application app);

    // The students of the course that Stepik finds for `email`. Stepik may also match a part of the address, so the
    // caller must check who they are.
    async::task<stepik_search_result> find_students_by_email(stepik::application app, std::string email);

private:
    http::client& web_;
    stepik::stepik_client::settings settings_;
};

} // namespace coursegate::web_gateway
