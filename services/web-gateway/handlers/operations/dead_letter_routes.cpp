// The JSON API's part of dead_letter_pages.hpp.
#include "handlers/middleware/json_serializers.hpp"
#include "handlers/operations/dead_letter_pages.hpp"
#include "handlers/operations/redrive.hpp"

#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {
namespace {

constexpr int max_dead_letters = 20'000; // of one response

void require_ops_or_admin(const api_call& call)
{
    if (!call.staff.rights.repairs_all)
        throw request_error(
            error_kind::forbidden, slug::forbidden, "Only operators and admins can manage failed messages.");
}

std::string queue_from_path(const http::request& request)
{
    const auto& queue = request.path_parameters.at("queue");
    if (!dead_letters::is_known_queue(queue))
        throw request_error(error_kind::not_found, slug::not_found, "Queue not found.", "queue");
    return queue;
}

// Reads the filter: from the query of a GET, or from the body of a POST.
template <class Reader>
dead_letter_filter read_dead_letter_filter(std::optional<std::string> (Reader::*text)(const char*),
    Reader& source, std::optional<std::int64_t> course_id, std::optional<std::string>& student)
{
    dead_letter_filter out;
    if (const auto id = (source.*text)("message_id"))
        out.ids.insert(validate_line(*id, "message_id", 255, 1));
    if (auto cause = (source.*text)("reason_contains")) {
        if (cause->empty() || cause->find('\0') != cause->npos) // the audit log can't hold NUL
            throw invalid("reason_contains", "No failed messages match this reason.");
        out.cause = std::move(*cause);
    }
    if (const auto from = (source.*text)("from"))
        out.from = validate_time(*from, "from");
    if (const auto to = (source.*text)("to"))
        out.to = validate_time(*to, "to");
    out.course_id = course_id;
    student = (source.*text)("student");
    return out;
}

// As find_matching_people, but throws `request_error` if nobody matches: an unknown person would otherwise just seem to
// have no messages.
async::task<std::set<std::string>> require_matching_people(
    gateway& app, const api_call& call, std::string text)
{
    auto out = co_await find_matching_people(app, scope_of(call.staff), text);
    const bool is_id =
        text.find_first_not_of("0123456789") == text.npos || base::parse_uuid(text).has_value();
    if (out.size() == 1 && !is_id)
        throw request_error(
            error_kind::not_found, slug::user_not_found, "No matching user found.", "student");
    co_return out;
}

nlohmann::json dead_letter_json(const failed_message& message)
{
    return {{"message_id", message.message_id}, {"type", message.type}, {"reason", message.reason},
        {"handler", message.handler}, {"error", message.error},
        {"failed_at", message.failed_at ? base::to_iso8601(*message.failed_at) : std::string()},
        {"already_processed", message.is_done},
        {"body", is_utf8(message.body) ? message.body : std::string("(binary data)")}};
}

nlohmann::json failure_causes_json(const std::vector<failed_message>& messages)
{
    std::map<std::string, std::size_t> causes;
    for (const auto& m : messages)
        ++causes[m.reason];
    auto out = nlohmann::json::array();
    for (const auto& [reason, count] : causes)
        out.push_back({{"reason", reason}, {"messages", count}});
    return out;
}

} // namespace

async::task<http::response> list_dead_letters_route(gateway& app, api_call& call)
{
    require_ops_or_admin(call);
    query_reader(call.request).reject_unread_fields();
    const auto found = co_await app.dead_letters.list();
    nlohmann::json out;
    out["queues"] = nlohmann::json::array();
    for (const auto& [queue, count] : found)
        out["queues"].push_back({{"queue", queue}, {"dead_letter_count", count}});
    co_return http::response::json(200, out);
}

