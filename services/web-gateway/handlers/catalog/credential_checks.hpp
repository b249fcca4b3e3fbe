// Verifies a course's credentials with Stepik and Boomstream, and describes the problems found.
#pragma once

#include "clients/boomstream_project.hpp"
#include "clients/stepik_course.hpp"
#include "coursegate/probe/credential_problems.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

// No further call starts after this time, so that the last one ends within the 30 s limit of a request.
inline constexpr std::chrono::seconds lookup_timeout{15};

struct course_checks
{
    course_checks(http::client& web, const std::string& stepik_url, const std::string& boomstream_url)
        : stepik(web, stepik_url), boomstream(web, boomstream_url)
    {}

    stepik_course stepik;
    boomstream_project boomstream;
};

struct course_credentials
{
    stepik::application stepik;
    std::optional<base::secret> boomstream_api_key{};
    std::optional<std::string> subscription{};
    bool checks_stepik = true;
    bool checks_boomstream = true;
};

struct credential_check
{
    std::vector<credential_problem> problems;
    std::string title; // of the course, as Stepik has it
    std::optional<subscription_type> subscription_kind{};
    bool is_managed = false; // Stepik says that the application's owner manages the course
};

// Tries each kind of call that unlocking videos needs. None changes anything, so a crash leaves nothing anywhere.
async::task<credential_check> verify_credentials(course_checks& checks, course_credentials keys);

// Lists the videos of these subscriptions at Boomstream. When time runs out, the remaining subscriptions are
// left out.
async::task<std::map<std::string, subscription_view>> fetch_subscriptions(
    course_checks& checks, base::secret api_key, std::set<std::string> subscriptions);

struct project_view
{
    std::optional<credential_problem> problem{}; // why its subscriptions can't be listed
    std::map<std::string, subscription_view> subscriptions{};
};

// The same for the project's subscriptions that may serve students, starting with the course's default subscription
// `own_subscription`, until `is_enough` or the time runs out.
async::task<project_view> fetch_project_subscriptions(course_checks& checks, base::secret api_key,
    std::optional<std::string> own_subscription, std::function<bool(const project_view&)> is_enough);

// A translatable message.
std::string_view problem_message(credential_problem problem);

} // namespace coursegate::web_gateway
