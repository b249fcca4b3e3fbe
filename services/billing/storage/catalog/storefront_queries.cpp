#include "storage/catalog/storefront_queries.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::billing {

BOOST_DESCRIBE_STRUCT(content_view, (),
    (product_id, course_id, course, lessons, videos, seconds, path, action_label, confirmation_path))
BOOST_DESCRIBE_STRUCT(product_gain, (), (videos, new_videos, has_new_goods, adds_nothing, locked_lessons))
BOOST_DESCRIBE_STRUCT(item_description, (), (description, note))

namespace {

constexpr db::statement select_content_views{"billing.select_content_views", R"(
    select c.product_id, c.course_id, coalesce(nullif(h.title, ''), c.course_id::text) as course, v.cover_id,
      case when c.item_id is not null then coalesce(g.title, '') when c.lesson_id is not null then x.lesson
        when c.module_id is not null then x.module end as part, x.lessons, x.videos, x.seconds,
      coalesce(g.path, '') as path, (select picture_id from billing.product_pictures p
        where p.product_id = c.product_id and p.kind = 'cover') as picture_id,
      coalesce((select a.action_label from billing.v_goods_actions a
        where a.item_id = g.item_id and a.slice = g.slice limit 1), '') as action_label,
      d.image_path, coalesce(d.confirmation_path, '') as confirmation_path
    from billing.product_contents c left join catalog.v_course_titles h using (course_id)
    left join learning.v_covers v using (course_id) left join billing.v_goods g on g.item_id = c.item_id
    left join billing.v_goods_displays d on d.item_id = c.item_id and d.slice = g.slice
    cross join lateral (select count(*) as lessons, min(s.module_title) as module, min(s.lesson_title) as lesson,
        coalesce(sum((select count(*) from catalog.v_lesson_media m
          where m.course_id = s.course_id and m.lesson_id = s.lesson_id)), 0)::bigint as videos,
        coalesce(sum((select sum(a.seconds) from catalog.v_lesson_media m join access.v_media a using (course_id, boom_media)
          where m.course_id = s.course_id and m.lesson_id = s.lesson_id)), 0)::int as seconds
      from learning.v_structure s where s.course_id = c.course_id and not s.is_removed and c.item_id is null
        and (c.module_id is null or s.module_id = c.module_id) and (c.lesson_id is null or s.lesson_id = c.lesson_id)) x
    where c.product_id = any ($1)
    order by c.product_id, c.course_id, c.item_id nulls first, c.module_id nulls first, c.lesson_id nulls first)",
    db::keep_plan()};

constexpr db::statement select_order_contents{"billing.select_order_contents", R"(
    select c.course_id, coalesce(c.lesson_id, 0) as lesson_id, c.item_id is null as is_lessons,
      coalesce(g.title, '') as title, coalesce(g.path, '') as path, coalesce(d.confirmation_path, '') as confirmation_path,
      coalesce((select a.action_label from billing.v_goods_actions a
        where a.item_id = g.item_id and a.slice = g.slice limit 1), '') as action_label
    from billing.orders o cross join jsonb_to_recordset(o.contents) as c(course_id bigint, lesson_id bigint, item_id uuid)
    left join billing.v_goods g on g.item_id = c.item_id
    left join billing.v_goods_displays d on d.item_id = c.item_id and d.slice = g.slice
    where o.order_id = $1 order by c.course_id, c.item_id)",
    db::keep_plan()};

constexpr db::statement select_module_views{"billing.select_module_views", R"(
    select s.module_title as title, array_agg(s.lesson_title order by s.lesson_position, s.lesson_id) as lessons,
      array_agg(case when f.lesson_id is not null then '/free/' || s.course_id || '/' || s.lesson_id
        when b.purchase_required_since is not null and s.lesson_id = any (b.free_lessons)
        then '/lessons/' || s.lesson_id || '?course=' || s.course_id else '' end
        order by s.lesson_position, s.lesson_id) as free_paths
    from billing.product_contents c join learning.v_structure s on s.course_id = c.course_id and not s.is_removed
      and (c.module_id is null or s.module_id = c.module_id) and (c.lesson_id is null or s.lesson_id = c.lesson_id)
    left join billing.seller_courses b on b.course_id = s.course_id
    left join access.v_free_lessons f on f.course_id = s.course_id and f.lesson_id = s.lesson_id
    where c.product_id = $1 and c.item_id is null
    group by s.course_id, s.module_id, s.module_position, s.module_title order by s.course_id, s.module_position)"};

constexpr db::statement select_products_with_lesson{"billing.select_products_with_lesson", R"(
    select distinct c.product_id
    from billing.product_contents c join learning.v_structure s on s.course_id = c.course_id and not s.is_removed
      and (c.module_id is null or s.module_id = c.module_id) and (c.lesson_id is null or s.lesson_id = c.lesson_id)
    where s.course_id = $1 and s.lesson_id = $2 and c.item_id is null)"};

