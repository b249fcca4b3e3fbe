#include "handlers/stepik/submissions.hpp"

#include "handlers/stepik/pagination.hpp"
#include "handlers/stepik/responses.hpp"

#include <algorithm>

namespace coursegate::sandbox {

namespace {

using json = nlohmann::ordered_json;

// An id consists of the course's index and the submission's. The offset exposes a client that confuses the two kinds of ids.
constexpr std::int64_t ids_per_course = 100'000'000, attempt_offset = 50'000'000;
constexpr std::chrono::minutes listing_delay{10};

// nullptr: there is no such submission, or the caller may not see it.
const submission* find_visible(
    const world& w, const stepik_objects& objects, const caller& c, std::int64_t id)
{
    const auto course_index = static_cast<std::size_t>(id / ids_per_course - 1);
    const auto index = static_cast<std::size_t>(id % ids_per_course);
    if (course_index >= w.classrooms().size())
        return nullptr;
    const auto& entry = *w.classrooms()[course_index];
    if (index >= entry.grades.submissions().size())
        return nullptr;
    const auto& found = entry.grades.submissions()[index];
    if (w.settings.submissions == "delayed" && found.at + listing_delay > w.now())
        return nullptr;
    const bool sees_all = objects.is_staff(c, entry.course) && w.settings.submissions != "filtered";
    return sees_all || found.user == c.account ? &found : nullptr;
}

std::string status_of(const submission& s)
{
    return s.is_correct ? "correct" : "wrong";
}

std::string time_of(const submission& s)
{
    return base::to_iso8601(s.at).substr(0, sizeof "2020-07-03T09:50:14" - 1) + "Z";
}

json submission_json(std::int64_t id, const submission& s)
{
    return {{"id", id}, {"status", status_of(s)}, {"score", s.is_correct ? 1 : 0}, {"hint", ""},
        {"feedback", ""}, {"time", time_of(s)}, {"reply", {{"text", "sandbox-private-answer"}}},
        {"reply_url", nullptr}, {"attempt", id + attempt_offset}, {"session", nullptr}, {"eta", 0}};
}

} // namespace

http::response get_submissions(
    world& w, const stepik_objects& objects, const http::request& r, const caller& c)
{
    if (c.account == 0)
        return not_authenticated();
    if (w.settings.submissions == "refused")
        return not_permitted();
    const auto step_id = query_integer(r, "step").value_or(0);
    const auto status = r.query.get("status");
    const auto find = [&](std::int64_t id) { return find_visible(w, objects, c, id); };
    const step* task = nullptr;
    std::vector<std::int64_t> ids;
    std::int64_t first_id = 0;
    for (const auto& entry : w.classrooms()) {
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
    if (r.query.get("order") == "desc" && w.settings.submissions != "misordered")
        std::ranges::reverse(ids);
    return paginated_response(r, w.settings, "submissions", ids,
        [&](std::int64_t id) { return std::optional<json>(submission_json(id, *find(id))); });
}

http::response get_attempts(world& w, const stepik_objects& objects, const http::request& r, const caller& c)
{
    if (c.account == 0)
        return not_authenticated();
    auto out = respond_by_ids(r, w.settings, "attempts", [&](std::int64_t id) -> std::optional<json> {
        const auto* const s = id > 0 ? find_visible(w, objects, c, id - attempt_offset) : nullptr;
        if (s == nullptr)
            return std::nullopt;
        return json{{"id", id}, {"dataset", ""}, {"dataset_url", nullptr}, {"time", time_of(*s)},
            {"status", "active"}, {"time_left", nullptr}, {"step", s->step}, {"user", s->user}};
    });
    return out ? std::move(*out) : not_permitted();
}

} // namespace coursegate::sandbox
