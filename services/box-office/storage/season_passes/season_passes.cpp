#include "storage/season_passes/season_passes.hpp"

#include "domain/season_passes/pass_texts.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/listings_changed.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/item_ids.hpp"
#include "coursegate/site/json_of.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::box_office {
namespace {

constexpr std::int64_t max_seasons_per_course = 20; // tests/lint/storage-bounds.tsv

constexpr db::statement select_seasons{"tickets.select_seasons", R"(
    select ticket_type_id as season_id, course_id, title, season as term, season_scope as covers, currency, amount, is_enabled,
        (select count(distinct user_id) from billing.v_bought_goods where item_id = k.ticket_type_id and until > now()) as holder_count,
        coalesce((select missing from billing.v_listed_products where item_id = k.ticket_type_id), '') as missing
    from tickets.ticket_types k
    where season is not null and ($1::bigint[] is null or course_id = any ($1)) and ticket_type_id = coalesce($2, ticket_type_id)
    order by is_enabled desc, course_id, amount, ticket_type_id)"};

constexpr db::statement lock_seasons_of_course{"tickets.lock_seasons_of_course",
    "select pg_advisory_xact_lock(hashtextextended('tickets.season_passes/' || $1::bigint, 0))"};

constexpr db::statement select_season_quota{"tickets.select_season_quota",
    "select count(*) as season_passes from tickets.ticket_types where course_id = $1 and season is not null"};

constexpr db::statement select_courses_of_seller{"tickets.select_courses_of_seller", R"(
    select o.course_id from billing.v_seller_courses c join billing.v_seller_courses o using (seller_id)
    where c.course_id = $1)"};

constexpr db::statement upsert_season{"tickets.upsert_season", R"(
    insert into tickets.ticket_types as k (ticket_type_id, course_id, number, title, season, season_scope, currency, amount, is_enabled, description)
    values ($1, $2, 0, $3, $4, $5, $6, $7, $8, $9)
    on conflict (ticket_type_id) do update set title = $3, currency = $6, amount = $7, is_enabled = $8
    where k.course_id = $2 and k.season is not null)"};

// For the user $1. Without a show $2: all passes that are on sale or held. With a show: the held passes that admit to
// it, or else, if the show has a paid ticket type, the passes on sale that would admit to it.
constexpr db::statement select_season_offers{"tickets.select_season_offers", R"(
    with offers as (select k.ticket_type_id as season_id, k.title, k.description, k.season as term, k.currency, k.amount, h.*,
            exists (select from billing.v_listed_products where item_id = k.ticket_type_id and is_on_sale and can_be_paid) as is_on_sale,
            s.starts_at < coalesce(h.held_until, now()) + ('1 ' || k.season)::interval as would_admit
        from tickets.ticket_types k left join tickets.shows s on s.show_id = $2 cross join lateral (
            select max(until) as held_until, coalesce(bool_or(since < s.ends_at and until > s.starts_at), false) as admits
            from billing.v_bought_goods where item_id = k.ticket_type_id and user_id = $1 and until > now()) h
        where k.season is not null and ($2::uuid is null or s.state = 'announced' and s.ends_at > now()
            and k.ticket_type_id in (select ticket_type_id from tickets.seasons_for(s))))
    select season_id, title, description, term, currency, amount, is_on_sale,
        exists (select from billing.v_listed_products where item_id = season_id and can_renew) as can_renew,
        case when $2 is null or admits then held_until end as held_until
    from offers where case when $2 is null then is_on_sale or held_until is not null
        when exists (select from offers where admits) then admits
        else is_on_sale and would_admit and exists (select from tickets.ticket_types where show_id = $2 and is_enabled and amount > 0) end
    order by held_until nulls last, amount, season_id limit 20)"};

constexpr db::statement upsert_pass{"tickets.upsert_pass", R"(
    insert into tickets.ticket_types (ticket_type_id, show_id, course_id, number, title, currency, amount, is_pass)
    values (gen_random_uuid(), $1, $2, 0, $3, 'RUB', 0, true)
    on conflict (show_id, number) do update set title = $3)"};

std::optional<season_pass> find_season_pass(db::transaction& tx, const base::uuid& season_id)
{
    return db::read_first<season_pass>(tx.exec(select_seasons, nullptr, season_id));
}

void validate_new_season(db::transaction& tx, const season_pass& season)
{
    site::claim_item_id(tx, season.season_id, "season_id");
    const auto quota = tx.exec(select_season_quota, season.course_id)[0];
    if (db::get<std::int64_t>(quota, "season_passes") >= max_seasons_per_course)
        throw season_limit_error();
}

nlohmann::json season_audit_json(const season_pass& season)
{
    auto out = site::json_of(season);
    out.erase("holder_count");
    out.erase("missing");
    return out;
}

} // namespace

std::vector<season_pass> list_season_passes(
    db::transaction& tx, const std::optional<std::vector<std::int64_t>>& courses)
{
    return db::read_all<season_pass>(tx.exec(select_seasons, courses, nullptr));
}

season_pass save_season_pass(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, season_pass desired)
{
    const auto rights = site::rights_of(viewer);
    site::require_can_edit(rights, desired.course_id, "course_id");
    const auto course = site::course_titles(tx, std::vector{desired.course_id});
    if (course.empty())
        throw site::not_found("Course not found.", "course_id");
    tx.exec(lock_seasons_of_course, desired.course_id);
    normalize_season(desired);
    if (desired.covers == season_scope::seller)
        require_seller_permission(rights,
            db::column<std::int64_t>(tx.exec(select_courses_of_seller, desired.course_id), "course_id"));
    auto before = find_season_pass(tx, desired.season_id);
    if (before && before->course_id != desired.course_id)
        before.reset(); // the id belongs to another course, so validate_new_season() rejects it
    if (!before)
        validate_new_season(tx, desired);
    else
        validate_season_update(*before, desired);
    if (before && season_audit_json(*before) == season_audit_json(desired))
        return *before;
    if (!site::rights_of(viewer, site::right::free_access).can_edit(desired.course_id))
        reject_giveaway_season_price(before, desired);
    const auto description = describe_season_pass(desired, course.front().title, viewer.language);
    tx.exec(upsert_season, desired.season_id, desired.course_id, desired.title, desired.term, desired.covers,
        desired.currency, desired.amount, desired.is_enabled, description);
    events::listings_changed event;
    event.course_id = desired.course_id;
    outbox::add(tx, "box-office", event, site::cause_of(by));
    site::write_audit(tx, "box-office", by, before ? "season.change" : "season.create",
        "course/" + std::to_string(desired.course_id) + "/season/" + base::to_string(desired.season_id),
        before ? season_audit_json(*before) : nlohmann::json(), season_audit_json(desired));
    return find_season_pass(tx, desired.season_id).value();
}

std::vector<season_offer> list_season_offers(
    db::transaction& tx, const base::uuid& user_id, const std::optional<base::uuid>& show_id)
{
    return db::read_all<season_offer>(tx.exec(select_season_offers, user_id, show_id));
}

void ensure_pass_ticket_type(db::transaction& tx, const show& show, const std::string& language)
{
    tx.exec(upsert_pass, show.show_id, show.course_id, pass_ticket_type_title(show, language));
}

} // namespace coursegate::box_office