// Leaves out products that have only goods with `is_once` false, because people buy those repeatedly.
constexpr db::statement select_owned_products{"billing.select_owned_products", R"(
    select distinct product_id from billing.orders
    where user_id = $1 and state = 'paid' and (ends_at is null or ends_at > now())
      and exists (select from jsonb_to_recordset(contents) as c(item_id uuid)
        left join billing.v_goods_terms t using (item_id) where t.is_once is not false))"};

constexpr db::statement select_redundant_products{"billing.select_redundant_products",
    "select product_id from billing.v_redundant_products where user_id = $1"};

// The contents name a module, a lesson or, if both are null, the whole course; `coalesce` tests the one that is set.
constexpr db::statement select_product_gain{"billing.select_product_gain", R"(
    select *, (select count(distinct (d.course_id, d.lesson_id))::int from access.v_lesson_decision d
        join learning.v_structure s using (course_id, lesson_id)
        join billing.product_contents c on c.course_id = d.course_id and c.item_id is null
          and coalesce(s.module_id = c.module_id, s.lesson_id = c.lesson_id, true)
        where d.user_id = $1 and d.reason = 'locked_manually' and c.product_id = $2) as locked_lessons
    from billing.product_gains($1, array[$2::uuid]))"};

constexpr db::statement select_item_descriptions{"billing.select_item_descriptions", R"(
    select t.description, coalesce((select s.note from billing.v_goods_ownership s
      where s.item_id = c.item_id and s.user_id = $2 order by s.is_owned desc, s.note limit 1), '') as note
    from billing.product_contents c join billing.v_goods_terms t using (item_id)
    where c.product_id = $1 order by t.is_once desc, c.item_id)"};

constexpr db::statement select_products_to_renew{"billing.select_products_to_renew",
    "select product_id from billing.products p"
    " where state = 'on_sale' and term in ('days', 'month', 'year')"
    " and exists (select from billing.orders o where o.user_id = $1 and o.product_id = p.product_id and o.state = 'paid')"};

constexpr db::statement select_current_term_end{"billing.select_current_term_end",
    "select max(o.ends_at) as ends_at from billing.orders o join billing.products p using (product_id)"
    " where o.user_id = $1 and product_id = $2 and o.state = 'paid' and o.ends_at > now()"
    " and p.term in ('days', 'month', 'year')"};

// As in update_paid (storage/checkout/order_settlement.cpp), the term follows what the buyer has paid for the same
// contents, in any product.
constexpr db::statement select_new_term_end{"billing.select_new_term_end", R"(
    select billing.months_later(coalesce(last.anchor, now()), coalesce(last.months, 0) + case p.term when 'month' then 1 when 'year' then 12 end,
      (select time_zone from accounts.v_notification_settings where user_id = $1)) as ends_at
    from billing.products p left join lateral (
      select e.months, case when e.months is null then e.ends_at else e.billing_cycle_anchor end as anchor from billing.orders e
      where e.user_id = $1 and e.state = 'paid' and e.ends_at > now() and billing.is_repeat_purchase(billing.prospective_order($1, $2), e)
      order by e.ends_at desc limit 1) last on true
    where p.product_id = $2)"};

constexpr db::statement select_replaced_subscription{"billing.select_replaced_subscription", R"(
    select from billing.subscriptions s join billing.orders o using (subscription_id, period)
    where s.subscription_id = $2 and billing.holds_order(billing.prospective_order(o.user_id, $1), o))"};

// Computes the end as update_paid (storage/checkout/order_settlement.cpp) does.
constexpr db::statement select_renewed_term_end{"billing.select_renewed_term_end", R"(
    select case when p.term = 'days' then o.ends_at + p.days * interval '1 day'
      else billing.months_later(case when o.term in ('month', 'year') then coalesce(o.billing_cycle_anchor, o.begins_at) else o.ends_at end,
        coalesce(o.months, case o.term when 'month' then 1 when 'year' then 12 end, 0) + case p.term when 'month' then 1 else 12 end,
        (select time_zone from accounts.v_notification_settings where user_id = $1)) end as ends_at
    from billing.orders o join billing.products p using (product_id)
    where o.user_id = $1 and product_id = $2 and o.state = 'paid' and o.ends_at > now() and p.term in ('days', 'month', 'year')
    order by o.ends_at desc limit 1)"};

std::set<base::uuid> read_product_ids(const pqxx::result& rows)
{
    std::set<base::uuid> out;
    for (const auto& r : rows)
        out.insert(db::get<base::uuid>(r, "product_id"));
    return out;
}

constexpr db::statement select_terms_version{
    "billing.select_terms_version", "select coalesce(billing.terms_version($1), '') as version"};

constexpr db::statement select_subscription_prices{"billing.select_subscription_prices",
    "select product_id, currency from billing.subscription_prices where product_id = any ($1)"};

} // namespace

