#include "storage/calls/device_activations.hpp"

#include "coursegate/db/transaction.hpp"
#include "domain/synthetic_emails.hpp"
#include "storage/calls/call.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/students/dirty_students.hpp"
#include "storage/students/student_locks.hpp"

#include <algorithm>
#include <unordered_map>

namespace coursegate::boomstream_grant {

using db::get;

namespace {

constexpr db::statement update_activations{"access.update_activations", R"(
    update buyers b
    set activations_left = t.n,
        max_activations = greatest(b.max_activations, t.n),
        activations_exhausted_at = case
          when t.n = 0 and b.max_activations > 0 then coalesce(b.activations_exhausted_at, now())
        end
    from unnest($1::uuid[], $2::bigint[]) as t (buyer_id, n)
    where b.buyer_id = t.buyer_id and b.state = 'live' and b.request_deadline is null)"};

// Schedules a call for each buyer that has never had activations (`max_activations = 0`), if its subscription's device
// limit is cached.
constexpr db::statement renew_with_known_limit{"access.renew_with_known_limit", R"(
    update buyers b
    set renew = true,
        extend = true,
        due_at = now(),
        priority = 'fresh'
    from subscription_lists l
    where b.state = 'live'
      and b.max_activations = 0
      and not b.renew
      and b.request_deadline is null
      and l.subscription_code = b.subscription_code
      and l.activations > 0)"};

constexpr db::statement select_without_limit{"access.select_without_limit", R"(
    select distinct on (b.subscription_code) b.subscription_code,
      b.course_id, b.buyer_id, b.boom_media, b.hash_ciphertext, b.uses_alias_email,
      coalesce(b.alias_domain, '') as alias_domain,
      coalesce(u.email, '') as email
    from buyers b
    left join subscription_lists l using (subscription_code)
    left join accounts.v_users u using (user_id)
    where b.state = 'live'
      and b.max_activations = 0
      and not b.renew
      and b.course_id = any($1::bigint[])
      and coalesce(l.fetch_activations_at, '-infinity') <= now()
    order by b.subscription_code, b.course_id)"};

constexpr db::statement postpone_limit_fetch{"access.postpone_limit_fetch", R"(
    insert into subscription_lists as l (subscription_code, next_at, fetch_activations_at)
    values ($1, '-infinity', now() + interval '30 seconds')
    on conflict (subscription_code) do update
    set fetch_activations_at = excluded.fetch_activations_at
    where l.fetch_activations_at <= now())"};

constexpr db::statement update_device_limit{"access.update_device_limit", R"(
    update subscription_lists
    set activations = $2,
        fetch_activations_at = now() + interval '1 day'
    where subscription_code = $1)"};

constexpr db::statement renew_buyers{"access.renew_buyers", R"(
    with live as (
      select b.buyer_id, b.activations_exhausted_at is not null as used_up
      from buyers b
      where b.user_id = $1
        and b.state = 'live'
        and exists (
          select from grants g
          where g.user_id = b.user_id
            and g.subscription_code = b.subscription_code
            and b.scope = any (g.scopes)
            and g.course_id = $2
            and g.state = 'confirmed'
        )
        -- A course without a working key adds nothing to another course's buyer.
        and (b.course_id = $2 or $2 not in (select course_id from provider_health where not ok))
    )
    update buyers b
    set renew = true,
        extend = true,
        priority = 'fresh',
        due_at = case when b.request_deadline is null then now() else b.due_at end
    from live o
    where o.buyer_id = b.buyer_id
      and (
        o.used_up
        or not exists (
          select from live
          where used_up
        )
      ))"};

} // namespace

void record_activations(db::transaction& tx, const std::vector<local_buyer>& local_buyers,
    const std::vector<listed_buyer>& listed_buyers)
{
    std::unordered_map<std::string, int> activations_by_code;
    activations_by_code.reserve(listed_buyers.size());
    for (const auto& listed : listed_buyers)
        if (listed.activations_left)
            activations_by_code.emplace(listed.hash.expose(), *listed.activations_left);
    std::vector<base::uuid> ids, students;
    std::vector<std::int64_t> activation_counts;
    for (const auto& buyer : local_buyers) {
        const auto listed = activations_by_code.find(buyer.hash.expose());
        if (buyer.state != buyer_state::live || !buyer.is_settled || listed == activations_by_code.end() ||
            buyer.activations_left == listed->second)
            continue;
        ids.push_back(buyer.buyer_id);
        students.push_back(buyer.user_id);
        activation_counts.push_back(listed->second);
    }
    if (ids.empty())
        return;
    tx.exec(lock_students, students);
    tx.exec(update_activations, ids, activation_counts);
}

std::vector<unknown_device_limit> claim_unknown_device_limits(db::transaction& tx, const base::keyring& keys)
{
    if (tx.exec(renew_with_known_limit).affected_rows() > 0)
        tx.wake_after_commit(fresh_topic);
    std::vector<unknown_device_limit> out;
    const auto courses = read_courses(tx);
    std::vector<std::int64_t> ids;
    for (const auto& c : courses)
        if (c.key_works)
            ids.push_back(c.course_id);
    for (const auto& row : tx.exec(select_without_limit, ids)) {
        unknown_device_limit unknown_limit;
        unknown_limit.course_id = get<std::int64_t>(row, "course_id");
        const auto id = get<base::uuid>(row, "buyer_id");
        auto& request = unknown_limit.request;
        request.subscription = get<std::string>(row, "subscription_code");
        request.media = get<std::string>(row, "boom_media");
        request.email = get<std::string>(row, "email");
        if (get<bool>(row, "uses_alias_email"))
            request.email = alias_email(id, get<std::string>(row, "alias_domain"), request.email);
        if (auto hash = decrypt_access_code(keys, id, db::get_bytes(row, "hash_ciphertext"));
            hash.has_value())
            request.hash = std::move(*hash);
        const auto course = std::find_if(courses.begin(), courses.end(),
            [&](const course_row& c) { return c.course_id == unknown_limit.course_id; });
        std::string problem;
        request.api_key = decrypt_api_key(keys, *course, problem);
        if (tx.exec(postpone_limit_fetch, request.subscription).affected_rows() == 1 &&
            !request.api_key.empty())
            out.push_back(std::move(unknown_limit));
    }
    return out;
}

void save_device_limit(db::transaction& tx, const std::string& subscription, int activations)
{
    tx.exec(update_device_limit, subscription, activations);
    if (activations > 0 && tx.exec(renew_with_known_limit).affected_rows() > 0)
        tx.wake_after_commit(fresh_topic);
}

int renew_activations(db::transaction& tx, const base::uuid& user_id, std::int64_t course_id)
{
    tx.exec(lock_students, std::vector<base::uuid>{user_id});
    const auto renewed_count = static_cast<int>(tx.exec(renew_buyers, user_id, course_id).affected_rows());
    if (renewed_count > 0)
        tx.wake_after_commit(fresh_topic);
    return renewed_count;
}

} // namespace coursegate::boomstream_grant
