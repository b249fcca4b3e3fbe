#include "storage/operations/dead_letters.hpp"

#include "domain/site_namespace.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/display_name.hpp"

#include <algorithm>
#include <map>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(redrive, (), (queue, actor, at, requeued_message_ids, previously_processed))

namespace {

constexpr db::statement select_handled{"accounts.select_handled", R"(
    select distinct message_id from accounts.v_handled_messages
    where slice = $1 and (handler, message_id) in (select * from unnest($2::text[], $3::text[])))"};

// All grants of the lesson must be confirmed: one lesson may have several.
constexpr db::statement select_unlocked_passes{"access.select_unlocked_passes", R"(
    select m.ordinal from unnest($1::bigint[], $2::bigint[], $3::bigint[]) with ordinality
      m(stepik_user_id, course_id, lesson_id, ordinal) join accounts.users u using (stepik_user_id)
    where (select bool_and(g.state = 'confirmed') from access.v_grants g
      where g.user_id = u.id and g.course_id = m.course_id and g.lesson_id = m.lesson_id))"};

constexpr db::statement select_names{"accounts.select_names", R"(
    select coalesce(u.email, '') as email, accounts.visible_name(u.id, $5, $6) as name,
      coalesce(nullif(s.lesson_title, ''), nullif(m.lesson_id, 0)::text, '') as lesson,
      coalesce(nullif(c.title, ''), nullif(m.course_id, 0)::text, '') as course
    from unnest($1::text[], $2::bigint[], $3::bigint[], $4::bigint[]) with ordinality
      m(user_id, stepik_user_id, course_id, lesson_id, ordinal)
    left join lateral (select * from accounts.users where id = nullif(m.user_id, '')::uuid union all
      select * from accounts.users where m.user_id = '' and stepik_user_id = m.stepik_user_id) u on true
    left join catalog.courses c on c.course_id = m.course_id
    left join learning.v_structure s on s.course_id = m.course_id and s.lesson_id = m.lesson_id order by m.ordinal)"};

constexpr db::statement select_events{"accounts.select_events", R"(
    select event_id, type, course_id, lesson_id, stepik_user_id, user_id from accounts.event_log
    where event_id = any ($1::uuid[]))"};

constexpr db::statement insert_redrive{"accounts.insert_redrive", R"(
    with old as (delete from accounts.redrives where at < now() - interval '30 days')
    insert into accounts.redrives (redrive_id, queue, actor, requeued_message_ids, previously_processed) values ($1, $2, $3, $4, $5))"};

constexpr db::statement select_redrive{"accounts.select_redrive",
    "select redrive_id, queue, actor, at, requeued_message_ids, previously_processed from accounts.redrives where redrive_id = $1"};

std::string queue_owner(const std::string& queue)
{
    return queue.substr(0, queue.find('.'));
}

std::set<std::string> find_handled_ids(db::transaction& tx, const std::string& queue,
    const std::vector<std::string>& handlers, const std::vector<std::string>& ids)
{
    std::set<std::string> out;
    for (const auto& r : tx.exec(select_handled, queue_owner(queue), handlers, ids))
        out.insert(db::get<std::string>(r, "message_id"));
    return out;
}

// A failed lesson_passed needs no retry if the video is unlocked by now, for example by a later check of the student's
// lessons.
void mark_already_unlocked(db::transaction& tx, std::vector<failed_message>& messages)
{
    std::vector<std::size_t> passes;
    std::vector<std::int64_t> people, courses, lessons;
    for (std::size_t i = 0; i < messages.size(); ++i) {
        const auto& message = messages[i];
        if (message.type != "lesson_passed" || !message.stepik_user_id || !message.course_id ||
            !message.lesson_id)
            continue;
        passes.push_back(i);
        people.push_back(*message.stepik_user_id);
        courses.push_back(*message.course_id);
        lessons.push_back(*message.lesson_id);
    }
    for (const auto& r : tx.exec(select_unlocked_passes, people, courses, lessons))
        messages[passes.at(static_cast<std::size_t>(db::get<std::int64_t>(r, "ordinal") - 1))].is_done = true;
}

} // namespace

void mark_already_processed(
    db::transaction& tx, const std::string& queue, std::vector<failed_message>& messages)
{
    std::vector<std::string> handlers, ids;
    for (const auto& message : messages)
        for (const auto& handler : {message.handler, queue}) {
            handlers.push_back(handler);
            ids.push_back(message.message_id);
        }
    const auto handled = find_handled_ids(tx, queue, handlers, ids);
    for (auto& m : messages)
        m.is_done = handled.contains(m.message_id);
    if (queue_owner(queue) == "boomstream-grant")
        mark_already_unlocked(tx, messages);
}

std::set<std::string> handled_after_redrive(
    db::transaction& tx, const std::string& queue, const std::vector<std::string>& ids)
{
    return find_handled_ids(tx, queue, std::vector<std::string>(ids.size(), queue), ids);
}

std::vector<subject_names> load_subject_names(
    db::transaction& tx, const student_scope& scope, const std::vector<failed_message>& messages)
{
    std::vector<std::string> users;
    std::vector<std::int64_t> people, courses, lessons;
    for (const auto& message : messages) {
        users.push_back(message.user_id ? base::to_string(*message.user_id) : std::string());
        people.push_back(message.stepik_user_id.value_or(0));
        courses.push_back(message.course_id.value_or(0));
        lessons.push_back(message.lesson_id.value_or(0));
    }
    std::vector<subject_names> out;
    for (const auto& row : tx.exec(select_names, users, people, courses, lessons,
             scope.everybody ? std::nullopt : std::optional(scope.courses), scope.creator))
        out.push_back({name_or_email(db::get<std::string>(row, "name"), db::get<std::string>(row, "email")),
            db::get<std::string>(row, "lesson"), db::get<std::string>(row, "course")});
    return out;
}

std::vector<failed_message> load_logged_messages(db::transaction& tx, const std::vector<std::string>& ids)
{
    std::vector<failed_message> out(ids.size());
    std::map<std::string, failed_message*> by_id;
    std::vector<base::uuid> events;
    for (std::size_t i = 0; i < ids.size(); ++i) {
        out[i].message_id = ids[i];
        if (const auto id = base::parse_uuid(ids[i]); id.has_value()) {
            by_id[base::to_string(*id)] = &out[i];
            events.push_back(*id);
        }
    }
    for (const auto& row : tx.exec(select_events, events)) {
        auto& message = *by_id.at(base::to_string(db::get<base::uuid>(row, "event_id")));
        message.type = db::get<std::string>(row, "type");
        message.course_id = db::get_optional<std::int64_t>(row, "course_id");
        message.lesson_id = db::get_optional<std::int64_t>(row, "lesson_id");
        message.stepik_user_id = db::get_optional<std::int64_t>(row, "stepik_user_id");
        message.user_id = db::get_optional<base::uuid>(row, "user_id");
    }
    return out;
}

void save_redrive(db::transaction& tx, const redrive& job)
{
    tx.exec(insert_redrive, job.id, job.queue, job.actor, job.requeued_message_ids, job.previously_processed);
}

std::optional<redrive> find_redrive(db::transaction& tx, const base::uuid& id)
{
    const auto rows = tx.exec(select_redrive, id);
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<redrive>(rows[0]);
    out.id = db::get<base::uuid>(rows[0], "redrive_id");
    return out;
}

} // namespace coursegate::web_gateway
