#include "handlers/stepik/submissions.hpp"

#include "handlers/stepik/pagination.hpp"
#include "handlers/stepik/responses.hpp"

#include <algorithm>

namespace coursegate::sandbox {

namespace {

using json = nlohmann::ordered_json;

// An id consists of the course's index and the submission's index.
// The offset exposes a client that confuses the two kinds of ids.
constexpr std::int64_t ids_per_course = 100'000'000, attempt_offset = 50'000'000;
constexpr std::chrono::minutes listing_delay{10};

// nullptr: there is no such submission, or the caller may not see it.
const submission* find_visible(
    const world& state, const stepik_objects& objects, const caller& requester, std::int64_t id)
{
    const auto course_index = static_cast<std::size_t>(id / ids_per_course - 1);
    const auto index = static_cast<std::size_t>(id % ids_per_course);
    if (course_index >= state.classrooms().size())
        return nullptr;
    const auto& entry = *state.classrooms()[course_index];
    if (index >= entry.grades.submissions().size())
        return nullptr;
    const auto& found = entry.grades.submissions()[index];
    if (state.settings.submissions == submission_listing::delayed && found.at + listing_delay > state.now())
        return nullptr;
    const bool may_see_all = objects.is_staff(requester, entry.course) &&
                             state.settings.submissions != submission_listing::filtered;
    return may_see_all || found.user == requester.account ? &found : nullptr;
}

std::string status_of(const submission& submission)
{
    return submission.is_correct ? "correct" : "wrong";
}

std::string time_of(const submission& submission)
{
    return base::to_iso8601(submission.at).substr(0, sizeof "2020-07-03T09:50:14" - 1) + "Z";
}

json submission_json(std::int64_t id, const submission& submission)
{
    return {{"id", id}, {"status", status_of(submission)}, {"score", submission.is_correct ? 1 : 0},
        {"hint", ""}, {"feedback", ""}, {"time", time_of(submission)},
        {"reply", {{"text", "sandbox-private-answer"}}}, {"reply_url", nullptr},
        {"attempt", id + attempt_offset}, {"session", nullptr}, {"eta", 0}};
}

} // namespace

http::response get_submissions(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester)
{
    if (requester.account == 0)
        return not_authenticated();
    if (state.settings.submissions == submission_listing::refused)
        return not_permitted();
    const auto step_id = query_integer(request, "step").value_or(0);
    const auto status = request.query.get("status");
    const auto find = [&](std::int64_t id) { return find_visible(state, objects, requester, id); };
    const step* task = nullptr;
    std::vector<std::int64_t> ids;
    std::int64_t first_id = 0;
    for (const auto& entry : state.classrooms()) {
        if (task == nullptr)
            task = entry->course.find_step(step_id).step;
        auto id = first_id += ids_per_course;
        for (const auto& s : entry->grades.submissions()) {
            if (s.step == step_id && (!status || *status == status_of(s)) && find(id) != nullptr)
                ids.push_back(id);
            ++id;
        }
    }
    if (task == nullptr)
        return not_found();
    if (task->is_theory())
        return detail_response(400, "Bad step parameter.");
    std::ranges::stable_sort(ids, {}, [&](std::int64_t id) { return find(id)->at; });
    if (request.query.get("order") == "desc" && state.settings.submissions != submission_listing::misordered)
        std::ranges::reverse(ids);
    return paginated_response(request, state.settings, "submissions", ids,
        [&](std::int64_t id) { return std::optional<json>(submission_json(id, *find(id))); });
}

http::response get_attempts(
    world& state, const stepik_objects& objects, const http::request& request, const caller& requester)
{
    if (requester.account == 0)
        return not_authenticated();
    auto out =
        respond_by_ids(request, state.settings, "attempts", [&](std::int64_t id) -> std::optional<json> {
            const auto* const submission =
                id > 0 ? find_visible(state, objects, requester, id - attempt_offset) : nullptr;
            if (submission == nullptr)
                return std::nullopt;
            return json{{"id", id}, {"dataset", ""}, {"dataset_url", nullptr}, {"time", time_of(*submission)},
                {"status", "active"}, {"time_left", nullptr}, {"step", submission->step},
                {"user", submission->user}};
        });
    return out ? std::move(*out) : not_permitted();
}

} // namespace coursegate::sandbox