order_contents load_order_contents(db::transaction& tx, const base::uuid& order_id)
{
    order_contents out;
    for (const auto& row : tx.exec(select_order_contents, order_id)) {
        if (db::get<bool>(row, "is_lessons")) {
            out.lessons.push_back({.course_id = db::get<std::int64_t>(row, "course_id"),
                .lesson_id = db::get<std::int64_t>(row, "lesson_id")});
            continue;
        }
        auto& item = out.goods.emplace_back();
        item.part = db::get<std::string>(row, "title");
        item.path = db::get<std::string>(row, "path");
        item.action_label = db::get<std::string>(row, "action_label");
        item.confirmation_path = db::get<std::string>(row, "confirmation_path");
    }
    return out;
}

std::vector<content_view> load_product_contents(db::transaction& tx, const std::vector<base::uuid>& products)
{
    std::vector<content_view> out;
    for (const auto& row : tx.exec(select_content_views, products)) {
        auto part = db::read<content_view>(row);
        if (const auto own = db::get_optional<base::uuid>(row, "picture_id"))
            part.cover = "/shop/" + base::to_string(part.product_id) + "/pictures/" + base::to_string(*own);
        else if (const auto image = db::get_optional<std::string>(row, "image_path"))
            part.cover = *image;
        else if (const auto cover = db::get_optional<base::uuid>(row, "cover_id"))
            part.cover = "/covers/" + base::to_string(*cover);
        part.part = db::get_optional<std::string>(row, "part").value_or("");
        out.push_back(std::move(part));
    }
    return out;
}

std::vector<item_description> load_item_descriptions(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& user_id)
{
    return db::read_all<item_description>(tx.exec(select_item_descriptions, product_id, user_id));
}

std::vector<module_view> load_product_modules(db::transaction& tx, const base::uuid& product_id)
{
    std::vector<module_view> out;
    for (const auto& row : tx.exec(select_module_views, product_id)) {
        auto& course_module = out.emplace_back();
        course_module.title = db::get<std::string>(row, "title");
        const auto titles = db::get<std::vector<std::string>>(row, "lessons");
        const auto paths = db::get<std::vector<std::string>>(row, "free_paths");
        for (std::size_t i = 0; i < titles.size(); ++i)
            course_module.lessons.push_back({titles[i], paths.at(i)});
    }
    return out;
}

std::set<base::uuid> products_with_lesson(db::transaction& tx, std::int64_t course_id, std::int64_t lesson_id)
{
    return read_product_ids(tx.exec(select_products_with_lesson, course_id, lesson_id));
}

std::set<base::uuid> owned_products(db::transaction& tx, const base::uuid& user_id)
{
    return read_product_ids(tx.exec(select_owned_products, user_id));
}

std::set<base::uuid> redundant_products(db::transaction& tx, const base::uuid& user_id)
{
    return read_product_ids(tx.exec(select_redundant_products, user_id));
}

product_gain load_product_gain(db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id)
{
    return db::read_first<product_gain>(tx.exec(select_product_gain, user_id, product_id)).value();
}

std::set<base::uuid> renewable_products(db::transaction& tx, const base::uuid& user_id)
{
    return read_product_ids(tx.exec(select_products_to_renew, user_id));
}

std::optional<base::time_point> renewable_term_end(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id)
{
    return db::get_optional<base::time_point>(
        tx.exec(select_current_term_end, user_id, product_id)[0], "ends_at");
}

std::optional<base::time_point> end_of_new_term(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id)
{
    return db::get_optional<base::time_point>(
        tx.exec(select_new_term_end, user_id, product_id).at(0), "ends_at");
}

std::optional<base::time_point> term_end_after_renewal(
    db::transaction& tx, const base::uuid& user_id, const base::uuid& product_id)
{
    const auto found = tx.exec(select_renewed_term_end, user_id, product_id);
    return found.empty() ? std::nullopt : db::get_optional<base::time_point>(found[0], "ends_at");
}

std::string load_terms_version(db::transaction& tx, const base::uuid& product_id)
{
    return db::get<std::string>(tx.exec(select_terms_version, product_id)[0], "version");
}

std::set<std::pair<base::uuid, std::string>> list_subscription_prices(
    db::transaction& tx, const std::vector<base::uuid>& product_ids)
{
    std::set<std::pair<base::uuid, std::string>> out;
    for (const auto& r : tx.exec(select_subscription_prices, product_ids))
        out.emplace(db::get<base::uuid>(r, "product_id"), db::get<std::string>(r, "currency"));
    return out;
}

bool would_replace_subscription(
    db::transaction& tx, const base::uuid& product_id, const base::uuid& subscription_id)
{
    return !tx.exec(select_replaced_subscription, product_id, subscription_id).empty();
}

} // namespace coursegate::billing
