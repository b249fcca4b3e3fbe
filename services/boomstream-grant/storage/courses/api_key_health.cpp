#include "storage/courses/api_key_health.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/texts/phrase.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/students/dirty_students.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {

using db::get;
using db::get_optional;

namespace {

// In this statement and the next, `updated_at` moves only when `ok` flips, so `has_changed` means that it has flipped.
constexpr db::statement mark_healthy{"access.mark_healthy", R"(
    insert into provider_health as h (course_id, last_ok_at)
    select id, now()
    from unnest($1::bigint[]) as id
    order by id
    on conflict (course_id) do update
    set ok = true,
        problem = null,
        last_ok_at = now(),
        updated_at = case when h.ok then h.updated_at else now() end
    returning course_id, updated_at = now() as has_changed)"};

constexpr db::statement mark_unhealthy{"access.mark_unhealthy", R"(
    insert into provider_health as h (course_id, ok, problem, reasons, next_probe_at)
    select id, false, problem, reasons::jsonb, now() + interval '1 second'
    from unnest($1::bigint[], $2::text[], $3::text[]) as t (id, problem, reasons)
    order by id
    on conflict (course_id) do update
    set ok = false,
        problem = excluded.problem,
        reasons = excluded.reasons,
        next_probe_at = case when h.ok then excluded.next_probe_at else h.next_probe_at end,
        probe_count = case when h.ok then 0 else h.probe_count end,
        updated_at = case when h.ok then now() else h.updated_at end,
        failed_at = now()
    where (h.ok, h.reasons) is distinct from (false, excluded.reasons)
      or h.failed_at < (
        select c.updated_at
        from catalog.v_courses c
        where c.course_id = h.course_id
      )
    returning course_id, updated_at = now() as has_changed)"};

constexpr db::statement insert_health_rows{"access.insert_health_rows", R"(
    insert into provider_health (course_id)
    select id
    from unnest($1::bigint[]) as id
    order by id
    on conflict do nothing)"};

constexpr db::statement make_probe_due{"access.make_probe_due", R"(
    update provider_health
    set next_probe_at = now(),
        probe_count = 0
    where course_id = $1 and not ok)"};

// Claims unhealthy courses whose probe is due. If Boomstream has not responded to any call for a minute, also claims
// the healthy course with the oldest response, so that outages are detected while idle. select_unresolved has the same
// condition. The backoff doubles up to 30 s. For a course that has ended, or is paused and has no grants, it goes up to
// 600 s: its revocations still wait for the key, but the key may stay invalid for years.
constexpr db::statement claim_due_probes{"access.claim_due_probes", R"(
    update provider_health h
    set probe_count = h.probe_count + 1,
        next_probe_at = now() + interval '1 second' * least(2 ^ least(h.probe_count + 1, 10),
          (
            select case
              when (
                c.state = 'connected'
                or c.course_id not in (table catalog.v_ended_courses) and c.course_id in (table courses_with_grants)
              ) then 30
              else 600
            end
            from catalog.v_courses c
            where c.course_id = h.course_id
          ))
    where next_probe_at <= now()
      and (
        not ok
        or course_id = (
          select q.course_id
          from provider_health q
          join catalog.v_courses c using (course_id)
          where q.ok
            and (
              c.state = 'connected'
              or c.course_id not in (table catalog.v_ended_courses) and c.course_id in (table courses_with_grants)
            )
            and (select max(last_ok_at) from provider_health) < now() - interval '1 minute'
          order by q.last_ok_at
          limit 1
        )
      )
    returning course_id, not ok as was_unhealthy,
      coalesce(
        (
          select subscription_code
          from buyers b
          where b.course_id = h.course_id and b.due_at is not null
          limit 1
        ),
        (
          select subscription_code
          from catalog.v_lesson_media m
          where m.course_id = h.course_id and subscription_code is not null
          limit 1
        )) as subscription_code)"};

// A lesson's start date can queue more grants than Boomstream accepts in minutes. So `oldest` ignores such grants (no
// pass, purchase or request behind them) if their course has had one confirmed in the last minute.
// `offset 0` keeps the test for a confirmed grant one lookup for each course (decision 109).
constexpr db::statement count_unfinished{"access.count_unfinished", R"(
    select count(*) filter (where priority = 'fresh') as fresh,
      count(*) filter (where priority = 'backfill') as backfill,
      (
        select count(*)
        from provider_health
        join catalog.v_courses c using (course_id)
        where not ok
          and (
            c.state = 'connected'
            or c.course_id not in (table catalog.v_ended_courses) and c.course_id in (table courses_with_grants)
          )
      ) as unhealthy_courses,
      (
        select coalesce(extract(epoch from now() - min(o.queued_at)), 0)::int
        from grants o
        left join provider_health h using (course_id)
        where o.state in ('pending', 'requested')
          and o.priority = 'fresh'
          and o.scopes <> '{}' -- else it names a subscription that its key has not seen
          and coalesce(h.ok, true)
          and not exists (select from accounts.v_boomstream_pause)
          and (
            o.seen_at is not null
            or o.cause in ('manual', 'entitled')
            or o.course_id not in (
              select course_id
              from provider_health p
              where exists (
                select from v_grants g
                where g.course_id = p.course_id
                  and g.confirmed_at > now() - interval '1 minute'
                  and g.priority = 'fresh'
                  and g.seen_at is null
                offset 0
              )
            )
          )
      ) as oldest
    from grants
    where state in ('pending', 'requested', 'failed'))"};

constexpr db::statement select_pause{
    "access.select_pause", "select exists (select from accounts.v_boomstream_pause) as paused"};

// When a key fails or recovers, another course may have to take over the buyers that they share, so those students are
// planned again.
void mark_changed_courses(db::transaction& tx, const pqxx::result& health)
{
    for (const auto& row : health)
        if (get<bool>(row, "has_changed"))
            mark_shared_students_dirty(tx, get<std::int64_t>(row, "course_id"));
}

void record_problems(db::transaction& tx, const std::map<std::int64_t, texts::phrase>& by_course)
{
    std::vector<std::int64_t> ids;
    std::vector<std::string> sentences, reasons;
    for (const auto& [id, problem] : by_course) {
        ids.push_back(id);
        sentences.push_back(in_english(problem));
        reasons.push_back(texts::to_json({problem}));
    }
    if (!ids.empty())
        mark_changed_courses(tx, tx.exec(mark_unhealthy, ids, sentences, reasons));
}

} // namespace

