#include "handlers/operations/dead_letter_pages.hpp"

#include "handlers/middleware/staff_auth.hpp"
#include "handlers/operations/redrive.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr std::string_view dead_letters_section = "/admin/problems";
constexpr std::string_view dead_letters_path = "/admin/problems/dead-letters";
constexpr std::size_t max_causes = 50;    // on the page …
constexpr std::size_t max_per_cause = 10; // … and the first messages of each cause
constexpr std::size_t max_result_rows = 100;
constexpr std::chrono::minutes auto_refresh_period{2}; // how long a result page reloads itself

// The fields of the search form for dead letters.
using search_fields = std::map<std::string, std::string>;

template <class Read>
search_fields read_search_fields(Read read)
{
    search_fields out;
    for (const auto* const name : {"queue", "cause", "message", "student", "course", "from", "to", "seen"})
        if (const std::optional<std::string> value = read(name); value && !value->empty())
            out[name] = *value;
    if (out.contains("queue") && !dead_letters::is_known_queue(out["queue"]))
        throw request_error(error_kind::not_found, slug::not_found, "Queue not found.", "queue");
    return out;
}

std::string search_field(const search_fields& search, const std::string& name)
{
    const auto found = search.find(name);
    return found == search.end() ? std::string() : found->second;
}

std::string path_with_filter(search_fields search, const std::string& name, const std::string& value)
{
    search[name] = value;
    std::string out(dead_letters_path);
    for (const auto& [key, text] : search)
        out += (out.size() == dead_letters_path.size() ? "?" : "&") + key + "=" + base::percent_encode(text);
    return out;
}

async::task<dead_letter_filter> build_dead_letter_filter(
    gateway& app, const visitor& viewer, search_fields search)
{
    if (!rights_of(viewer).repairs_all)
        throw request_error(error_kind::not_found, slug::not_found, "Page not found.");
    dead_letter_filter out;
    if (search.contains("message"))
        out.ids.insert(search["message"]);
    out.cause = search_field(search, "cause");
    if (search.contains("course"))
        out.course_id = validate_stepik_id(search["course"], "course");
    for (const auto* const name : {"from", "to"}) {
        if (!search.contains(name))
            continue;
        const auto day = parse_day_range(search[name], reader_of(viewer));
        if (!day)
            throw invalid(name, "Invalid date. Use the format 2026-11-26.");
        if (name == std::string_view("from"))
            out.from = day->from;
        else
            out.to = day->to;
    }
    if (search.contains("seen")) { // leave out messages that came after the preview
        const auto seen = validate_time(search["seen"], "seen");
        out.to = std::min(out.to.value_or(seen), seen);
    }
    if (search.contains("student")) {
        auto people =
            co_await find_matching_people(app, scope_of(staff_member_of(viewer)), search["student"]);
        out.people = std::move(people);
    }
    co_return out;
}

// Without "attempts ran out (8): ".
std::string dead_letter_cause(const failed_message& message)
{
    return !message.error.empty() && message.reason.ends_with(message.error) ? message.error : message.reason;
}

std::string dead_letter_summary(
    const page_translator& tr, const failed_message& message, const subject_names& names)
{
    const texts::values args{{"student", names.student}, {"lesson", names.lesson}, {"course", names.course}};
    if (!names.student.empty() && !names.lesson.empty()) {
        if (message.type == "lesson_passed" || message.type == "grant_requested")
            return tr.text(msg("{student}: the video for “{lesson}” failed to unlock."), args);
        if (message.type == "grant_issued")
            return tr.text(msg("{student} was not notified that “{lesson}” is unlocked."), args);
        return tr.text(msg("{student}, “{lesson}”: an update failed."), args);
    }
    if (!names.student.empty())
        return tr.text(msg("{student}: an update failed."), args);
    if (!names.course.empty())
        return tr.text(msg("{course}: an update failed."), args);
    return tr.text(msg("A message not related to any user or course."));
}

nlohmann::json dead_letter_row_json(
    const page_translator& tr, const failed_message& message, const subject_names& names)
{
    nlohmann::json out;
    out["sentence"] = dead_letter_summary(tr, message, names);
    out["when"] = message.failed_at ? tr.format_time(*message.failed_at) : std::string();
    out["done"] = message.is_done;
    return out;
}

struct dead_letter_group
{
    std::string queue, cause;
    std::vector<const failed_message*> messages;
};

// The largest first.
std::vector<dead_letter_group> group_by_cause(const std::map<std::string, dead_letter_matches>& found)
{
    std::map<std::pair<std::string, std::string>, dead_letter_group> groups;
    for (const auto& [queue, matches] : found)
        for (const auto& m : matches.messages) {
            auto& group = groups[{queue, dead_letter_cause(m)}];
            group.messages.push_back(&m);
        }
    std::vector<dead_letter_group> out;
    for (auto& [key, group] : groups)
        out.push_back({key.first, key.second, std::move(group.messages)});
    std::stable_sort(out.begin(), out.end(),
        [](const auto& a, const auto& b) { return a.messages.size() > b.messages.size(); });
    return out;
}

