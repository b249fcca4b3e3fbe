#include "domain/plan/diff_buyers.hpp"

#include <limits>
#include <utility>

// Each function here changes one scope's buyers in memory, and notes that in `changes`.
namespace coursegate::boomstream_grant {
namespace {

bool has_waiting_buyer(const scope_buyers& buyers)
{
    return buyers.incoming && !buyers.incoming->is_in_flight();
}

void close_buyer(
    std::optional<buyer>& closed, call_priority priority, scope_buyers& buyers, buyer_changes& changes)
{
    changes.closed.emplace(closed->buyer_id, priority);
    buyers.closing.push_back(*std::exchange(closed, std::nullopt));
}

// Boomstream may have a buyer whose call had an unknown outcome, so that one is deleted there, too.
void discard_waiting_buyer(scope_buyers& buyers, buyer_changes& changes)
{
    if (buyers.incoming->is_uncertain)
        close_buyer(buyers.incoming, call_priority::fresh, buyers, changes);
    else
        changes.dropped.push_back(std::exchange(buyers.incoming, std::nullopt)->buyer_id);
}

void transfer_to_course(buyer& existing, std::int64_t course_id, buyer_changes& changes)
{
    // A buyer with a call in flight stays, because the response would be attributed to the new course's key.
    if (!existing.is_in_flight() && existing.course_id != course_id)
        changes.new_courses[existing.buyer_id] = existing.course_id = course_id;
}

// Keeps a buyer whose deletion has not been sent yet.
void reopen_closing_buyer(
    const wanted_buyer& wanted_buyer, int code_version, scope_buyers& buyers, buyer_changes& changes)
{
    if (buyers.live ||
        (buyers.incoming && (buyers.incoming->is_in_flight() || buyers.incoming->is_uncertain)))
        return;
    const auto reusable = std::ranges::find_if(buyers.closing, [&](const buyer& closing) {
        const auto is_in_same_course = [&](const wanted_grant* served) {
            return served->row.course_id == closing.course_id;
        };
        return !closing.is_in_flight() && !closing.is_uncertain &&
               closing.boom_code_version == code_version &&
               (wanted_buyer.keys.is_verified ||
                   std::ranges::any_of(wanted_buyer.served_grants, is_in_same_course));
    });
    if (reusable == buyers.closing.end())
        return;
    changes.reopened.push_back(reusable->buyer_id);
    buyers.live = *reusable;
    buyers.closing.erase(reusable);
    if (buyers.incoming)
        discard_waiting_buyer(buyers, changes);
}

void update_expiry(
    const plan_facts& facts, const wanted_buyer& wanted_buyer, buyer& existing, buyer_changes& changes)
{
    const auto ends_at = expiry_of(facts, wanted_buyer, existing.course_id);
    if (ends_at && *ends_at != existing.ends_at)
        changes.new_expiries[existing.buyer_id] = existing.ends_at = *ends_at;
}

void reschedule_waiting_buyer(const plan_facts& facts, const wanted_buyer& wanted_buyer,
    call_priority priority, buyer& waiting, buyer_changes& changes)
{
    buyer_reschedule next{
        waiting.buyer_id, priority == call_priority::fresh ? priority : waiting.priority, waiting.boom_media};
    next.is_due_now = wanted_buyer.retry == retry_mode::now ||
                      (wanted_buyer.retry == retry_mode::if_given_up && !waiting.due_at);
    if (waiting.scope == whole_group && wanted_buyer.keys.added_for->retry != retry_mode::after_backoff)
        next.boom_media = wanted_buyer.keys.added_for->row.boom_media;
    if (!next.is_due_now && next.priority == waiting.priority && next.boom_media == waiting.boom_media)
        return;
    if (next.is_due_now) {
        waiting.due_at = facts.now;
        waiting.failures = waiting.unsent_count = 0;
    }
    changes.rescheduled.push_back(std::move(next));
}

buyer make_buyer(const plan_facts& facts, const scope_key& key, const wanted_buyer& wanted_buyer,
    call_priority priority, const base::uuid& buyer_id)
{
    const auto& first_grant = wanted_buyer.keys.added_for->row;
    return {.buyer_id = buyer_id,
        .course_id = first_grant.course_id,
        .subscription_code = key.subscription,
        .scope = key.scope,
        .boom_media = key.scope == whole_group ? first_grant.boom_media : key.scope,
        .boom_code_version = facts.student.account.boom_code_version,
        .ends_at = *expiry_of(facts, wanted_buyer, first_grant.course_id),
        .priority = priority,
        .due_at = facts.now};
}

void provide_buyer(const plan_facts& facts, const scope_key& key, const wanted_buyer& wanted_buyer,
    const id_source& new_id, scope_buyers& buyers, buyer_changes& changes)
{
    const int code_version = facts.student.account.boom_code_version;
    // An unsent buyer is discarded if its code is outdated or its course may no longer add it. So a course with a
    // broken key cannot block another course that has the same video.
    if (has_waiting_buyer(buyers) && (buyers.incoming->boom_code_version != code_version ||
                                         !wanted_buyer.keys.callers.contains(buyers.incoming->course_id)))
        discard_waiting_buyer(buyers, changes);
    if (!wanted_buyer.keys.revoked_by_course)
        reopen_closing_buyer(wanted_buyer, code_version, buyers, changes);
    else if (buyers.live) {
        transfer_to_course(*buyers.live, *wanted_buyer.keys.revoked_by_course, changes);
        close_buyer(buyers.live, call_priority::fresh, buyers, changes);
    }

    if (buyers.live) {
        if (wanted_buyer.keys.is_verified && wanted_buyer.keys.added_for &&
            !wanted_buyer.keys.owners.contains(buyers.live->course_id))
            transfer_to_course(*buyers.live, wanted_buyer.keys.added_for->row.course_id, changes);
        update_expiry(facts, wanted_buyer, *buyers.live, changes);
    }

    // A code is replaced because somebody else may know it, so that is urgent.
    const bool has_old_code = buyers.live && buyers.live->boom_code_version != code_version;
    const auto priority = has_old_code ? call_priority::fresh : wanted_buyer.priority;
    if (has_waiting_buyer(buyers))
        reschedule_waiting_buyer(facts, wanted_buyer, priority, *buyers.incoming, changes);
    if (buyers.incoming)
        update_expiry(facts, wanted_buyer, *buyers.incoming, changes);
    else if (wanted_buyer.keys.added_for && (!buyers.live || has_old_code)) {
        buyers.incoming = make_buyer(facts, key, wanted_buyer, priority, new_id());
        changes.added.push_back({*buyers.incoming});
    }
}

void remove_buyers(const wanted_buyer& wanted_buyer, scope_buyers& buyers, buyer_changes& changes)
{
    if (buyers.live)
        close_buyer(buyers.live, wanted_buyer.priority, buyers, changes);
    if (has_waiting_buyer(buyers))
        discard_waiting_buyer(buyers, changes);
}

// Sorts the new buyers in the order of their lessons, and ranks as bulk work those for which nobody is waiting right
// now: a lesson that a date unlocks for a whole cohort, and all lessons of a purchase but the first.
void order_new_buyers(const wanted_buyer_map& wanted_buyers, std::vector<new_buyer>& added)
{
    const auto new_grants_of = [&](const new_buyer& added_buyer) {
        return wanted_buyers.at({added_buyer.row.subscription_code, added_buyer.row.scope}).served_grants |
               std::views::filter(&wanted_grant::is_new);
    };
    std::ranges::stable_sort(added, {}, [&](const new_buyer& added_buyer) {
        auto grants = new_grants_of(added_buyer);
        return grants.empty() ? std::numeric_limits<std::size_t>::max() : grants.front()->position;
    });
    std::map<std::int64_t, std::int64_t> first_purchased_lessons; // by course
    for (auto& added_buyer : added) {
        auto grants = new_grants_of(added_buyer);
        if (grants.empty())
            continue;
        const auto& first = grants.front()->row;
        bool is_bulk = std::ranges::all_of(grants, &wanted_grant::is_scheduled);
        if (first.cause == grant_cause::entitled && added_buyer.row.priority == call_priority::fresh)
            is_bulk = first_purchased_lessons.try_emplace(added_buyer.row.course_id, first.lesson_id)
                          .first->second != first.lesson_id;
        added_buyer.rank = is_bulk ? call_rank::bulk : call_rank::normal;
    }
}

} // namespace

buyer_changes diff_buyers(
    const plan_facts& facts, const wanted_buyer_map& wanted_buyers, const id_source& new_id)
{
    buyer_changes changes;
    for (const auto& [key, target] : wanted_buyers) {
        auto buyers = value_or_empty(facts.student.buyers, key);
        const bool is_needed = !target.served_grants.empty();
        if (is_needed)
            provide_buyer(facts, key, target, new_id, buyers, changes);
        else
            remove_buyers(target, buyers, changes);
        for (auto& closing : buyers.closing)
            if (target.keys.deleting_course && has_dead_key(facts, closing.course_id))
                transfer_to_course(closing, *target.keys.deleting_course, changes);

        if (!buyers.live && (!buyers.closing.empty() || (!is_needed && buyers.incoming)))
            changes.closing_scopes.insert(key);
        changes.after.emplace(key, std::move(buyers));
    }
    order_new_buyers(wanted_buyers, changes.added);
    return changes;
}

} // namespace coursegate::boomstream_grant
