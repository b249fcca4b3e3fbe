#include "handlers/stepik/progresses.hpp"

#include "domain/string_helpers.hpp"
#include "handlers/stepik/pagination.hpp"
#include "handlers/stepik/responses.hpp"

namespace coursegate::sandbox {

namespace {

constexpr std::string_view step_type = "77-";

nlohmann::ordered_json step_progress_json(const step& task, const enrollment& student)
{
    const bool is_passed = task.slot >= 0 && student.revealed.test(task.slot);
    const int passed = is_passed ? 1 : 0;
    // A wrong answer and a waiting review look the same.
    const bool is_attempted = is_passed || student.find_attempt(task.slot) != nullptr;
    nlohmann::ordered_json viewed;
    if (is_passed && student.viewed_at)
        viewed = std::to_string(
            std::chrono::floor<std::chrono::seconds>(student.viewed_at->time_since_epoch()).count());
    return {{"id", std::string(step_type) + std::to_string(task.id)}, {"last_viewed", viewed},
        {"score", passed * task.worth}, {"cost", task.worth}, {"n_steps", 1},
        {"n_steps_attempted", is_attempted ? 1 : 0}, {"n_steps_passed", passed},
        {"is_attempted", is_attempted}, {"is_passed", is_passed}, {"is_exam_mode", false}};
}

} // namespace

http::response get_own_progress(world& state, const http::request& request, std::int64_t account)
{
    if (account == 0 && !state.settings.refuses_quietly)
        return not_authenticated();
    const auto requested = requested_ids(request);
    if (std::ssize(requested) > state.settings.max_ids)
        return detail_response(state.settings.too_many_ids_status, "Too many ids.");
    std::vector<std::int64_t> step_ids;
    for (const auto& id : requested)
        if (id.starts_with(step_type))
            step_ids.push_back(to_integer(id.substr(step_type.size())).value_or(0));
    for (const auto& entry : state.classrooms())
        entry->grades.reveal_due_passes(state.now());
    return paginated_response(request, state.settings, "progresses", step_ids,
        [&](std::int64_t id) -> std::optional<nlohmann::ordered_json> {
            for (const auto& entry : state.classrooms()) {
                const auto* const student = entry->grades.find_enrollment(account);
                if (student == nullptr || student->has_left)
                    continue;
                if (const auto* const task = entry->course.find_step(id).step)
                    return step_progress_json(*task, *student);
            }
            return std::nullopt;
        });
}

} // namespace coursegate::sandbox
