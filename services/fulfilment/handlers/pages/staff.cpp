#include "handlers/pages/staff.hpp"

#include "domain/url_paths.hpp"
#include "handlers/api/serialization.hpp"
#include "handlers/pages/formatting.hpp"
#include "storage/packages.hpp"
#include "storage/task_leases.hpp"
#include "storage/task_statistics.hpp"

#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace coursegate::fulfilment {
namespace {

using texts::msg;

constexpr std::chrono::hours task_count_period{24 * 30};
constexpr int tasks_per_page = 50;
constexpr int tasks_per_section = 10;

struct work_tab
{
    std::string_view path, title;
    site::right required_right;
};
constexpr auto work_tabs = std::to_array<work_tab>({
    {"", msg("Submissions"), site::right::homework},
    {"/packages", msg("Packages"), site::right::sales},
    {"/workers", msg("Reviewers"), site::right::homework},
});

// The filters of the task list. The first shows the tasks that need attention.
struct list_filter
{
    std::string_view key; // the value in the URL
    std::string_view name;
    int task_counts::* count = nullptr;
};
constexpr auto list_filters = std::to_array<list_filter>({
    {"", msg("Current")},
    {"waiting", msg("Awaiting review"), &task_counts::waiting},
    {"leased", msg("In review"), &task_counts::leased},
    {"done", msg("Done"), &task_counts::done},
    {"failed", msg("Failed"), &task_counts::failed},
    {"cancelled", msg("Cancelled"), &task_counts::cancelled},
});

nlohmann::json task_row_json(const site::page_translator& tr, const task& task)
{
    const auto sent = submission_summary(task);
    const auto path = path_of_task(task.task_id);
    std::string facts = task.title + " · " +
                        tr.text(texts::msg("#{number}"), {{"number", std::to_string(task.number)}}) + " · " +
                        tr.time_ago(task.created_at);
    if (task.state != task_state::waiting && !task.worker.empty())
        facts += " · " + task.worker;
    nlohmann::json out{{"path", path}, {"sent", sent.empty() ? task.title : sent},
        {"facts", std::move(facts)},
        {"reason", task.state == task_state::failed ? task.result : std::string()}, {"late", ""},
        {"can_requeue", task.state == task_state::failed}};
    if (task.is_late(tr.now()))
        out["late"] = tr.text(msg("was due {when}"), {{"when", tr.format_time(*task.due_at)}});
    return out;
}

struct task_section
{
    std::string_view name;
    std::vector<task> tasks;
    bool is_own = false; // the visitor holds these tasks
};

struct task_list_view
{
    bool has_packages = false;
    task_counts counts;
    std::vector<task_section> sections;
    std::optional<std::int64_t> next_cursor; // cursor of the next page: a task's number
};

// The tasks that need attention, the most urgent first. No task appears in two sections.
std::vector<task_section> load_urgent_task_sections(db::transaction& tx, const visitor& viewer)
{
    const auto rights = site::rights_of(viewer);
    task_filter own, failed, late, waiting;
    own.state = task_state::leased;
    own.worker_id = worker_of(viewer).worker_id;
    failed.state = task_state::failed;
    late.only_late = true;
    waiting.state = task_state::waiting;
    std::vector<task_section> out{
        {msg("Assigned to you"), list_tasks(tx, rights, own, tasks_per_section), true},
        {msg("Failed reviews that need attention"), list_tasks(tx, rights, failed, tasks_per_section)},
        {msg("Overdue"), list_tasks(tx, rights, late, tasks_per_section)},
        {msg("Awaiting review"), list_tasks(tx, rights, waiting, tasks_per_section)}};
    std::erase_if(out[2].tasks, [&](const task& task) {
        return task.worker_id == own.worker_id && task.state == task_state::leased;
    });
    std::erase_if(out[3].tasks, [now = base::now()](const task& task) { return task.is_late(now); });
    std::erase_if(out, [](const task_section& s) { return s.tasks.empty(); });
    return out;
}

} // namespace

http::response render_staff_page(const context& ctx, const visitor& viewer, std::string_view name,
    std::string_view path, nlohmann::json data, const std::string& error)
{
    data["error"] = error;
    data["may_sell"] = site::rights_of(viewer, site::right::sales).can_edit_any();
    for (const auto& [tab, title, required_right] : work_tabs)
        if (site::rights_of(viewer, required_right).is_staff())
            data["tabs"].push_back({{"path", path_of_tasks().append(tab)},
                {"name", ctx.pages.text(viewer.language, title)}, {"chosen", tab == path}});
    auto part = ctx.pages.render_content(name, data, site::reader_of(viewer));
    part.is_wide = true;
    return site::to_response(part, error.empty() ? 200 : 422);
}

