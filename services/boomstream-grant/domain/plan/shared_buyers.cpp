#include "domain/plan/shared_buyers.hpp"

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

course_standing standing_of(const plan_facts& facts, const wanted_grant& wanted_grant)
{
    if (wanted_grant.ends_at && *wanted_grant.ends_at <= facts.now)
        return course_standing::expired;
    if (has_dead_key(facts, wanted_grant.row.course_id))
        return course_standing::dead_key;
    const bool is_paused =
        facts.courses.at(wanted_grant.row.course_id)->state == courses::course_state::paused;
    return is_paused ? course_standing::paused : course_standing::running;
}

// `grants` must not be empty. Among equals, the first one wins.
const wanted_grant& grant_with_best_standing(const plan_facts& facts, const wanted_grant_list& grants)
{
    return **std::ranges::max_element(
        grants, {}, [&](const wanted_grant* wanted) { return standing_of(facts, *wanted); });
}

sighting sighting_of(const plan_facts& facts, std::int64_t course_id, const scope_key& key)
{
    const auto* course = facts.find_course(course_id);
    return course ? value_or_empty(course->sightings, key.subscription) : sighting::none;
}

// Whether the course's current key has seen the subscription, and still works.
bool has_seen(const plan_facts& facts, std::int64_t course_id, const scope_key& key)
{
    return sighting_of(facts, course_id, key) == sighting::current_key && !has_dead_key(facts, course_id);
}

bool has_any_seen(const plan_facts& facts, const wanted_grant_list& grants, const scope_key& key)
{
    return std::ranges::any_of(
        grants, [&](const wanted_grant* wanted) { return has_seen(facts, wanted->row.course_id, key); });
}

// --- Who may use the buyer ---

// A buyer that still waits for its call does not count if another course is more likely to succeed. diff_buyers() then
// discards it.
bool yields_to_other_course(
    const plan_facts& facts, const scope_key& key, const buyer& incoming, const wanted_grant_list& candidates)
{
    if (incoming.is_in_flight() || has_seen(facts, incoming.course_id, key))
        return false;
    return has_any_seen(facts, candidates, key) ||
           (has_dead_key(facts, incoming.course_id) &&
               standing_of(facts, grant_with_best_standing(facts, candidates)) > course_standing::dead_key);
}

bool may_use(
    const plan_facts& facts, const scope_key& key, const grant& row, const wanted_grant_list& candidates)
{
    const auto& [live, incoming, closing] = value_or_empty(facts.student.buyers, key);
    if (live) {
        const auto course_sighting = sighting_of(facts, row.course_id, key);
        return live->course_id == row.course_id || course_sighting == sighting::current_key ||
               (course_sighting == sighting::former_key && row.plays_scope(key.scope));
    }
    // A call with a key that has not seen the subscription may fail, and must not fail another course's grant.
    if (incoming && !yields_to_other_course(facts, key, *incoming, candidates))
        return incoming->course_id == row.course_id ||
               (has_seen(facts, row.course_id, key) && has_seen(facts, incoming->course_id, key));
    if (has_any_seen(facts, candidates, key))
        return has_seen(facts, row.course_id, key);
    return grant_with_best_standing(facts, candidates).row.course_id == row.course_id;
}

// --- Whose key it uses ---

void choose_callers(
    const plan_facts& facts, const scope_key& key, const wanted_grant_list& served_grants, key_choice& keys)
{
    const auto urgency = [](const wanted_grant* served) {
        return std::pair(served->retry != retry_mode::after_backoff, served->awaited_in.has_value());
    };
    keys.is_verified = has_any_seen(facts, served_grants, key);
    const auto best_standing = standing_of(facts, grant_with_best_standing(facts, served_grants));
    for (const auto* served : served_grants) {
        if (standing_of(facts, *served) != best_standing || best_standing == course_standing::expired)
            continue;
        keys.owners.insert(served->row.course_id);
        if (keys.is_verified && !has_seen(facts, served->row.course_id, key))
            continue;
        keys.callers.insert(served->row.course_id);
        if (!keys.added_for || urgency(served) > urgency(keys.added_for))
            keys.added_for = served;
    }
}

// When the grant's course took the lesson from the student. Empty: it has not.
std::optional<base::time_point> time_of_revocation(
    const plan_facts& facts, const grant_targets& targets, const grant& row)
{
    if (row.state == grant_state::revoked)
        return row.revoked_at;
    if (row.state == grant_state::confirmed && targets.revocations.contains(row.key()))
        return facts.now;
    return facts.student.progress_in(row.course_id).closed_at;
}

// For key_choice::revoked_by_course. Only a revocation made after the other courses' keys died counts, so that a key's
// failure alone never takes a video from that course's students.
std::optional<std::int64_t> find_revoking_course(const plan_facts& facts, const grant_targets& targets,
    const scope_key& key, const wanted_grant_list& served_grants)
{
    std::optional<base::time_point> latest_dead_since;
    for (const auto* served : served_grants) {
        const auto& dead_since = facts.courses.at(served->row.course_id)->key_dead_since;
        if (!dead_since)
            return std::nullopt;
        latest_dead_since = std::max(latest_dead_since, dead_since);
    }
    const auto& live = value_or_empty(facts.student.buyers, key).live;
    for (const auto& row : facts.current_grants | std::views::values) {
        const bool has_shared = row.subscription_code == key.subscription &&
                                (key.scope == whole_group || row.has_video(key.scope));
        const bool is_working_owner =
            live && live->course_id == row.course_id && !has_dead_key(facts, row.course_id);
        const bool can_delete = is_working_owner || has_seen(facts, row.course_id, key);
        if (has_shared && can_delete && time_of_revocation(facts, targets, row) > latest_dead_since)
            return row.course_id;
    }
    return std::nullopt;
}

std::optional<std::int64_t> find_deleting_course(
    const plan_facts& facts, const grant_targets& targets, const scope_key& key)
{
    const auto& [live, incoming, closing] = value_or_empty(facts.student.buyers, key);
    const auto is_dead = [&](const buyer& existing) { return has_dead_key(facts, existing.course_id); };
    if (!(live && is_dead(*live)) && !(incoming && is_dead(*incoming)) &&
        std::ranges::none_of(closing, is_dead))
        return std::nullopt;
    const auto can_delete = [&](const grant& row) {
        return row.subscription_code == key.subscription && has_seen(facts, row.course_id, key);
    };
    for (const auto& row : facts.current_grants | std::views::values)
        if (can_delete(row))
            return row.course_id;
    for (const auto& wanted : targets.wanted)
        if (can_delete(wanted.row))
            return wanted.row.course_id;
    return std::nullopt;
}

} // namespace

wanted_grant_list allowed_grants(
    const plan_facts& facts, const scope_key& key, const wanted_grant_list& candidates)
{
    auto served_grants = candidates;
    std::erase_if(served_grants,
        [&](const wanted_grant* wanted) { return !may_use(facts, key, wanted->row, candidates); });
    return served_grants;
}

key_choice choose_keys(const plan_facts& facts, const grant_targets& targets, const scope_key& key,
    const wanted_grant_list& served_grants)
{
    key_choice keys;
    if (!served_grants.empty()) {
        choose_callers(facts, key, served_grants, keys);
        keys.revoked_by_course = find_revoking_course(facts, targets, key, served_grants);
    }
    keys.deleting_course = find_deleting_course(facts, targets, key);
    return keys;
}

bool has_dead_key(const plan_facts& facts, std::int64_t course_id)
{
    const auto* course = facts.find_course(course_id);
    return !course || course->key_dead_since;
}

} // namespace coursegate::boomstream_grant
