#include "coursegate/slices/entitlements.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/slices/slices.hpp"
#include "joined_view.hpp"

namespace coursegate::slices {

namespace {

constexpr db::statement keep_open{
    "slices.keep_what_they_opened", "select access.keep_grants_of_gone_slices($1)"};

const joined_view entitlements{"access.v_entitlements", "entitles", {"slice", "text"},
    {{"user_id", "uuid"}, {"course_id", "bigint"}, {"lesson_id", "bigint"}, {"since", "timestamptz"},
        {"until", "timestamptz"}, {"source", "text"}, {"cause", "text"}, {"by_rule", "boolean"}}};

const joined_view reserved_courses{"access.v_reserved_courses", "reserves", {"slice", "text"},
    {{"course_id", "bigint"}, {"since", "timestamptz"}, {"path", "text"}, {"free_lessons", "bigint[]"}}};

const joined_view goods{"billing.v_goods", "goods", {"slice", "text"},
    {{"item_id", "uuid"}, {"course_id", "bigint"}, {"title", "text"}, {"path", "text"}}};

const joined_view listings{"billing.v_listings", "listings", {"slice", "text"},
    {{"item_id", "uuid"}, {"course_id", "bigint"}, {"title", "text"}, {"about", "text"}, {"currency", "text"},
        {"amount", "bigint"}, {"term", "text"}, {"is_on_sale", "boolean"}, {"sells_until", "timestamptz"},
        {"happens_at", "timestamptz"}, {"is_in_person", "boolean"}, {"most_per_order", "integer"},
        {"most_per_person", "integer"}, {"path", "text"}, {"page_title", "text"},
        {"is_restricted", "boolean"}, {"staff_path", "text"}}};

const joined_view listing_guests{"billing.v_listing_guests", "listing_guests", {"slice", "text"},
    {{"item_id", "uuid"}, {"user_id", "uuid"}}};

const joined_view goods_terms{"billing.v_goods_terms", "goods_terms", {"slice", "text"},
    {{"item_id", "uuid"}, {"is_once", "boolean"}, {"is_paused", "boolean"}, {"about", "text"},
        {"on_refund", "text"}}};

const joined_view stocks{"billing.v_goods_stocks", "stocks", {"slice", "text"},
    {{"item_id", "uuid"}, {"stock_id", "uuid"}, {"most", "integer"}}};

const joined_view returned_goods{"billing.v_returned_goods", "returned_goods", {"slice", "text"},
    {{"order_id", "uuid"}, {"item_id", "uuid"}, {"pieces", "integer"}, {"asked_by", "text"},
        {"percents", "integer[]"}}};

const joined_view goods_standings{"billing.v_goods_standings", "goods_standings", {"slice", "text"},
    {{"user_id", "uuid"}, {"item_id", "uuid"}, {"is_had", "boolean"}, {"note", "text"}}};

const joined_view used_goods{
    "billing.v_used_goods", "used_goods", {"slice", "text"}, {{"order_id", "uuid"}, {"item_id", "uuid"}}};

std::vector<named_view> views_named(std::string slice::*member)
{
    std::vector<named_view> out;
    for (const auto& s : all())
        if (const auto& view = s.*member; !view.empty())
            out.push_back({s.service, view});
    return out;
}

std::vector<joined_part> parts_of(const std::vector<named_view>& all)
{
    std::vector<joined_part> out;
    for (const auto& v : all)
        out.push_back({v.service, v.view, v.service});
    return out;
}

} // namespace

std::vector<named_view> entitling_views()
{
    return views_named(&slice::entitles);
}

std::vector<named_view> reserving_views()
{
    return views_named(&slice::reserves);
}

std::vector<named_view> goods_views()
{
    return views_named(&slice::goods);
}

void join_entitlements(db::session& owner, const std::vector<named_view>& all)
{
    std::vector<std::string> services;
    for (const auto& v : all)
        services.push_back(v.service);
    join_view(owner, entitlements, parts_of(all),
        [&services](db::transaction& tx) { tx.exec(keep_open, services); });
}

void join_reserved_courses(db::session& owner, const std::vector<named_view>& all)
{
    join_view(owner, reserved_courses, parts_of(all));
}

void join_goods(db::session& owner, const std::vector<named_view>& all)
{
    join_view(owner, goods, parts_of(all));
}

void join_facts_of_goods(db::session& owner)
{
    join_view(owner, listings, parts_of(views_named(&slice::listings)));
    join_view(owner, listing_guests, parts_of(views_named(&slice::listing_guests)));
    join_view(owner, goods_terms, parts_of(views_named(&slice::goods_terms)));
    join_view(owner, stocks, parts_of(views_named(&slice::stocks)));
    join_view(owner, returned_goods, parts_of(views_named(&slice::returned_goods)));
    join_view(owner, goods_standings, parts_of(views_named(&slice::goods_standings)));
    join_view(owner, used_goods, parts_of(views_named(&slice::used_goods)));
}

} // namespace coursegate::slices
