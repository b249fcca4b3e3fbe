#include "domain/plan/wanted_buyers.hpp"

namespace coursegate::boomstream_grant {
namespace {

// Only a lock, a refund or a closure is urgent. An author may move a video for thousands of students at once.
call_priority priority_of_deletion(
    const plan_facts& facts, const grant_targets& targets, const scope_key& key)
{
    const auto& live = value_or_empty(facts.student.buyers, key).live;
    if (live && facts.student.progress_in(live->course_id).closed_at)
        return call_priority::fresh;
    for (const auto& revoked : targets.revocations | std::views::keys)
        if (revoked.subscription == key.subscription && facts.current_grants.at(revoked).has_scope(key.scope))
            return call_priority::fresh;
    return call_priority::backfill;
}

} // namespace

wanted_buyer_map wanted_buyers(const plan_facts& facts, const grant_targets& targets)
{
    std::map<scope_key, wanted_grant_list> grants_by_scope;
    for (const auto& key : facts.student.buyers | std::views::keys)
        grants_by_scope.try_emplace(key);
    for (const auto& wanted : targets.wanted)
        for (const auto& scope : wanted.row.scopes)
            grants_by_scope[{wanted.row.subscription_code, scope}].push_back(&wanted);

    wanted_buyer_map buyers;
    for (const auto& [key, candidates] : grants_by_scope) {
        auto& wanted = buyers[key];
        wanted.served_grants = allowed_grants(facts, key, candidates);
        wanted.keys = choose_keys(facts, targets, key, wanted.served_grants);
        if (wanted.served_grants.empty())
            wanted.priority = priority_of_deletion(facts, targets, key);
        for (const auto* served : wanted.served_grants) {
            wanted.retry = std::max(wanted.retry, served->retry);
            if (served->awaited_in == call_priority::fresh)
                wanted.priority = call_priority::fresh;
        }
    }
    return buyers;
}

std::optional<base::time_point> expiry_of(
    const plan_facts& facts, const wanted_buyer& wanted_buyer, std::int64_t course_id)
{
    std::optional<base::time_point> latest;
    for (const auto* served : wanted_buyer.served_grants)
        if (has_dead_key(facts, course_id) || !has_dead_key(facts, served->row.course_id))
            latest = std::max(latest, std::optional(served->ends_at.value_or(no_expiry_date())));
    return latest;
}

} // namespace coursegate::boomstream_grant