std::string failure_period_text(const page_translator& tr, const dead_letter_group& group)
{
    std::optional<base::time_point> first, last;
    for (const auto* message : group.messages)
        if (message->failed_at) {
            first = std::min(first.value_or(*message->failed_at), *message->failed_at);
            last = std::max(last.value_or(*message->failed_at), *message->failed_at);
        }
    if (!first)
        return {};
    const auto from = tr.format_time(*first), to = tr.format_time(*last);
    return from == to ? from : from + " – " + to;
}

std::string message_count_text(const page_translator& tr, std::size_t count)
{
    return tr.plural(msg("{n} message"), msg("{n} messages"), static_cast<std::int64_t>(count));
}

// What a redrive of all that is shown would do.
nlohmann::json redrive_preview_json(const page_translator& tr, const search_fields& search,
    const std::string& queue, const dead_letter_matches& found)
{
    const auto processed_count =
        std::count_if(found.messages.begin(), found.messages.end(), [](const auto& m) { return m.is_done; });
    const auto retry_count = std::ssize(found.messages) - processed_count;
    nlohmann::json out{{"retry_text", ""}, {"done", ""}};
    if (retry_count > 0)
        out["retry_text"] =
            tr.plural(msg("{n} message will be retried."), msg("{n} messages will be retried."), retry_count);
    if (processed_count > 0)
        out["done"] =
            tr.plural(msg("{n} was already processed and will be skipped and removed from this list."),
                msg("{n} were already processed and will be skipped and removed from this list."),
                processed_count);
    auto kept = search;
    kept["queue"] = queue;
    kept.emplace("seen", base::to_iso8601(tr.now()));
    out["hidden_fields"] = nlohmann::json::array();
    for (const auto& [name, value] : kept)
        out["hidden_fields"].push_back({{"name", name}, {"value", value}});
    return out;
}

nlohmann::json dead_letter_group_json(
    const page_translator& tr, const search_fields& search, const dead_letter_group& group)
{
    nlohmann::json out;
    out["cause"] = group.cause;
    out["count"] = message_count_text(tr, group.messages.size());
    out["when"] = failure_period_text(tr, group);
    out["queue"] = group.queue;
    auto only = search;
    only["queue"] = group.queue;
    out["path"] = path_with_filter(only, "cause", group.cause);
    return out;
}

} // namespace

async::task<http::response> dead_letters_page(gateway& app, http::request& request, const visitor& viewer)
{
    query_reader query(request);
    const auto search = read_search_fields([&](const char* name) { return query.text(name); });
    query.reject_unread_fields();
    const auto filter = co_await build_dead_letter_filter(app, viewer, search);
    std::vector<std::pair<std::string, std::size_t>> queues{{search_field(search, "queue"), 0}};
    if (queues[0].first.empty())
        queues = co_await app.dead_letters.list();
    std::map<std::string, dead_letter_matches> found;
    for (const auto& [queue, count] : queues) {
        auto matches = co_await search_dead_letters(app, queue, filter);
        if (!matches.messages.empty())
            found.emplace(queue, std::move(matches));
    }

    auto groups = group_by_cause(found);
    const bool is_truncated = groups.size() > max_causes;
    groups.resize(std::min(groups.size(), max_causes));
    std::vector<failed_message> listed_messages;
    for (const auto& group : groups)
        for (std::size_t i = 0; i < std::min(group.messages.size(), max_per_cause); ++i)
            listed_messages.push_back(*group.messages[i]);
    const auto may = rights_of(viewer);
    std::vector<subject_names> names;
    std::vector<course> courses;
    co_await app.db.snapshot([&](db::transaction& tx) {
        names = load_subject_names(tx, scope_of(staff_member_of(viewer)), listed_messages);
        courses = list_visible_courses(tx, may);
    });

    const page_translator tr(app.pages, viewer);
    nlohmann::json data;
    for (const auto* const name : {"cause", "student", "from", "to"})
        data["asked"][name] = search_field(search, name);
    data["courses"] = course_filter_options(courses, filter.course_id);
    data["filtered"] = !search.empty();
    data["groups"] = nlohmann::json::array();
    std::size_t ordinal = 0;
    for (const auto& group : groups) {
        auto item = dead_letter_group_json(tr, search, group);
        item["number"] = data["groups"].size();
        item["offers_group_filter"] = groups.size() > 1;
        item["rows"] = nlohmann::json::array();
        for (std::size_t i = 0; i < std::min(group.messages.size(), max_per_cause); ++i, ++ordinal) {
            const auto& message = listed_messages[ordinal];
            auto row = dead_letter_row_json(tr, message, names[ordinal]);
            row["path"] = "";
            if (group.messages.size() > 1 && !message.message_id.empty())
                row["path"] = path_with_filter({{"queue", group.queue}}, "message", message.message_id);
            row["details"] = {{"type", message.type}, {"message_id", message.message_id},
                {"handler", message.handler}, {"reason", message.reason},
                {"body", is_utf8(message.body) ? message.body : std::string("(binary data)")}};
            item["rows"].push_back(std::move(row));
        }
        item["more"] = group.messages.size() > max_per_cause;
        data["groups"].push_back(std::move(item));
    }
    data["none"] = groups.empty();
    if (found.size() == 1)
        data["plan"] = redrive_preview_json(tr, search, found.begin()->first, found.begin()->second);
    data["more"] =
        is_truncated || std::any_of(found.begin(), found.end(), [](const auto& f) { return f.second.more; });
    co_return render_admin_page(app, viewer, dead_letters_section, "dead_letters", std::move(data));
}

