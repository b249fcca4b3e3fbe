#include "handlers/operations/redrive.hpp"

#include "storage/audit_log.hpp"
#include "storage/people/student_search_and_timeline.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::seconds redrive_start_delay{2};

nlohmann::json selection_json(const dead_letter_filter& filter, const dead_letter_matches& found)
{
    nlohmann::json out;
    out["messages"] = found.messages.size();
    if (!filter.ids.empty())
        out["only"] = filter.ids;
    if (!filter.cause.empty())
        out["reason_contains"] = filter.cause;
    if (filter.from)
        out["from"] = base::to_iso8601(*filter.from);
    if (filter.to)
        out["to"] = base::to_iso8601(*filter.to);
    if (filter.course_id)
        out["course_id"] = *filter.course_id;
    if (filter.people)
        out["people"] = *filter.people;
    return out;
}

std::vector<std::string> message_ids_of(const std::vector<failed_message>& messages)
{
    std::vector<std::string> out;
    for (const auto& m : messages)
        out.push_back(m.message_id);
    return out;
}

} // namespace

async::task<dead_letter_matches> search_dead_letters(
    gateway& app, std::string queue, dead_letter_filter filter)
{
    auto out = co_await app.dead_letters.search(queue, std::move(filter));
    auto body = [&](db::transaction& tx) { mark_already_processed(tx, queue, out.messages); };
    if (!out.messages.empty())
        co_await app.db.transact(body);
    co_return out;
}

async::task<std::set<std::string>> find_matching_people(gateway& app, student_scope scope, std::string text)
{
    student_filter wanted;
    wanted.search = text;
    const auto people =
        co_await app.db.transact([&](db::transaction& tx) { return search_students(tx, scope, wanted); });
    std::set<std::string> out{text}; // may be a Stepik id that has no account here
    for (const auto& person : people) {
        out.insert(base::to_string(person.user.id));
        if (person.user.stepik_user_id)
            out.insert(std::to_string(*person.user.stepik_user_id));
    }
    co_return out;
}

base::uuid record_redrive(db::transaction& tx, const actor& by, const std::string& queue,
    const dead_letter_filter& filter, const dead_letter_matches& found)
{
    redrive job;
    job.id = base::new_uuid();
    job.queue = queue;
    job.actor = by.principal;
    for (const auto& m : found.messages)
        (m.is_done ? job.previously_processed : job.requeued_message_ids).push_back(m.message_id);
    save_redrive(tx, job);
    auto after = selection_json(filter, found);
    after["redrive"] = base::to_string(job.id);
    after["previously_processed"] = job.previously_processed.size();
    write_audit(tx, by, "messages.redrive", "queue/" + queue, nullptr, after);
    return job.id;
}

async::task<void> execute_redrive(gateway& app, base::uuid id)
{
    const auto job =
        co_await app.db.transact([&](db::transaction& tx) { return find_redrive(tx, id).value(); });
    if (!job.previously_processed.empty())
        co_await app.dead_letters.drop(job.queue, job.previously_processed);
    if (!job.requeued_message_ids.empty())
        co_await app.dead_letters.redrive(job.queue, job.requeued_message_ids);
}

async::task<void> discard_dead_letters(
    gateway& app, const actor& by, std::string queue, dead_letter_filter filter, dead_letter_matches found)
{
    co_await app.db.transact([&](db::transaction& tx) {
        write_audit(tx, by, "messages.discard", "queue/" + queue, nullptr, selection_json(filter, found));
    });
    co_await app.dead_letters.drop(queue, message_ids_of(found.messages));
}

async::task<redrive_result> load_redrive_result(gateway& app, redrive job)
{
    std::set<std::string> handled;
    co_await app.db.transact([&](db::transaction& tx) {
        handled = handled_after_redrive(tx, job.queue, job.requeued_message_ids);
    });

    dead_letter_filter rest;
    for (const auto& id : job.requeued_message_ids)
        if (!handled.contains(id))
            rest.ids.insert(id);
    rest.from = job.at;
    redrive_result out;
    // A scan of the queue blocks its reader, so let the reader begin first. While the reader goes through the messages
    // the queue looks empty, and nothing has failed again yet.
    const bool has_begun = !handled.empty() || base::now() - job.at > redrive_start_delay;
    const auto queues = co_await app.dead_letters.list();
    const bool has_dead_letters =
        std::any_of(queues.begin(), queues.end(), [&](const auto& q) { return q.first == job.queue; });
    if (has_begun && has_dead_letters && !rest.ids.empty()) {
        auto found = co_await app.dead_letters.search(job.queue, rest);
        out.failed_again = std::move(found.messages);
    }
    for (const auto& m : out.failed_again)
        rest.ids.erase(m.message_id);
    for (const auto& id : job.requeued_message_ids)
        if (handled.contains(id))
            out.done.push_back(id);
        else if (rest.ids.contains(id))
            out.pending.push_back(id);
    out.requested = std::move(job);
    co_return out;
}

} // namespace coursegate::web_gateway
