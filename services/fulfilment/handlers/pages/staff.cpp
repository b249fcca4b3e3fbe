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

using texts::say;

constexpr std::chrono::hours task_count_period{24 * 30};
constexpr int tasks_per_page = 50;
constexpr int tasks_per_section = 10;

struct work_tab
{
    std::string_view path, title;
    site::right needs;
};
constexpr auto work_tabs = std::to_array<work_tab>({
    {"", say("Submissions"), site::right::homework},
    {"/packages", say("Packages"), site::right::sales},
    {"/workers", say("Reviewers"), site::right::homework},
});

// The filters of the task list. The first shows the tasks that need attention.
struct list_filter
{
    std::string_view key; // the value in the URL
    std::string_view name;
    int task_counts::* count = nullptr;
};
constexpr auto list_filters = std::to_array<list_filter>({
    {"", say("Current")},
    {"waiting", say("Awaiting review"), &task_counts::waiting},
    {"leased", say("In review"), &task_counts::leased},
    {"done", say("Done"), &task_counts::done},
    {"failed", say("Failed"), &task_counts::failed},
    {"cancelled", say("Cancelled"), &task_counts::cancelled},
});

nlohmann::json task_row_json(const site::page_translator& tr, const task& task)
{
    const auto sent = submission_summary(task);
    const auto path = path_of_task(task.task_id);
    std::string facts = task.title + " · " +
                        tr.text(texts::say("#{number}"), {{"number", std::to_string(task.number)}}) + " · " +
                        tr.time_ago(task.created_at);
    if (task.state != task_state::waiting && !task.worker.empty())
        facts += " · " + task.worker;
    nlohmann::json out{{"path", path}, {"sent", sent.empty() ? task.title : sent},
        {"facts", std::move(facts)},
        {"reason", task.state == task_state::failed ? task.result : std::string()}, {"late", ""},
        {"can_send_back", task.state == task_state::failed}};
    if (task.is_late(tr.now()))
        out["late"] = tr.text(say("was due {when}"), {{"when", tr.format_time(*task.due_at)}});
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
    task_counts counted;
    std::vector<task_section> sections;
    std::optional<std::int64_t> more; // cursor of the next page: a task's number
};

// The tasks that need attention, the most urgent first. No task appears in two sections.
std::vector<task_section> load_urgent_task_sections(db::transaction& tx, const visitor& who)
{
    const auto may = site::rights_of(who);
    task_filter own, failed, late, waiting;
    own.state = task_state::leased;
    own.worker_id = worker_of(who).worker_id;
    failed.state = task_state::failed;
    late.only_late = true;
    waiting.state = task_state::waiting;
    std::vector<task_section> out{{say("Assigned to you"), list_tasks(tx, may, own, tasks_per_section), true},
        {say("Failed reviews that need attention"), list_tasks(tx, may, failed, tasks_per_section)},
        {say("Overdue"), list_tasks(tx, may, late, tasks_per_section)},
        {say("Awaiting review"), list_tasks(tx, may, waiting, tasks_per_section)}};
    std::erase_if(out[2].tasks, [&](const task& task) {
        return task.worker_id == own.worker_id && task.state == task_state::leased;
    });
    std::erase_if(out[3].tasks, [now = base::now()](const task& task) { return task.is_late(now); });
    std::erase_if(out, [](const task_section& s) { return s.tasks.empty(); });
    return out;
}

} // namespace

http::response render_staff_page(const context& ctx, const visitor& who, std::string_view name,
    std::string_view path, nlohmann::json data, const std::string& error)
{
    data["fault"] = error;
    data["sells"] = site::rights_of(who, site::right::sales).can_edit_any();
    for (const auto& [tab, title, needs] : work_tabs)
        if (site::rights_of(who, needs).is_staff())
            data["tabs"].push_back({{"path", path_of_tasks().append(tab)},
                {"name", ctx.pages.text(who.language, title)}, {"chosen", tab == path}});
    auto part = ctx.pages.render_content(name, data, site::reader_of(who));
    part.is_wide = true;
    return site::to_response(part, error.empty() ? 200 : 422);
}

page_response task_list_page(const context& ctx, http::request& request, const visitor& who)
{
    site::query_reader query(request);
    const auto word = query.text("show").value_or("");
    const auto before = query.number("before");
    query.reject_unread_fields();
    const auto* shown = std::ranges::find(list_filters, word, &list_filter::key);
    if (shown == list_filters.end())
        throw site::invalid("show", "List not found.");

    const auto load_view = [&](db::transaction& tx) {
        const auto may = site::rights_of(who);
        task_list_view out;
        out.has_packages = !list_packages(tx, may).empty();
        out.counted = total_task_counts(tx, may, base::now() - task_count_period);
        if (word.empty()) {
            out.sections = load_urgent_task_sections(tx, who);
            return out;
        }
        task_filter filter;
        filter.state = base::find_enum<task_state>(word);
        filter.before = before;
        task_section all{shown->name, list_tasks(tx, may, filter, tasks_per_page + 1)};
        if (site::drop_extra_row(all.tasks, tasks_per_page))
            out.more = all.tasks.back().number;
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
        links = {tx, who, senders, site::right::homework};
        return out;
    });

    const site::page_translator tr(ctx.pages, who);
    const bool is_used = view.counted.total() > 0 || !view.sections.empty();
    nlohmann::json data{{"no_package", !view.has_packages}, {"not_sold", view.has_packages && !is_used},
        {"is_used", is_used}, {"nothing", is_used && view.sections.empty()},
        {"can_take", view.counted.waiting > 0}, {"has_own", false}};
    for (const auto& list_filter : list_filters)
        data["lists"].push_back(
            {{"path",
                 path_of_tasks() + (list_filter.key.empty() ? "" : "?show=" + std::string(list_filter.key))},
                {"name", tr.text(list_filter.name)}, {"chosen", list_filter.key == word},
                {"count", list_filter.count != nullptr ? tr.number(view.counted.*list_filter.count)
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
    if (view.more)
        data["earlier"] = path_of_tasks() + "?show=" + word + "&before=" + std::to_string(*view.more);
    co_return render_staff_page(ctx, who, "task_list", "", std::move(data));
}

// After a crash that follows the lease's commit, the task appears under "Assigned to you".
page_response handle_claim_next_task(const context& ctx, http::request& request, const visitor& who)
{
    site::submitted_form(request).reject_unread_fields();
    lease_filter what;
    what.courses = reviewable_courses(who);
    lease_request params;
    params.who = worker_of(who);
    const auto given = co_await ctx.work.wait_and_lease_tasks(what, params, std::chrono::seconds(0));
    co_return http::response::redirect(given.empty() ? path_of_tasks() : path_of_task(given.front().task_id));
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
