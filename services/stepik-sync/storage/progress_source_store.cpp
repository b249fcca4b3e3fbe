#include "storage/progress_source_store.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"
#include "domain/progress_source_choice.hpp"
#include "storage/email_lookup_store.hpp"
#include "storage/token_store.hpp"

namespace coursegate::stepik_sync {

namespace {

constexpr db::statement store_refusal{"learning.store_refusal", R"(
    update courses
    set grade_book_refused_since = coalesce(grade_book_refused_since, now()),
        needed_plan = $2
    where course_id = $1
    returning progress_source = 'student_tokens' as uses_tokens,
      first_sweep_done_at is not null as was_read_before,
      extract(epoch from now() - grade_book_refused_since)::bigint as seconds)"};

// Switches the course to students' tokens, and resets the facts that only sweeps provide. If the gradebook becomes
// readable again, its first sweep is backfill again, because it finds the old passes of all students who never
// connected.
constexpr db::statement use_tokens{"learning.use_tokens", R"(
    update courses
    set progress_source = 'student_tokens',
        first_sweep_done_at = null,
        good_sweep_started_at = now(),
        good_sweep_ended_at = now(),
        last_page = 1,
        last_sweep_good = true,
        skipped_rows = 0,
        skipped_pages = 0,
        ungraded_step_ids = '{}',
        unconfirmed_absences = 0,
        students = (
          select count(*)
          from enrollments
          where course_id = $1 and left_at is null and not is_teacher),
        token_failures = case
          when exists (
            select from student_tokens
            where lost_at is null)
            then token_failures
          else 0
        end
    where course_id = $1)"};

constexpr db::statement enqueue_connected{"learning.enqueue_connected", R"(
    insert into lookups (course_id, stepik_user_id, was_enrolled, due_at)
    select $1::bigint, t.stepik_user_id, false, now()
    from student_tokens t
    where t.lost_at is null
      and not exists (
        select from enrollments e
        where e.course_id = $1::bigint
          and e.stepik_user_id = t.stepik_user_id
          and e.left_at is null
          and not e.is_teacher)
    order by t.stepik_user_id
    on conflict do nothing)"};

// Without a gradebook, only a lookup finds a person who enrolls after connecting Stepik. So the lookups of people who
// have our pages open skip their backoff.
constexpr db::statement expedite_lookups{"learning.expedite_lookups", R"(
    update lookups
    set due_at = now()
    where course_id = $1::bigint
      and due_at > now()
      and stepik_user_id in (select stepik_user_id from accounts.v_online_students))"};

// Marks up to 2,000 students who have no working token, and unmarks those who need no reminder any more. A student
// whose token was lost is marked but not `is_unnotified`, because token_store has told them. A student for whom the
// course is closed is marked only after it reopens.
constexpr db::statement mark_unconnected{"learning.mark_unconnected", R"(
    with closed as (
      select stepik_user_id from accounts.v_course_closures
      where course_id = $1 and stepik_user_id is not null),
    ended as (
      update enrollments
      set unconnected_since = null
      where course_id = $1
        and stepik_user_id in (
          select stepik_user_id
          from enrollments e
          where course_id = $1
            and unconnected_since is not null
            and (exists (
                select from student_tokens t
                where t.stepik_user_id = e.stepik_user_id and t.lost_at is null)
              or stepik_user_id in (table closed)
              or not exists (
                select from accounts.v_students u
                where u.stepik_user_id = e.stepik_user_id))
          for update skip locked)),
    found as (
      select e.stepik_user_id, u.user_id, t.lost_at is null as is_unnotified
      from enrollments e
      join accounts.v_students u using (stepik_user_id)
      left join student_tokens t using (stepik_user_id)
      where e.course_id = $1
        and e.left_at is null
        and not e.is_teacher
        and (t.stepik_user_id is null or t.lost_at is not null)
        and e.unconnected_since is null
        and e.stepik_user_id not in (table closed)
      limit 2000
      for update of e skip locked)
    update enrollments e
    set unconnected_since = now()
    from found
    where e.course_id = $1 and e.stepik_user_id = found.stepik_user_id
    returning user_id, is_unnotified, current_date::text as day)"};

// The mark and the notification commit together, so each student is asked once.
void ask_students_to_connect(db::transaction& tx, std::int64_t course_id)
{
    std::vector<events::envelope> notifications;
    for (const auto& row : tx.exec(mark_unconnected, course_id)) {
        if (!db::get<bool>(row, "is_unnotified"))
            continue;
        events::notification_requested notification(events::sender::reply(),
            db::get<base::uuid>(row, "user_id"),
            "stepik-connect/" + std::to_string(course_id) + "/" + db::get<std::string>(row, "day"),
            texts::msg("Connect Stepik"),
            texts::msg(
                "We cannot sync your progress until you connect Stepik. Your unlocked videos remain available."));
        notification.course_id = course_id;
        notification.set_link("/connect/stepik", texts::msg("Connect Stepik"));
        notifications.push_back(events::wrap("stepik-sync", notification));
    }
    outbox::add_envelopes(tx, notifications);
}

} // namespace

bool record_gradebook_denial(
    db::transaction& tx, std::int64_t course_id, const std::string& needed_plan, bool is_admin)
{
    const auto row = tx.exec(store_refusal, course_id, needed_plan)[0];
    const gradebook_denial refusal{.needs_plan = !needed_plan.empty(),
        .is_admin = is_admin,
        .was_read_before = db::get<bool>(row, "was_read_before"),
        .duration = std::chrono::seconds(db::get<std::int64_t>(row, "seconds"))};
    if (!db::get<bool>(row, "uses_tokens") && !switches_to_student_tokens(refusal))
        return false;
    tx.exec(use_tokens, course_id);
    register_new_connections(tx);
    ask_students_to_connect(tx, course_id);
    tx.exec(enqueue_connected, course_id);
    tx.exec(expedite_lookups, course_id);
    enqueue_email_lookups(tx, course_id);
    return true;
}

} // namespace coursegate::stepik_sync