void record_api_key_health(db::transaction& tx, const std::set<std::int64_t>& healthy_courses,
    const std::map<std::int64_t, std::string>& rejected_courses)
{
    std::set<std::int64_t> still_healthy = healthy_courses;
    std::map<std::int64_t, texts::phrase> problems;
    for (const auto& [id, text] : rejected_courses) {
        still_healthy.erase(id);
        problems[id] = {texts::msg("Boomstream rejected the API key for this course. Pending videos unlock "
                                   "automatically once the key works."),
            {{"response", text}}};
        log::warning("Boomstream rejected the API key of a course", {{"course_id", id}, {"response", text}});
    }
    record_problems(tx, problems);
    if (!still_healthy.empty()) {
        const std::vector<std::int64_t> ids(still_healthy.begin(), still_healthy.end());
        mark_changed_courses(tx, tx.exec(mark_healthy, ids));
    }
}

void flag_unreadable_api_keys(
    db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses)
{
    std::vector<std::int64_t> all;
    std::map<std::int64_t, texts::phrase> problems;
    for (const auto& course : courses) {
        all.push_back(course.course_id);
        std::string problem;
        if (decrypt_api_key(keys, course, problem).empty())
            problems[course.course_id] = texts::phrase(problem);
    }
    if (!all.empty())
        tx.exec(insert_health_rows, all);
    record_problems(tx, problems);
}

void schedule_key_probe_now(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(make_probe_due, course_id);
}

std::vector<key_probe> claim_key_probes(
    db::transaction& tx, const base::keyring& keys, const std::vector<course_row>& courses)
{
    std::vector<key_probe> out;
    for (const auto& row : tx.exec(claim_due_probes)) {
        const auto id = get<std::int64_t>(row, "course_id");
        const auto course = std::find_if(
            courses.begin(), courses.end(), [&](const course_row& c) { return c.course_id == id; });
        if (course == courses.end())
            continue;
        key_probe probe;
        probe.course_id = id;
        probe.was_unhealthy = get<bool>(row, "was_unhealthy");
        std::string problem;
        probe.api_key = decrypt_api_key(keys, *course, problem);
        if (probe.api_key.empty())
            continue; // setting a key publishes course_connected, which probes at once
        probe.subscription = get_optional<std::string>(row, "subscription_code")
                                 .value_or(course->default_subscription.value_or(""));
        out.push_back(std::move(probe));
    }
    return out;
}

bool are_writes_paused(db::transaction& tx)
{
    return get<bool>(tx.exec(select_pause)[0], "paused");
}

grant_backlog count_pending_grants(db::transaction& tx)
{
    const auto r = tx.exec(count_unfinished);
    return {get<int>(r[0], "fresh"), get<int>(r[0], "backfill"), get<int>(r[0], "unhealthy_courses"),
        std::chrono::seconds(get<int>(r[0], "oldest"))};
}

} // namespace coursegate::boomstream_grant
