#include "storage/certificates/staff_holder_queries.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(holder_counts, (), (template_id, issued, earned, withdrawn, recent))

namespace {

constexpr db::statement select_holders{"rewards.select_holders", R"(
    select c.*, d.courses, coalesce(i.document ->> 'title', d.title) as title, e.email,
      c.shared_at is not null as is_shared, shown.name, coalesce((i.document ->> 'date')::timestamptz, c.earned_at) as completed_at,
      coalesce(i.document ->> 'time_zone', (select s.time_zone from accounts.v_students s where s.user_id = c.user_id), 'UTC') as time_zone
    from (select certificate_id, template_id, user_id, code, state, missing, version, shared_at, earned_at, issued_at,
        revoked_at, revocation_reason, name as typed_name, name_search_key from rewards.certificates) c
    join rewards.certificate_templates d using (template_id)
    join accounts.v_emails e using (user_id)
    join accounts.v_names n using (user_id)
    left join rewards.certificate_versions i using (certificate_id, version),
    lateral (select coalesce(i.document ->> 'name', c.typed_name, trim(concat_ws(' ', n.first_name, n.last_name)))
      as name) shown
    where ($1::bigint[] is null or d.courses <@ $1) and (d.is_enabled or c.state <> 'earned')
      and ($2::uuid is null or c.certificate_id = $2) and ($3::uuid is null or c.template_id = $3)
      and ($4::uuid is null or c.user_id = $4) and ($5::text is null or c.state = $5)
      and ($6::text is null or upper(c.code) = upper($6)
        or accounts.search_matches(coalesce(i.name_search_key, c.name_search_key), $6)
        or c.user_id in (select user_id from accounts.v_search_keys where accounts.search_matches(search_key, $6)))
      and ($7::timestamptz is null or c.earned_at >= $7)
      and ($8::timestamptz is null or (c.earned_at, c.certificate_id) < ($8, $9::uuid))
    order by c.earned_at desc, c.certificate_id desc limit $10)",
    db::keep_plan({1, 3, 5, 6, 7, 10})};

constexpr db::statement select_holder_counts{"rewards.select_holder_counts", R"(
    select template_id, count(*) filter (where c.state = 'issued') as issued,
      count(*) filter (where c.state = 'earned') as earned,
      count(*) filter (where c.state = 'withdrawn') as withdrawn,
      count(*) filter (where c.earned_at >= $2) as recent
    from rewards.certificates c join rewards.certificate_templates d using (template_id)
    where ($1::bigint[] is null or d.courses <@ $1) and (d.is_enabled or c.state <> 'earned')
    group by template_id)"};

} // namespace

std::vector<holder_row> list_holders(
    db::transaction& tx, const site::staff_rights& rights, const holder_filter& filter, int limit)
{
    std::optional<base::time_point> before;
    std::optional<base::uuid> before_id;
    if (filter.cursor) {
        const auto cut = filter.cursor->find('_');
        before = site::validate_time(filter.cursor->substr(0, cut), "cursor");
        before_id = site::validate_uuid(filter.cursor->substr(cut + 1), "cursor");
    }
    return db::read_all<holder_row>(
        tx.exec(select_holders, rights.viewable_courses(), filter.certificate_id, filter.template_id,
            filter.user_id, filter.state, filter.search_text, filter.earned_since, before, before_id, limit));
}

std::string cursor_after(const holder_row& row)
{
    return base::to_iso8601(row.earned_at) + "_" + base::to_string(row.certificate_id);
}

holder_row load_visible_holder(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& certificate_id)
{
    auto found = list_holders(tx, rights, {.certificate_id = certificate_id}, 1);
    if (found.empty())
        throw site::not_found("Certificate not found.", "id");
    return std::move(found.front());
}

void require_holder_permission(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& certificate_id)
{
    const auto found = load_visible_holder(tx, rights, certificate_id);
    for (const auto id : found.courses)
        site::require_can_edit(rights, id, "id");
}

std::vector<holder_counts> count_holders(
    db::transaction& tx, const site::staff_rights& rights, base::time_point recent_since)
{
    return db::read_all<holder_counts>(
        tx.exec(select_holder_counts, rights.viewable_courses(), recent_since));
}

} // namespace coursegate::rewards