async::task<http::response> preview_dead_letters_route(gateway& app, api_call& call)
{
    require_ops_or_admin(call);
    const auto queue = queue_from_path(call.request);
    query_reader query(call.request);
    std::optional<std::string> student;
    auto filter = read_dead_letter_filter(&query_reader::text, query, query.id("course"), student);
    const auto limit = static_cast<std::size_t>(query.limit(50, max_dead_letters));
    query.reject_unread_fields();
    if (student)
        filter.people = co_await require_matching_people(app, call, *student);
    const auto found = co_await search_dead_letters(app, queue, filter);
    const auto& all = found.messages;
    nlohmann::json out;
    out["found"] = all.size();
    out["already_processed"] = std::count_if(all.begin(), all.end(), [](const auto& m) { return m.is_done; });
    out["has_more"] = found.more;
    out["causes"] = failure_causes_json(all);
    out["messages"] = nlohmann::json::array();
    for (std::size_t i = 0; i < std::min(limit, all.size()); ++i)
        out["messages"].push_back(dead_letter_json(all[i]));
    co_return http::response::json(200, out);
}

// A retry with the same Idempotency-Key stores the redrive only once, and sends back the messages that are still
// there. That completes the work after a crash between the two steps.
async::task<http::response> redrive_route(gateway& app, api_call& call)
{
    require_ops_or_admin(call);
    const auto queue = queue_from_path(call.request);
    body_reader body(call.request);
    std::optional<std::string> student;
    auto filter =
        read_dead_letter_filter(&body_reader::optional_text, body, body.optional_integer("course"), student);
    const bool discards = body.optional_flag("discard").value_or(false);
    const bool dry_run = body.optional_flag("dry_run").value_or(false);
    call.by.reason = body.reason();
    body.reject_unread_fields();
    if (student)
        filter.people = co_await require_matching_people(app, call, *student);
    const auto found = co_await search_dead_letters(app, queue, filter);
    if (dry_run)
        co_return http::response::json(200, {{"discarded", 0}, {"has_more", found.more}});
    if (discards) {
        co_await discard_dead_letters(app, call.by, queue, filter, found);
        co_return http::response::json(200, {{"discarded", found.messages.size()}, {"has_more", found.more}});
    }
    auto out = co_await write_idempotently(app, call, [&](db::transaction& tx) {
        const auto id = base::to_string(record_redrive(tx, call.by, queue, filter, found));
        return json_response(
            202, {{"redrive_id", id}, {"poll_path", "/v1/redrives/" + id}, {"has_more", found.more}});
    });
    const auto id = nlohmann::json::parse(out.body).at("redrive_id").get<std::string>();
    co_await execute_redrive(app, base::parse_uuid(id).value());
    co_return out;
}

async::task<http::response> redrive_result_route(gateway& app, api_call& call)
{
    require_ops_or_admin(call);
    const auto id = path_uuid(call.request, "redrive_id");
    query_reader query(call.request);
    const auto limit = static_cast<std::size_t>(query.limit(max_dead_letters, max_dead_letters));
    query.reject_unread_fields();
    const auto redrive = co_await app.db.transact([&](db::transaction& tx) { return find_redrive(tx, id); });
    if (!redrive)
        throw request_error(
            error_kind::not_found, slug::not_found, "No redrive found with this ID.", "redrive_id");
    const auto result = co_await load_redrive_result(app, *redrive);
    nlohmann::json out{{"queue", redrive->queue}, {"requested_at", base::to_iso8601(redrive->at)},
        {"done", result.done.size()}, {"previously_processed", redrive->previously_processed.size()},
        {"failed_again", result.failed_again.size()}, {"in_queue", result.pending.size()}};
    auto& list = out["messages"] = nlohmann::json::array();
    const auto add = [&](const std::string& message_id, const char* outcome, const std::string& reason) {
        if (list.size() < limit)
            list.push_back({{"message_id", message_id}, {"outcome", outcome}, {"reason", reason}});
    };
    for (const auto& m : result.failed_again)
        add(m.message_id, "failed_again", m.reason);
    for (const auto& message_id : result.pending)
        add(message_id, "in_queue", "");
    for (const auto& message_id : result.done)
        add(message_id, "done", "");
    for (const auto& message_id : redrive->previously_processed)
        add(message_id, "previously_processed", "");
    co_return http::response::json(200, out);
}

} // namespace coursegate::web_gateway
