#include "storage/calls/duplicate_email_probes.hpp"

#include "coursegate/db/rows.hpp"
#include "storage/courses/secret_encryption.hpp"

namespace coursegate::boomstream_grant {

BOOST_DESCRIBE_STRUCT(
    email_probe, (), (course_id, subscription_code, videos, has_result, claim_count, failures))

namespace {

constexpr db::statement insert_email_probes{"access.insert_email_probes", R"(
    insert into duplicate_email_probes (course_id, subscription_code, videos)
    select course_id, s.subscription_code, array_agg(m.boom_media order by m.boom_media)
    from catalog.v_subscriptions s
    join catalog.v_courses c using (course_id)
    join catalog.v_lesson_media m using (course_id)
    where s.kind = 'single'
      and s.subscription_code = coalesce(m.subscription_code, c.default_subscription)
    group by 1, 2
    except
    select course_id, subscription_code, videos
    from duplicate_email_probes
    order by 1, 2
    on conflict (course_id, subscription_code) do update
    set videos = excluded.videos)"};

// An author may have fifty subscriptions with one video each. These are not probed one by one: they copy the outcome of
// the course's other probes, even if that is only repeated failure. A later result replaces that failure.
constexpr db::statement share_probe_results{"access.share_probe_results", R"(
    update duplicate_email_probes a
    set allows_duplicate_email = o.allows_duplicate_email,
        failures = case when o.allows_duplicate_email is null then o.failures else 0 end,
        due_at = null
    from (
      select course_id,
        max(failures) as failures,
        case
          when count(allows_duplicate_email) > 0 then bool_and(coalesce(allows_duplicate_email, false))
        end as allows_duplicate_email
      from duplicate_email_probes
      where admits_buyers and claim_count > 0
      group by 1
    ) o
    where a.course_id = o.course_id
      and a.claim_count = 0
      and (a.due_at is not null or a.allows_duplicate_email is null and o.allows_duplicate_email is not null)
      and cardinality(a.videos) = 1)"};

// A subscription with one video is probed only if it is the course's first probe; share_probe_results covers the rest.
constexpr db::statement claim_next_probe{"access.claim_next_probe", R"(
    with next as (
      select course_id, subscription_code
      from duplicate_email_probes a
      where due_at <= now()
        and course_id = any($1::bigint[])
        and (
          claim_count > 0
          or cardinality(videos) > 1
          or not exists (
            select from duplicate_email_probes o
            where o.course_id = a.course_id and o.claim_count > 0
          )
        )
      order by due_at, subscription_code
      limit 1
      for update skip locked
    )
    update duplicate_email_probes a
    set claim_count = a.claim_count + 1,
        due_at = now() + $2::bigint * interval '1 millisecond'
    from next
    where (a.course_id, a.subscription_code) = (next.course_id, next.subscription_code)
    returning a.*, a.allows_duplicate_email is not null as has_result)"};

constexpr db::statement select_probe_due_soon{"access.select_probe_due_soon", R"(
    select 1
    from duplicate_email_probes
    where due_at < now() + interval '15 seconds'
    limit 1)"};

constexpr db::statement extend_probe_claim{"access.extend_probe_claim", R"(
    update duplicate_email_probes
    set due_at = now() + $4::bigint * interval '1 millisecond'
    where course_id = $1
      and subscription_code = $2
      and claim_count = $3
      and not exists (select from accounts.v_boomstream_pause))"};

constexpr db::statement store_probe_result{"access.store_probe_result", R"(
    update duplicate_email_probes
    set allows_duplicate_email = $4
    where course_id = $1 and subscription_code = $2 and claim_count = $3)"};

// $1 course, $2 subscription, $3 the number of the claim, $4 failures so far, $5 milliseconds until the next
// attempt, or null for none
constexpr db::statement end_probe_attempt{"access.end_probe_attempt", R"(
    update duplicate_email_probes
    set failures = $4,
        due_at = now() + $5::bigint * interval '1 millisecond'
    where course_id = $1 and subscription_code = $2 and claim_count = $3)"};

} // namespace

std::optional<email_probe> claim_email_probe(
    db::transaction& tx, const base::keyring& keys, std::chrono::milliseconds claim_duration)
{
    tx.exec(insert_email_probes);
    tx.exec(share_probe_results);
    const auto writable = decrypt_writable_keys(keys, read_courses(tx));
    const auto rows = tx.exec(claim_next_probe, writable.ids, std::int64_t{claim_duration.count()});
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<email_probe>(rows[0]);
    out.api_key = writable.api_keys.at(out.course_id);
    return out;
}

bool is_email_probe_due_soon(db::transaction& tx)
{
    return !tx.exec(select_probe_due_soon).empty();
}

bool renew_email_probe_claim(
    db::transaction& tx, const email_probe& probe, std::chrono::milliseconds claim_duration)
{
    return tx.exec(extend_probe_claim, probe.course_id, probe.subscription_code, probe.claim_count,
                 std::int64_t{claim_duration.count()})
               .affected_rows() == 1;
}

void save_email_probe_result(db::transaction& tx, const email_probe& probe, bool allows_duplicate_email)
{
    tx.exec(store_probe_result, probe.course_id, probe.subscription_code, probe.claim_count,
        allows_duplicate_email);
}

void release_email_probe(
    db::transaction& tx, const email_probe& probe, std::optional<std::chrono::milliseconds> retry_in)
{
    const auto ms = retry_in ? std::optional<std::int64_t>(retry_in->count()) : std::nullopt;
    tx.exec(
        end_probe_attempt, probe.course_id, probe.subscription_code, probe.claim_count, probe.failures, ms);
}

void wake_email_probes(db::transaction& tx)
{
    tx.wake_after_commit(email_probes_topic);
}

} // namespace coursegate::boomstream_grant
