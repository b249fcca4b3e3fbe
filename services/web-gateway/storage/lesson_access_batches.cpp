#include "storage/lesson_access_batches.hpp"

#include "domain/errors.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/grant_requested.hpp"
#include "coursegate/events/grant_revoke_requested.hpp"
#include "coursegate/events/undo_requested.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

#include <map>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(
    undoable_batch, (), (batch_id, opens, course_id, lessons, email, at, is_course_paused, lacks_video))

namespace {

constexpr db::statement insert_batch{"accounts.insert_batch", R"(
    insert into accounts.requests (request_id, kind, course_id, lesson_id, user_id, actor, batch_id, reason, message_to_student,
      stepik_user_id)
    select t.request_id, $1, $2, t.lesson_id, t.user_id, $3, $4, $8, $9,
      case when $1 <> 'grant' then accounts.stepik_id_in_course(t.user_id, $2) end
    from unnest($5::uuid[], $6::uuid[], $7::bigint[]) as t (request_id, user_id, lesson_id))"};

constexpr db::statement select_undoable{"accounts.select_undoable", R"(
    select r.batch_id, min(r.kind) = 'grant' as opens, r.course_id, count(*)::int as lessons, coalesce(min(u.email), '') as email,
      min(r.requested_at) as at, bool_or(c.state = 'paused') as is_course_paused,
      bool_or(not exists (select from catalog.lesson_media m where (m.course_id, m.lesson_id) = (r.course_id, r.lesson_id))) as lacks_video
    from accounts.requests r left join accounts.users u on u.id = r.user_id join catalog.courses c using (course_id)
    where r.user_id = $1 and r.batch_id is not null and r.undone_at is null and r.requested_at > now() - interval '1 hour'
    group by r.batch_id, r.course_id order by at desc limit 5)"};

constexpr db::statement undo_requests{"accounts.undo_requests", R"(
    update accounts.requests set undone_at = now()
    where batch_id = $1 and undone_at is null and requested_at > now() - interval '1 hour'
    returning request_id, kind, course_id, user_id, lesson_id)"};

// One audit row per student, which appears in that student's timeline.
void write_audit_rows(db::transaction& tx, const actor& by, const std::string& action,
    const base::uuid& batch_id, std::int64_t course_id, const std::vector<user_lesson>& lessons)
{
    std::map<base::uuid, std::vector<std::int64_t>> by_person;
    for (const auto& lesson : lessons)
        by_person[lesson.user_id].push_back(lesson.lesson_id);
    for (const auto& [user_id, ids] : by_person) {
        auto target = audit_user_name(user_id) + "/course/" + std::to_string(course_id);
        if (ids.size() == 1)
            target += "/lesson/" + std::to_string(ids.front());
        nlohmann::json after;
        after["batch_id"] = base::to_string(batch_id);
        after["lessons"] = ids;
        if (by.message_to_student)
            after["message_to_student"] = *by.message_to_student;
        write_audit(tx, by, action, target, nullptr, after);
    }
}

template <class Event>
events::envelope make_request_event(
    const actor& by, const base::uuid& request_id, std::int64_t course_id, const user_lesson& target)
{
    Event event;
    event.request_id = request_id;
    event.user_id = target.user_id;
    event.course_id = course_id;
    event.lesson_id = target.lesson_id;
    event.actor = by.name();
    event.reason = by.reason.value_or("");
    event.message_to_student = by.message_to_student;
    return events::wrap(service_name, event, cause_of(by));
}

} // namespace

created_batch create_access_batch(db::transaction& tx, const actor& by, bool opens, std::int64_t course_id,
    const std::vector<user_lesson>& targets)
{
    created_batch out;
    out.batch_id = base::new_uuid();
    std::vector<base::uuid> people;
    std::vector<std::int64_t> lessons;
    std::vector<events::envelope> envelopes;
    for (const auto& target : targets) {
        const auto& id = out.requests.emplace_back(base::new_uuid());
        people.push_back(target.user_id);
        lessons.push_back(target.lesson_id);
        envelopes.push_back(
            opens ? make_request_event<events::grant_requested>(by, id, course_id, target)
                  : make_request_event<events::grant_revoke_requested>(by, id, course_id, target));
    }
    const auto kind = opens ? events::manual_request_kind::grant : events::manual_request_kind::revoke;
    tx.exec(insert_batch, kind, course_id, by.name(), out.batch_id, out.requests, people, lessons,
        by.reason.value_or(""), by.message_to_student);
    write_audit_rows(tx, by, opens ? "grant.grant" : "grant.revoke", out.batch_id, course_id, targets);
    outbox::add_envelopes(tx, envelopes);
    return out;
}

std::vector<undoable_batch> undoable_batches_for_user(db::transaction& tx, const base::uuid& user_id)
{
    return db::read_all<undoable_batch>(tx.exec(select_undoable, user_id));
}

int undo_access_batch(
    db::transaction& tx, const actor& by, const staff_rights& permissions, const base::uuid& batch_id)
{
    std::vector<user_lesson> lessons;
    std::vector<events::envelope> envelopes;
    events::undo_requested event;
    event.actor = by.name();
    for (const auto& row : tx.exec(undo_requests, batch_id)) {
        event.request_id = db::get<base::uuid>(row, "request_id");
        event.kind = db::get<events::manual_request_kind>(row, "kind");
        event.user_id = db::get<base::uuid>(row, "user_id");
        event.course_id = db::get<std::int64_t>(row, "course_id");
        event.lesson_id = db::get<std::int64_t>(row, "lesson_id");
        lessons.push_back({event.user_id, event.lesson_id});
        envelopes.push_back(events::wrap(service_name, event, cause_of(by)));
    }
    if (lessons.empty() || !permissions.can_view(event.course_id))
        throw request_error(error_kind::not_found, slug::not_found,
            "Nothing to undo for this ID: it was already undone, or more than an hour has passed.", "id");
    require_can_edit(permissions, event.course_id);
    write_audit_rows(tx, by, "grant.undo", batch_id, event.course_id, lessons);
    outbox::add_envelopes(tx, envelopes);
    return static_cast<int>(lessons.size());
}

void reset_to_rules(
    db::transaction& tx, const actor& by, std::int64_t course_id, const std::vector<user_lesson>& targets)
{
    std::vector<base::uuid> requests, people;
    std::vector<std::int64_t> lessons;
    std::vector<events::envelope> envelopes;
    events::undo_requested event;
    event.kind = events::manual_request_kind::reset;
    event.course_id = course_id;
    event.actor = by.name();
    for (const auto& target : targets) {
        event.request_id = requests.emplace_back(base::new_uuid());
        event.user_id = people.emplace_back(target.user_id);
        event.lesson_id = lessons.emplace_back(target.lesson_id);
        envelopes.push_back(events::wrap(service_name, event, cause_of(by)));
    }
    tx.exec(insert_batch, event.kind, course_id, event.actor, nullptr, requests, people, lessons,
        by.reason.value_or(""), nullptr);
    write_audit_rows(tx, by, "grant.reset", base::new_uuid(), course_id, targets);
    outbox::add_envelopes(tx, envelopes);
}

} // namespace coursegate::web_gateway
