// The quick check of a course's keys, which the connect form runs before it saves them. It tries each kind of call
// that the main job needs, and ends at the first failure. No call changes anything, so a crash leaves nothing anywhere.
#pragma once

#include "coursegate/boomstream/boomstream_client.hpp"
#include "coursegate/probe/credential_problems.hpp"
#include "coursegate/stepik/stepik_client.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::probe {

struct stepik_key_check
{
    std::vector<credential_problem> problems;
    std::string title{};     // of the course; empty if it was not read
    bool is_managed = false; // the application's owner is the owner or an admin of the course
};
async::task<stepik_key_check> check_stepik_keys(stepik::stepik_client& client, stepik::application app);

struct boomstream_key_check
{
    std::optional<credential_problem> problem{};
    std::string subscription_type{}; // "single" or "group"; empty: unknown
};
async::task<boomstream_key_check> check_boomstream_key(
    boomstream::boomstream_client& client, base::secret api_key, std::optional<std::string> subscription);

// What a failed call means for the author. `refusal` is the result if Stepik has denied this one request.
credential_problem problem_of(const base::error& stepik_error, credential_problem refusal);
credential_problem problem_of(const boomstream::call_error& error);

} // namespace coursegate::probe