page_response task_list_page(const context& ctx, http::request& request, const visitor& viewer)
{
    site::query_reader query(request);
    const auto filter_key = query.text("show").value_or("");
    const auto before = query.number("before");
    query.reject_unread_fields();
    const auto* selected_filter = std::ranges::find(list_filters, filter_key, &list_filter::key);
    if (selected_filter == list_filters.end())
        throw site::invalid("show", "List not found.");

    const auto load_view = [&](db::transaction& tx) {
        const auto rights = site::rights_of(viewer);
        task_list_view out;
        out.has_packages = !list_packages(tx, rights).empty();
        out.counts = total_task_counts(tx, rights, base::now() - task_count_period);
        if (filter_key.empty()) {
            out.sections = load_urgent_task_sections(tx, viewer);
            return out;
        }
        task_filter filter;
        filter.state = base::find_enum<task_state>(filter_key);
        filter.before = before;
        task_section all{selected_filter->name, list_tasks(tx, rights, filter, tasks_per_page + 1)};
        if (site::drop_extra_row(all.tasks, tasks_per_page))
            out.next_cursor = all.tasks.back().number;
        if (!all.tasks.empty())
            out.sections.push_back(std::move(all));
        return out;
    };
    site::contact_links links;
    const auto view = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto out = load_view(tx);
        std::vector<base::uuid> senders;
        for (const auto& s : out.sections)
            for (const auto& t : s.tasks)
                senders.push_back(t.user_id);
        links = {tx, viewer, senders, site::right::homework};
        return out;
    });

    const site::page_translator tr(ctx.pages, viewer);
    const bool is_used = view.counts.total() > 0 || !view.sections.empty();
    nlohmann::json data{{"no_package", !view.has_packages}, {"not_sold", view.has_packages && !is_used},
        {"is_used", is_used}, {"is_list_empty", is_used && view.sections.empty()},
        {"can_claim", view.counts.waiting > 0}, {"has_own", false}};
    for (const auto& list_filter : list_filters)
        data["lists"].push_back(
            {{"path",
                 path_of_tasks() + (list_filter.key.empty() ? "" : "?show=" + std::string(list_filter.key))},
                {"name", tr.text(list_filter.name)}, {"chosen", list_filter.key == filter_key},
                {"count", list_filter.count != nullptr ? tr.number(view.counts.*list_filter.count)
                                                       : std::string()}});
    for (const auto& listed : view.sections) {
        nlohmann::json section{{"section", tr.text(listed.name)}, {"is_own", listed.is_own},
            {"id", "section-" + std::to_string(data["sections"].size())}, {"tasks", nlohmann::json::array()}};
        for (const auto& t : listed.tasks)
            links.add_to(section["tasks"].emplace_back(task_row_json(tr, t)), t.user_id);
        data["sections"].push_back(std::move(section));
        if (listed.is_own)
            data["has_own"] = true;
    }
    if (view.next_cursor)
        data["earlier"] =
            path_of_tasks() + "?show=" + filter_key + "&before=" + std::to_string(*view.next_cursor);
    co_return render_staff_page(ctx, viewer, "task_list", "", std::move(data));
}

// After a crash that follows the lease's commit, the task appears under "Assigned to you".
page_response handle_claim_next_task(const context& ctx, http::request& request, const visitor& viewer)
{
    site::submitted_form(request).reject_unread_fields();
    lease_filter filter;
    filter.courses = reviewable_courses(viewer);
    lease_request params;
    params.assignee = worker_of(viewer);
    const auto leased_tasks = co_await ctx.work.wait_and_lease_tasks(filter, params, std::chrono::seconds(0));
    co_return http::response::redirect(
        leased_tasks.empty() ? path_of_tasks() : path_of_task(leased_tasks.front().task_id));
}

std::vector<site::inner_route> staff_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/homework", by(task_list_page)},
        {"POST", "/admin/homework/next", by(handle_claim_next_task)},
        {"GET", "/admin/homework/tasks/{id}", by(task_page)},
        {"GET", "/admin/homework/tasks/{id}/file", by(download_task_file)},
        {"POST", "/admin/homework/tasks/{id}/claim", by(handle_claim_task)},
        {"POST", "/admin/homework/tasks/{id}/result", by(handle_task_result)},
        {"POST", "/admin/homework/tasks/{id}/retry", by(handle_requeue_task)},
        {"POST", "/admin/homework/tasks/{id}/cancel", by(handle_cancel_task)},
        {"GET", "/admin/homework/packages", by(packages_page)},
        {"GET", "/admin/homework/new-package", by(new_package_page)},
        {"GET", "/admin/homework/packages/{id}", by(edit_package_page)},
        {"POST", "/admin/homework/packages/{id}", by(save_package_form)},
        {"GET", "/admin/homework/workers", by(worker_statistics_page)},
    };
}

} // namespace coursegate::fulfilment
