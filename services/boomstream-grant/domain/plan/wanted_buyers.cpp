#include "domain/plan/wanted_buyers.hpp"

namespace coursegate::boomstream_grant {
namespace {

// How likely a course is to make the calls for a grant. Later values are better.
enum class course_standing
{
    expired, // the student's access to the lesson has ended
    dead_key,
    paused, // nobody may be maintaining its key
    running,
};

// A grant that names a scope.
struct scope_claim
{
    const wanted_grant* wanted;
    std::int64_t course_id;
    course_standing standing;
    bool has_seen;
};
using scope_claims = std::vector<scope_claim>;

sighting sighting_of(const plan_facts& facts, std::int64_t course_id, const std::string& subscription)
{
    const auto* course = facts.find_course(course_id);
    return course ? value_or_empty(course->sightings, subscription) : sighting::none;
}

// With a key that still works.
bool has_seen(const plan_facts& facts, std::int64_t course_id, const std::string& subscription)
{
    return sighting_of(facts, course_id, subscription) == sighting::current_key &&
           !has_dead_key(facts, course_id);
}

course_standing standing_of(const plan_facts& facts, const wanted_grant& wanted)
{
    if (wanted.ends_at && *wanted.ends_at <= facts.now)
        return course_standing::expired;
    if (has_dead_key(facts, wanted.row.course_id))
        return course_standing::dead_key;
    const bool is_paused = facts.courses.at(wanted.row.course_id)->state == courses::course_state::paused;
    return is_paused ? course_standing::paused : course_standing::running;
}

// The first one of the best standing. `claims` is not empty.
const scope_claim& best_claim(const scope_claims& claims)
{
    return *std::ranges::max_element(claims, {}, &scope_claim::standing);
}

// --- Who may use the buyer ---

// A buyer that still waits for its call gives way to a course that is more likely to succeed.
bool must_give_way(const plan_facts& facts, const buyer& incoming, const scope_claims& claims)
{
    if (incoming.is_in_flight() || has_seen(facts, incoming.course_id, incoming.subscription_code))
        return false;
    return std::ranges::any_of(claims, &scope_claim::has_seen) ||
           (has_dead_key(facts, incoming.course_id) &&
               best_claim(claims).standing > course_standing::dead_key);
}

bool may_use(
    const plan_facts& facts, const scope_key& key, const scope_claim& claim, const scope_claims& claims)
{
    const auto& existing = value_or_empty(facts.student.buyers, key);
    if (existing.live) { // after a change of key, students keep what they already share
        const auto seen = sighting_of(facts, claim.course_id, key.subscription);
        return existing.live->course_id == claim.course_id || seen == sighting::current_key ||
               (seen == sighting::former_key && claim.wanted->row.plays_scope(key.scope));
    }
    // A call with a key that has not seen the subscription must not fail another course's grant.
    if (existing.incoming && !must_give_way(facts, *existing.incoming, claims))
        return existing.incoming->course_id == claim.course_id ||
               (claim.has_seen && has_seen(facts, existing.incoming->course_id, key.subscription));
    if (std::ranges::any_of(claims, &scope_claim::has_seen))
        return claim.has_seen;
    // One course tries its key. A confirmed buyer proves that it sees the subscription.
    return best_claim(claims).course_id == claim.course_id;
}

// --- The buyer that its users need ---

void choose_callers(const scope_claims& users, wanted_buyer& wanted)
{
    const auto urgency = [](const wanted_grant* user) {
        return std::pair(user->retry != retry_mode::after_backoff, user->awaited_in.has_value());
    };
    const auto best = best_claim(users).standing;
    for (const auto& user : users) {
        if (user.standing != best || best == course_standing::expired)
            continue;
        wanted.owners.insert(user.course_id);
        if (wanted.is_verified && !user.has_seen)
            continue;
        wanted.callers.insert(user.course_id);
        if (!wanted.added_for || urgency(user.wanted) > urgency(wanted.added_for))
            wanted.added_for = user.wanted;
    }
}

wanted_buyer merge_users(const plan_facts& facts, const scope_claims& users)
{
    wanted_buyer wanted;
    for (const auto& user : users) {
        wanted.users.push_back(user.wanted);
        wanted.is_verified |= user.has_seen;
        wanted.retry = std::max(wanted.retry, user.wanted->retry);
        if (user.wanted->awaited_in == call_priority::fresh)
            wanted.priority = call_priority::fresh;
        const std::optional ends_at = user.wanted->ends_at.value_or(no_expiry_date());
        wanted.ends_at = std::max(wanted.ends_at, ends_at);
        if (!has_dead_key(facts, user.course_id))
            wanted.ends_at_for_working_keys = std::max(wanted.ends_at_for_working_keys, ends_at);
    }
    if (!users.empty())
        choose_callers(users, wanted);
    return wanted;
}

// --- Deleting it ---

// Only a lock, a refund or a closure is urgent. An author may move a video for thousands of students at once.
call_priority deletion_priority_of(const plan_facts& facts, const grant_targets& grants, const scope_key& key)
{
    const auto& live = value_or_empty(facts.student.buyers, key).live;
    if (live && facts.student.progress_in(live->course_id).closed_at)
        return call_priority::fresh;
    for (const auto& revoked : grants.revocations | std::views::keys)
        if (revoked.subscription == key.subscription && facts.grants.at(revoked).has_scope(key.scope))
            return call_priority::fresh;
    return call_priority::backfill;
}

// When the grant's course took the lesson from the student. Empty: it has not.
std::optional<base::time_point> time_of_revocation(
    const plan_facts& facts, const grant_targets& grants, const grant& stored)
{
    if (stored.state == grant_state::revoked)
        return stored.revoked_at;
    if (stored.state == grant_state::confirmed && grants.revocations.contains(stored.key()))
        return facts.now;
    return facts.student.progress_in(stored.course_id).closed_at;
}

// For a buyer that only dead keys need. A revocation counts if it came after their death.
std::optional<std::int64_t> find_revoking_course(
    const plan_facts& facts, const grant_targets& grants, const scope_key& key, const scope_claims& users)
{
    std::optional<base::time_point> last_death;
    for (const auto& user : users)
        last_death = std::max(last_death, facts.courses.at(user.course_id)->key_dead_since);
    const auto& live = value_or_empty(facts.student.buyers, key).live;
    for (const auto& stored : facts.grants | std::views::values) {
        const bool has_shared = stored.subscription_code == key.subscription &&
                                (key.scope == whole_group || stored.has_video(key.scope));
        const bool can_delete =
            has_seen(facts, stored.course_id, key.subscription) ||
            (live && live->course_id == stored.course_id && !has_dead_key(facts, stored.course_id));
        if (has_shared && can_delete && time_of_revocation(facts, grants, stored) > last_death)
            return stored.course_id;
    }
    return std::nullopt;
}

// By subscription: a course of this student whose key works in it.
std::map<std::string, std::int64_t> find_deleting_courses(
    const plan_facts& facts, const grant_targets& grants)
{
    std::map<std::string, std::int64_t> courses;
    const auto consider = [&](const grant& row) {
        if (has_seen(facts, row.course_id, row.subscription_code))
            courses.emplace(row.subscription_code, row.course_id);
    };
    std::ranges::for_each(facts.grants | std::views::values, consider);
    std::ranges::for_each(grants.wanted, consider, &wanted_grant::row);
    return courses;
}

} // namespace

bool has_dead_key(const plan_facts& facts, std::int64_t course_id)
{
    const auto* course = facts.find_course(course_id);
    return !course || course->key_dead_since;
}

wanted_buyer_map wanted_buyers(const plan_facts& facts, const grant_targets& grants)
{
    std::map<scope_key, scope_claims> claims_by_scope;
    for (const auto& key : facts.student.buyers | std::views::keys)
        claims_by_scope.try_emplace(key);
    for (const auto& wanted : grants.wanted) {
        const auto& row = wanted.row;
        for (const auto& scope : row.scopes)
            claims_by_scope[{row.subscription_code, scope}].push_back({&wanted, row.course_id,
                standing_of(facts, wanted), has_seen(facts, row.course_id, row.subscription_code)});
    }

    const auto deleting_courses = find_deleting_courses(facts, grants);
    wanted_buyer_map buyers;
    for (const auto& [key, claims] : claims_by_scope) {
        scope_claims users;
        for (const auto& claim : claims)
            if (may_use(facts, key, claim, claims))
                users.push_back(claim);
        auto& wanted = buyers[key] = merge_users(facts, users);
        if (users.empty())
            wanted.deletion_priority = deletion_priority_of(facts, grants, key);
        else if (!wanted.ends_at_for_working_keys)
            wanted.revoked_by_course = find_revoking_course(facts, grants, key, users);
        if (const auto* course_id = find_value(deleting_courses, key.subscription))
            wanted.deleting_course = *course_id;
    }
    return buyers;
}

} // namespace coursegate::boomstream_grant
