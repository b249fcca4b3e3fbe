#include "handlers/operations/redrive.hpp"

#include "storage/audit_log.hpp"
#include "storage/people/students.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr std::chrono::seconds time_to_begin{2};

nlohmann::json letter_choice_json(const letter_filter& which, const found_letters& found)
{
    nlohmann::json out;
    out["messages"] = found.letters.size();
    if (!which.ids.empty())
        out["only"] = which.ids;
    if (!which.cause.empty())
        out["put_aside_for"] = which.cause;
    if (which.from)
        out["from"] = base::to_iso8601(*which.from);
    if (which.to)
        out["to"] = base::to_iso8601(*which.to);
    if (which.course_id)
        out["course_id"] = *which.course_id;
    if (which.people)
        out["people"] = *which.people;
    return out;
}

std::vector<std::string> letter_ids_of(const std::vector<parked_letter>& letters)
{
    std::vector<std::string> out;
    for (const auto& m : letters)
        out.push_back(m.message_id);
    return out;
}

} // namespace

async::task<found_letters> look_for_letters(gateway& g, std::string queue, letter_filter which)
{
    auto out = co_await g.dead_letters.search(queue, std::move(which));
    auto body = [&](db::transaction& tx) { mark_done(tx, queue, out.letters); };
    if (!out.letters.empty())
        co_await g.db.transact(body);
    co_return out;
}

async::task<std::set<std::string>> people_named(gateway& g, student_scope scope, std::string words)
{
    student_filter wanted;
    wanted.words = words;
    auto body = [&](db::transaction& tx) { return search_students(tx, scope, wanted); };
    const auto people = co_await g.db.transact(body);
    std::set<std::string> out{words}; // may be a Stepik id that has no account here
    for (const auto& p : people) {
        out.insert(base::to_string(p.user.id));
        if (p.user.stepik_user_id)
            out.insert(std::to_string(*p.user.stepik_user_id));
    }
    co_return out;
}

base::uuid note_redrive(db::transaction& tx, const actor& by, const std::string& queue,
    const letter_filter& which, const found_letters& found)
{
    redrive r;
    r.id = base::new_uuid();
    r.queue = queue;
    r.who = by.who;
    for (const auto& m : found.letters)
        (m.is_done ? r.done_before : r.sent).push_back(m.message_id);
    keep_redrive(tx, r);
    auto after = letter_choice_json(which, found);
    after["redrive"] = base::to_string(r.id);
    after["done_before"] = r.done_before.size();
    write_audit(tx, by, "messages.redrive", "queue/" + queue, nullptr, after);
    return r.id;
}

async::task<void> carry_out_redrive(gateway& g, base::uuid id)
{
    auto body = [&](db::transaction& tx) { return find_redrive(tx, id).value(); };
    const auto r = co_await g.db.transact(body);
    if (!r.done_before.empty())
        co_await g.dead_letters.drop(r.queue, r.done_before);
    if (!r.sent.empty())
        co_await g.dead_letters.redrive(r.queue, r.sent);
}

async::task<void> forget_letters(
    gateway& g, const actor& by, std::string queue, letter_filter which, found_letters found)
{
    auto body = [&](db::transaction& tx) {
        write_audit(tx, by, "messages.drop", "queue/" + queue, nullptr, letter_choice_json(which, found));
    };
    co_await g.db.transact(body);
    co_await g.dead_letters.drop(queue, letter_ids_of(found.letters));
}

async::task<redrive_result> result_of(gateway& g, redrive r)
{
    std::set<std::string> handled;
    auto body = [&](db::transaction& tx) { handled = handled_after_redrive(tx, r.queue, r.sent); };
    co_await g.db.transact(body);

    letter_filter rest;
    for (const auto& id : r.sent)
        if (!handled.contains(id))
            rest.ids.insert(id);
    rest.from = r.at;
    redrive_result out;
    // A scan of the queue blocks its reader, so let the reader begin first. While the reader goes through the
    // letters the queue looks empty, and nothing has failed again yet.
    const bool has_begun = !handled.empty() || base::now() - r.at > time_to_begin;
    const auto queues = co_await g.dead_letters.list();
    const bool any =
        std::any_of(queues.begin(), queues.end(), [&](const auto& q) { return q.first == r.queue; });
    if (has_begun && any && !rest.ids.empty()) {
        auto found = co_await g.dead_letters.search(r.queue, rest);
        out.failed_again = std::move(found.letters);
    }
    for (const auto& m : out.failed_again)
        rest.ids.erase(m.message_id);
    for (const auto& id : r.sent)
        if (handled.contains(id))
            out.done.push_back(id);
        else if (rest.ids.contains(id))
            out.on_the_way.push_back(id);
    out.asked = std::move(r);
    co_return out;
}

} // namespace coursegate::web_gateway