async::task<http::response> dead_letters_form(gateway& app, http::request& request, const visitor& viewer)
{
    auto submitted = submitted_form(request);
    const auto search = read_search_fields([&](const char* name) { return submitted.text_if_sent(name); });
    const bool discards = submitted.text_or("intent", "") == "discard";
    const auto by = actor_with_reason(viewer, request, submitted);
    submitted.reject_unread_fields();
    const auto filter = co_await build_dead_letter_filter(app, viewer, search);
    const auto queue = search_field(search, "queue");
    if (queue.empty())
        throw request_error(error_kind::not_found, slug::not_found, "Queue not found.", "queue");
    const auto found = co_await search_dead_letters(app, queue, filter);
    if (found.messages.empty()) // pressed twice
        co_return http::response::redirect(std::string(dead_letters_path));
    if (discards) {
        co_await discard_dead_letters(app, by, queue, filter, found);
        co_return http::response::redirect(std::string(dead_letters_section) + "?done=discarded");
    }
    const auto id = co_await app.db.transact(
        [&](db::transaction& tx) { return record_redrive(tx, by, queue, filter, found); });
    co_await execute_redrive(app, id);
    co_return http::response::redirect(
        std::string(dead_letters_section) + "/redrives/" + base::to_string(id));
}

async::task<http::response> redrive_page(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "redrive_id");
    const auto redrive = co_await app.db.transact([&](db::transaction& tx) { return find_redrive(tx, id); });
    if (!redrive || !rights_of(viewer).repairs_all)
        co_return app.pages.error_page(404, reader_of(viewer));
    const auto result = co_await load_redrive_result(app, *redrive);

    const page_translator tr(app.pages, viewer);
    std::vector<failed_message> listed_messages;
    std::vector<std::string> outcomes;
    std::vector<subject_names> names;
    co_await app.db.snapshot([&](db::transaction& tx) {
        listed_messages = result.failed_again;
        listed_messages.resize(std::min(listed_messages.size(), max_result_rows));
        outcomes.assign(listed_messages.size(), tr.text(msg("failed again")));
        const auto add = [&](std::vector<std::string> ids, std::string_view outcome) {
            ids.resize(std::min(ids.size(), max_result_rows - listed_messages.size()));
            for (auto& m : load_logged_messages(tx, ids)) {
                listed_messages.push_back(std::move(m));
                outcomes.push_back(tr.text(outcome));
            }
        };
        add(result.pending, msg("retrying"));
        add(result.done, msg("done"));
        add(redrive->previously_processed, msg("already processed"));
        names = load_subject_names(tx, scope_of(staff_member_of(viewer)), listed_messages);
    });

    nlohmann::json data;
    const auto total = redrive->requeued_message_ids.size();
    const auto finished_count = result.done.size() + result.failed_again.size();
    data["total"] = total;
    data["finished_count"] = finished_count;
    data["is_running"] = finished_count < total;
    data["progress"] = tr.text(
        msg("{done} of {total} messages"), {{"done", tr.number(static_cast<std::int64_t>(finished_count))},
                                               {"total", tr.number(static_cast<std::int64_t>(total))}});
    const auto count = [&](const char* name, std::size_t n) {
        data["counts"][name] = tr.number(static_cast<std::int64_t>(n));
    };
    count("done", result.done.size());
    count("previously_processed", redrive->previously_processed.size());
    count("failed_again", result.failed_again.size());
    count("in_queue", result.pending.size());
    if (!result.failed_again.empty())
        data["failed_path"] = path_with_filter({}, "queue", redrive->queue);
    data["rows"] = nlohmann::json::array();
    for (std::size_t i = 0; i < listed_messages.size(); ++i) {
        auto row = dead_letter_row_json(tr, listed_messages[i], names[i]);
        row["outcome"] = outcomes[i];
        row["cause"] = dead_letter_cause(listed_messages[i]);
        data["rows"].push_back(std::move(row));
    }
    data["is_truncated"] = total + redrive->previously_processed.size() > listed_messages.size();
    const bool auto_refreshes = finished_count < total && tr.now() - redrive->at < auto_refresh_period;
    auto out = render_admin_page(app, viewer, dead_letters_section, "redrive", std::move(data));
    if (auto_refreshes)
        out.headers.set("Refresh", "1"); // shows the progress without a script
    co_return out;
}

} // namespace coursegate::web_gateway
