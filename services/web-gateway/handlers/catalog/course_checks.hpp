// Checks a course's keys at Stepik and Boomstream, and words the faults.
#pragma once

#include "clients/boomstream_project.hpp"
#include "clients/stepik_course.hpp"
#include "domain/catalog/course_check.hpp"

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace coursegate::web_gateway {

struct course_checks
{
    course_checks(http::client& web, const std::string& stepik_url, const std::string& boomstream_url)
        : stepik(web, stepik_url), boomstream(web, boomstream_url)
    {}

    stepik_course stepik;
    boomstream_project boomstream;
};

struct course_keys_to_try
{
    stepik_application stepik;
    std::optional<base::secret> boomstream_api_key{};
    std::optional<std::string> subscription{};
};

struct tried_keys
{
    std::vector<course_fault> faults;
    std::string title;             // of the course, as Stepik has it
    std::string subscription_kind; // "group", "single"; empty: unknown
    bool is_managed = false;       // Stepik says that the application's owner manages the course
};

// Tries each kind of call that the main job needs. None changes anything, so a crash leaves nothing anywhere.
async::task<tried_keys> try_keys(course_checks& checks, course_keys_to_try keys);

// Lists the videos of these subscriptions at Boomstream. When time runs out, the remaining subscriptions are
// left out.
async::task<std::map<std::string, subscription_view>> look_into(
    course_checks& checks, base::secret api_key, std::set<std::string> subscriptions);

struct project_view
{
    std::optional<course_fault> fault{}; // why its subscriptions can't be listed
    std::map<std::string, subscription_view> subscriptions{};
};

// The same for the whole project, starting with the course's default subscription `own`, until `is_enough` or
// the time runs out.
async::task<project_view> look_into_project(course_checks& checks, base::secret api_key,
    std::optional<std::string> own, std::function<bool(const project_view&)> is_enough);

// A text of the catalogue.
std::string_view sentence_of(course_fault f);

} // namespace coursegate::web_gateway
