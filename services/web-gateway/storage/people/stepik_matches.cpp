#include "storage/people/stepik_matches.hpp"

#include "storage/accounts/users.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

// An author reads the outcome, so only the author's own accounts make it stepik_match_outcome::unclear. An ID that was unlinked from the
// account stays unlinked.
constexpr db::statement select_found{"accounts.select_found", R"(
    select exists (select 1 from accounts.users o where o.stepik_user_id = $2) as is_taken,
      exists (select 1 from accounts.users o where lower(o.email) <> lower(u.email)
        and position(lower(u.email) in lower(o.email)) > 0
        and (o.created_by = u.created_by or not accounts.is_only_author(u.created_by))) as is_part_of_another,
      exists (select 1 from learning.v_email_lookups l
        where l.user_id = u.id and l.course_id = $4 and l.stepik_user_id = $2) as is_lookup_recorded
    from accounts.users u
    where u.id = $1 and u.stepik_user_id is null and u.deleted_at is null and u.updated_at <= $3
      and not exists (select 1 from accounts.user_roles r where r.user_id = u.id)
      and not exists (select 1 from accounts.former_stepik_links f where f.user_id = u.id and f.stepik_user_id = $2)
    for update of u)"};

constexpr db::statement upsert_match{"accounts.upsert_match", R"(
    insert into accounts.stepik_matches (user_id, course_id, stepik_user_id, outcome) values ($1, $2, $3, $4)
    on conflict (user_id) do update set course_id = excluded.course_id, stepik_user_id = excluded.stepik_user_id,
      outcome = excluded.outcome, found_at = now())"};

// The person has signed in, and no sweep has listed them yet. Imported accounts can wait for one.
constexpr db::statement select_waiting_newcomer{"accounts.select_waiting_newcomer", R"(
    select from accounts.users u
    where u.id = $1 and (u.telegram_verified_at is not null or exists (select from accounts.sessions where user_id = $1))
      and not exists (select from accounts.v_user_enrollments where user_id = $1 and course_id = $2))"};

stepik_match_outcome match_outcome(const pqxx::row& account)
{
    if (db::get<bool>(account, "is_taken"))
        return stepik_match_outcome::linked_to_other_user;
    return db::get<bool>(account, "is_part_of_another") ? stepik_match_outcome::unclear
                                                        : stepik_match_outcome::linked;
}

} // namespace

stepik_match_outcome apply_stepik_match(db::transaction& tx, const events::stepik_account_found& found)
{
    const auto accounts =
        tx.exec(select_found, found.user_id, found.stepik_user_id, found.account_updated_at, found.course_id);
    if (accounts.empty())
        return stepik_match_outcome::obsolete;
    if (!db::get<bool>(accounts[0], "is_lookup_recorded"))
        return stepik_match_outcome::unwritten;
    const auto outcome = match_outcome(accounts[0]);
    if (outcome == stepik_match_outcome::linked) {
        actor by;
        by.principal = "stepik-sync";
        by.reason = "matched by email among the students of course " + std::to_string(found.course_id);
        user_changes link;
        link.stepik_user_id = found.stepik_user_id;
        apply_user_changes(tx, by, found.user_id, link);
        restrict_unverified_stepik_id(tx, found.user_id);
        if (!tx.exec(select_waiting_newcomer, found.user_id, found.course_id).empty())
            request_student_sync(tx, by, found.course_id, found.stepik_user_id, found.user_id);
    }
    tx.exec(upsert_match, found.user_id, found.course_id, found.stepik_user_id, outcome);
    return outcome;
}

} // namespace coursegate::web_gateway
