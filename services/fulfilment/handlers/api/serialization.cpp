#include "handlers/api/serialization.hpp"

#include "storage/lease_completion.hpp"

#include "coursegate/site/request_error.hpp"

namespace coursegate::fulfilment {

using site::json_or_null;

nlohmann::json json_of(const package& package)
{
    auto out = site::json_of(package);
    out.update({{"lease_seconds", json_of(package.lease)}, {"retry_seconds", json_of(package.retry_delay)},
        {"turnaround_seconds", json_of(package.due)}, {"link_types", json_of(package.link_types)}});
    out["required_fields"] = out["optional_fields"] = nlohmann::json::array();
    for (const auto& f : package.fields)
        out[f.is_required ? "required_fields" : "optional_fields"].push_back(f.name);
    return out;
}

nlohmann::json json_of(const task& task)
{
    nlohmann::json out{{"task_id", json_of(task.task_id)}, {"number", task.number},
        {"package_id", json_of(task.package_id)}, {"course_id", task.course_id}, {"title", task.title},
        {"category", task.category}, {"address", json_or_null(task.address)}, {"comment", task.comment},
        {"fields", task.fields}, {"file", json_or_null(task.file)}, {"state", json_of(task.state)},
        {"failed_attempt_count", task.failed_attempt_count}, {"created_at", json_of(task.created_at)},
        {"due_at", json_of(task.due_at)}, {"ended_at", json_of(task.ended_at)},
        {"result", json_or_null(task.result)}, {"lesson_id", json_of(task.lesson_id)},
        {"reply_to", json_of(task.reply_to)}};
    const bool is_leased = task.state == task_state::leased;
    out["token"] = is_leased ? nlohmann::json(task.token) : nlohmann::json();
    out["leased_until"] = is_leased ? json_of(task.leased_until) : nlohmann::json();
    return out;
}

nlohmann::json json_of(const task_counts& counts)
{
    return {{"waiting", counts.waiting}, {"leased", counts.leased}, {"done", counts.done},
        {"failed", counts.failed}, {"cancelled", counts.cancelled}, {"late", counts.late},
        {"p95_ms", json_of(counts.p95)}};
}

nlohmann::json json_of(const worker_stats& stats)
{
    auto out = site::json_of(stats);
    out["p95_ms"] = json_of(stats.p95);
    return out;
}

package parse_package_body(site::body_reader& body)
{
    constexpr int max_number = 1'000'000'000; // validate_input() has the narrower limits
    package out;
    out.course_id = body.integer("course_id");
    out.title = body.text("title");
    out.description = body.optional_text("description").value_or("");
    out.category = body.optional_text("category").value_or("");
    out.submissions_per_day =
        body.optional_integer("submissions_per_day", 0, max_number).value_or(out.submissions_per_day);
    out.features = body.optional_texts("features").value_or(std::vector<std::string>());
    out.size_limits = body.optional_texts("size_limits").value_or(std::vector<std::string>());
    for (const auto& type_name : body.optional_texts("link_types").value_or(std::vector<std::string>()))
        out.link_types.push_back(validate_link_type(type_name, "link_types"));
    out.accepts_file = body.optional_flag("accepts_file").value_or(false);
    for (const auto& name : body.optional_texts("required_fields").value_or(std::vector<std::string>()))
        out.fields.push_back({.name = name, .is_required = true});
    for (const auto& name : body.optional_texts("optional_fields").value_or(std::vector<std::string>()))
        out.fields.push_back({.name = name, .is_required = false});
    out.lease = std::chrono::seconds(
        body.optional_integer("lease_seconds", 0, max_number).value_or(out.lease.count()));
    out.max_attempts = body.optional_integer("max_attempts", 0, max_number).value_or(out.max_attempts);
    out.retry_delay = std::chrono::seconds(
        body.optional_integer("retry_seconds", 0, max_number).value_or(out.retry_delay.count()));
    if (const auto due = body.optional_integer("turnaround_seconds"))
        out.due = std::chrono::seconds(*due);
    return out;
}

std::optional<std::vector<std::int64_t>> reviewable_courses(const site::visitor& viewer)
{
    const auto rights = site::rights_of(viewer);
    if (!rights.can_edit_any())
        throw site::request_error(site::error_kind::forbidden, site::slug::forbidden,
            "Only course authors and their API clients can access tasks.");
    if (rights.changes_all)
        return std::nullopt;
    return std::vector<std::int64_t>(rights.own_courses.begin(), rights.own_courses.end());
}

lease_report make_lease_report(
    const site::visitor& viewer, const http::request& request, const base::uuid& task_id)
{
    lease_report out;
    out.task_id = task_id;
    out.worker_id = worker_of(viewer).worker_id;
    out.courses = reviewable_courses(viewer);
    out.by = viewer.as_actor(request);
    return out;
}

void require_report_accepted(const report_result& result)
{
    using site::error_kind;
    switch (result.outcome) {
    case report_outcome::accepted:
    case report_outcome::repeated:
        return;
    case report_outcome::lost:
        throw site::request_error(error_kind::conflict, slug::lease_lost,
            "This lease has expired. The task has been or will be reassigned.", "token");
    case report_outcome::ended:
        throw site::request_error(error_kind::conflict, slug::task_state,
            "The task has already ended with the state " + std::string(base::api_name_of(result.state)) + ".",
            "task_id");
    case report_outcome::unknown:
        break;
    }
    throw site::request_error(error_kind::not_found, site::slug::not_found, "Task not found.", "task_id");
}

} // namespace coursegate::fulfilment
