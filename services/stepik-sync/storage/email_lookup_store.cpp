#include "storage/email_lookup_store.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/stepik_account_found.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "domain/missing_students.hpp"
#include "storage/course_row_parsing.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(email_claim, (), (learners_group, user_id, email, not_found_count))

namespace {

// $1: a course, or null for the recently changed accounts in all courses. A changed account may have another email, so
// its lookup starts over.
constexpr db::statement enqueue_accounts{"learning.enqueue_accounts", R"(
    insert into email_lookups as l (user_id, course_id, account_updated_at)
    select a.user_id, v.course_id, a.updated_at
    from accounts.v_without_stepik a
    join catalog.v_courses v on a.in_any_course or v.course_id = any (a.courses)
    where v.state = 'connected'
      and case
        when $1::bigint is null then a.updated_at > now() - interval '5 minutes'
        else v.course_id = $1::bigint
      end
      and not exists (
        select from email_lookups k
        where k.user_id = a.user_id and k.course_id = v.course_id and k.account_updated_at >= a.updated_at)
    order by a.user_id, v.course_id
    on conflict (user_id, course_id) do update
    set account_updated_at = excluded.account_updated_at,
        due_at = now(),
        not_found_count = 0
    where l.account_updated_at < excluded.account_updated_at)"};

// Newest first, so that a student who has just registered does not wait behind a large import.
constexpr db::statement claim_email{"learning.claim_email", R"(
    with next as (
      select l.user_id, l.course_id, a.email, a.updated_at, c.learners_group
      from email_lookups l
      join catalog.v_courses v using (course_id)
      join courses c using (course_id)
      join accounts.v_without_stepik a using (user_id)
      where v.state = 'connected'
        and c.learners_group is not null
        and l.due_at <= now()
        and coalesce(l.claimed_until < now(), true)
        and l.course_id not in (select course_id from paused_applications)
      order by l.not_found_count, l.due_at desc
      limit 1
      for update of l skip locked),
    claimed as (
      update email_lookups l
      set claimed_until = now() + interval '2 minutes',
          account_updated_at = n.updated_at
      from next n
      where l.user_id = n.user_id and l.course_id = n.course_id
      returning l.not_found_count)
    select n.course_id, n.user_id, n.email,
      n.updated_at as account_updated_at,
      n.learners_group, c.not_found_count, v.state, v.stepik_client_id, v.stepik_client_secret_ciphertext,
      v.sweep_interval_seconds, v.updated_at
    from next n
    cross join claimed c
    join catalog.v_courses v using (course_id))"};

// If the account has changed since its email was read ($6), the lookup is already due and stays due.
// $1 account, $2 course, $3 outcome, $4 lookups so far, $5 seconds until the next one, $6 the account's last
// change before the email was read, $7 the student who was found
constexpr db::statement store_email_outcome{"learning.store_email_outcome", R"(
    update email_lookups
    set looked_up_at = now(),
        outcome = $3::text,
        stepik_user_id = $7::bigint,
        claimed_until = null,
        failing_since = null,
        not_found_count = case
          when account_updated_at > $6::timestamptz then not_found_count
          else $4::int
        end,
        due_at = case
          when account_updated_at > $6::timestamptz then due_at
          else now() + $5::bigint * interval '1 second'
        end
    where user_id = $1::uuid and course_id = $2::bigint)"};

constexpr db::statement back_off_rejected_email{"learning.back_off_rejected_email", R"(
    update email_lookups
    set not_found_count = not_found_count + 1,
        claimed_until = null,
        failing_since = null,
        due_at = now() + $3::bigint * interval '1 second'
    where user_id = $1::uuid and course_id = $2::bigint)"};

constexpr db::statement postpone_emails{"learning.postpone_emails", R"(
    update email_lookups
    set due_at = now() + $2::bigint * interval '1 second',
        claimed_until = null
    where course_id = $1::bigint and due_at <= now() + $2::bigint * interval '1 second')"};

constexpr db::statement mark_email_failing{"learning.mark_email_failing", R"(
    update email_lookups
    set failing_since = now()
    where user_id = $1::uuid and course_id = $2::bigint and failing_since is null)"};

constexpr db::statement purge_emails{"learning.purge_emails", R"(
    delete from email_lookups l
    where not exists (
      select from accounts.v_without_stepik a
      where a.user_id = l.user_id))"};

} // namespace

email_outcome email_search::outcome() const
{
    if (learners.size() == 1)
        return is_exact ? email_outcome::found : email_outcome::unclear;
    return learners.empty() ? email_outcome::not_found : email_outcome::several;
}

void enqueue_email_lookups(db::transaction& tx, std::int64_t course_id)
{
    tx.exec(enqueue_accounts, course_id);
}

email_store::email_store(db::pool& pool, std::chrono::seconds sweep_every)
    : pool_(pool), sweep_every_(sweep_every)
{}

async::task<void> email_store::enqueue_new_accounts()
{
    co_await pool_.autocommit(
        [](db::transaction& tx) { tx.exec(enqueue_accounts, std::optional<std::int64_t>()); });
}

async::task<std::optional<email_claim>> email_store::claim_next_lookup()
{
    co_return co_await pool_.autocommit([](db::transaction& tx) -> std::optional<email_claim> {
        const auto rows = tx.exec(claim_email);
        if (rows.empty())
            return std::nullopt;
        auto out = db::read<email_claim>(rows[0]);
        out.course = read_course(rows[0], db::get<std::int64_t>(rows[0], "course_id"));
        out.account_updated_at = db::get<base::time_point>(rows[0], "account_updated_at");
        return out;
    }); // if the commit is in doubt, the claim expires
}

async::task<void> email_store::save_search_result(const email_claim& claim, const email_search& search)
{
    const auto course_id = claim.course.course_id;
    co_await pool_.transact([&](db::transaction& tx) {
        const int not_found_count = claim.not_found_count + 1;
        tx.exec(store_email_outcome, claim.user_id, course_id, search.outcome(), not_found_count,
            backoff_seconds(claim, not_found_count), claim.account_updated_at,
            search.is_exact ? std::optional(search.learners.front()) : std::nullopt);
        if (!search.is_exact)
            return;
        events::stepik_account_found event;
        event.user_id = claim.user_id;
        event.course_id = course_id;
        event.stepik_user_id = search.learners.front();
        event.account_updated_at = claim.account_updated_at;
        outbox::add(tx, "stepik-sync", event);
    });
}

async::task<void> email_store::record_rejection(const email_claim& claim)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(back_off_rejected_email, claim.user_id, claim.course.course_id,
            backoff_seconds(claim, claim.not_found_count + 1));
    });
}

async::task<void> email_store::record_failure(const email_claim& claim)
{
    co_await pool_.autocommit(
        [&](db::transaction& tx) { tx.exec(mark_email_failing, claim.user_id, claim.course.course_id); });
}

std::int64_t email_store::backoff_seconds(const email_claim& claim, int not_found_count) const
{
    const auto interval = claim.course.sweep_every.count() > 0 ? claim.course.sweep_every : sweep_every_;
    return backoff_after_absence(not_found_count, interval).count();
}

async::task<void> email_store::postpone_course(const email_claim& claim, std::chrono::seconds backoff)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(postpone_emails, claim.course.course_id, static_cast<std::int64_t>(backoff.count()));
    });
}

async::task<void> email_store::purge_obsolete_lookups()
{
    co_await pool_.transact([](db::transaction& tx) { tx.exec(purge_emails); });
}

} // namespace coursegate::stepik_sync
