#include "stepik_and_shop.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/access_rule_changed.hpp"
#include "coursegate/events/entitlement_changed.hpp"
#include "coursegate/events/event.hpp"
#include "coursegate/events/lesson_passed.hpp"
#include "coursegate/events/student_enrolled.hpp"
#include "coursegate/events/student_left.hpp"
#include "identifiers.hpp"

namespace coursegate::histories {
namespace {

constexpr db::statement insert_course{"test.insert_course", R"(
    with course as (insert into learning.courses (course_id, structure_read_at) values ($1, now())),
      health as (insert into learning.course_health (course_id, ok) values ($1, true))
    insert into learning.stepik_modules (course_id, module_id, position, title) values ($1, $1, 1, 'A module'))"};

constexpr db::statement insert_lesson{"test.insert_lesson", R"(
    insert into learning.stepik_lessons (course_id, module_id, lesson_id, position, title, steps_amount,
      gradable_steps, first_seen_at)
    values ($1, $1, $2::int, $2::int, 'A lesson', 1, $3::boolean::int, now()))"};

// Unlike stepik-sync, this does not move the date of joining by the time that a student was away.
constexpr db::statement upsert_enrollment{"test.upsert_enrollment", R"(
    insert into learning.enrollments (course_id, stepik_user_id, date_joined, last_read_at, first_seen_at,
      in_first_sweep, discovery_source)
    values ($1, $2, now(), now(), now(), false, gen_random_uuid())
    on conflict (course_id, stepik_user_id) do update set left_at = null)"};

constexpr db::statement end_enrollment{
    "test.end_enrollment", "update learning.enrollments set left_at = now() where course_id = $1"};

constexpr db::statement insert_pass{"test.insert_pass", R"(
    insert into learning.lesson_progress (course_id, stepik_user_id, lesson_id, passed, steps_passed, steps_total,
      missing_steps, earliest_passed_at, latest_passed_at, seen_at, backfill)
    values ($1, $2, $3, true, 1, 1, '{}', now(), now(), now(), false))"};

constexpr db::statement insert_purchase{"test.insert_purchase", R"(
    insert into shop.purchases (user_id, course_id, lesson_id, follows_unlock_rules, until)
    values ($1, $2, $3, $4, case when $5 then now() + interval '1 day' end))"};

constexpr db::statement delete_oldest_purchase{"test.delete_oldest_purchase",
    "delete from shop.purchases where id = (select min(id) from shop.purchases where user_id = $1)"};

constexpr db::statement move_purchases{
    "test.move_purchases", "update shop.purchases set user_id = $2 where user_id = $1"};

constexpr db::statement delete_purchases{
    "test.delete_purchases", "delete from shop.purchases where user_id = $1"};

constexpr db::statement insert_reservation{
    "test.insert_reservation", "insert into shop.reservations (course_id) values ($1)"};

void execute(school_database& database, const db::statement& statement, const auto&... parameters)
{
    database.owner().transact([&](db::transaction& tx) { tx.exec(statement, parameters...); });
}

template <class Event>
events::envelope stepik_event(course_name course, Event event = {})
{
    event.course_id = id_of(course);
    event.stepik_user_id = stepik_user_id;
    return events::wrap("stepik-sync", event);
}

events::envelope entitlement_event(const base::uuid& user, course_name course)
{
    events::entitlement_changed event;
    event.user_id = user;
    event.course_id = id_of(course);
    return events::wrap("shop", event);
}

} // namespace

void write_course_structure(school_database& database, const model& school)
{
    for (const auto course : every<course_name>())
        execute(database, insert_course, id_of(course));
    for (const auto& [name, lesson] : school.lessons)
        execute(database, insert_lesson, id_of(course_of(name)), id_of(name), lesson.has_tasks);
}

std::vector<events::envelope> perform_on_stepik(
    school_database& database, const step& next, const model& before)
{
    std::vector<events::envelope> out;
    const auto course = next.kind == action::solve ? course_of(next.lesson) : next.course;
    if ((next.kind == action::enrol || next.kind == action::solve) &&
        !before.courses.at(course).is_enrolled())
    {
        execute(database, upsert_enrollment, id_of(course), stepik_user_id);
        out.push_back(stepik_event<events::student_enrolled>(course));
    }
    if (next.kind == action::solve) {
        execute(database, insert_pass, id_of(course), stepik_user_id, id_of(next.lesson));
        events::lesson_passed pass;
        pass.lesson_id = id_of(next.lesson);
        pass.latest_passed_at = pass.seen_at = base::now();
        out.push_back(stepik_event(course, pass));
    }
    if (next.kind == action::leave) {
        execute(database, end_enrollment, id_of(course));
        out.push_back(stepik_event<events::student_left>(course));
    }
    return out;
}

std::vector<events::envelope> perform_in_shop(
    school_database& database, const gateway& site, const step& next, const model& before)
{
    const auto account = before.named.at(next.account);
    const auto& user = site.user_of(account);
    const auto buy = [&](course_name course, std::optional<std::int64_t> lesson_id) {
        execute(database, insert_purchase, user, id_of(course), lesson_id,
            next.terms == purchase_terms::by_rules, next.terms == purchase_terms::for_a_day);
        return entitlement_event(user, course);
    };
    switch (next.kind) {
    case action::buy_course:
        return {buy(next.course, std::nullopt)};
    case action::buy_lesson:
        return {buy(course_of(next.lesson), id_of(next.lesson))};
    case action::refund:
        execute(database, delete_oldest_purchase, user);
        return {entitlement_event(user, before.accounts[account].purchases.front().course)};
    case action::merge_into: {
        const auto source = before.named.at(the_other(next.account));
        execute(database, move_purchases, site.user_of(source), user);
        std::vector<events::envelope> out;
        for (const auto& bought : before.accounts[source].purchases)
            out.push_back(entitlement_event(user, bought.course));
        return out;
    }
    case action::erase:
        execute(database, delete_purchases, user);
        return {};
    case action::reserve: {
        execute(database, insert_reservation, id_of(next.course));
        events::access_rule_changed event;
        event.scope = events::rule_scope::course;
        event.course_id = event.scope_id = id_of(next.course);
        return {events::wrap("shop", event)};
    }
    default:
        return {};
    }
}

} // namespace coursegate::histories
