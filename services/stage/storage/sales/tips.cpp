#include "storage/sales/tips.hpp"

#include "storage/chat/messages.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/listings_changed.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/text_validation.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::stage {
namespace {

constexpr db::statement select_tip_product{"stage.select_tip_product", R"(
    select item_id as product_id, is_enabled, array(select currency from billing.v_open_amounts a
      where a.item_id = i.item_id and is_enabled and not is_cancelled and sells_until > now()) as currencies
    from stage.tip_items i where show_id = $1)"};

// $1 maps a language to the product title. A show that is no longer streamed here counts as cancelled.
constexpr db::statement upsert_tip_products{"stage.upsert_tip_products", R"(
    with shows as (select show_id, course_id, title, is_cancelled, greatest(ends_at, ended_at) + interval '14 days' as sells_until
        from stage.live_shows() where greatest(ends_at, ended_at) > now() - interval '15 days'),
      wanted as (select show_id, course_id, coalesce($1::jsonb ->> (select n.locale from accounts.v_roles r
            join accounts.v_notification_settings n using (user_id) where r.role = 'author' and r.course_id = s.course_id
            order by user_id limit 1), $1::jsonb ->> 'ru') || ': ' || title, title, is_cancelled, sells_until
        from shows s
        except select show_id, course_id, title, show_title, is_cancelled, sells_until
        from stage.tip_items where sells_until > now() - interval '1 day'),
      saved as (insert into stage.tip_items (show_id, course_id, title, show_title, is_cancelled, sells_until)
        select * from wanted order by show_id
        on conflict (show_id) do update set course_id = excluded.course_id, title = excluded.title,
          show_title = excluded.show_title, is_cancelled = excluded.is_cancelled, sells_until = excluded.sells_until
        returning course_id),
      gone as (update stage.tip_items set is_cancelled = true
        where sells_until > now() and not is_cancelled and show_id not in (select show_id from shows) returning course_id)
    select course_id from saved union select course_id from gone)"};

constexpr db::statement update_tips_enabled{"stage.update_tips_enabled",
    "update stage.tip_items set is_enabled = $2 where show_id = $1 and is_enabled <> $2"};

constexpr db::statement select_tip_restrictions{"stage.select_tip_restrictions",
    "select not (stage.chat_rules($1) -> 'is_open')::boolean as is_closed, stage.is_banned($1, $2)"};

// Also deletes the user's oldest messages for the show, so that at most 20 remain.
constexpr db::statement insert_tip_message{"stage.insert_tip_message", R"(
    with dropped as (delete from stage.tip_messages where show_id = $1 and user_id = $2 and written_at <= (
      select written_at from stage.tip_messages where show_id = $1 and user_id = $2 order by written_at desc offset 19 limit 1))
    insert into stage.tip_messages (show_id, user_id, comment, is_anonymous) values ($1, $2, $3, $4))"};

// Claims paid tips that are not in the chat yet, of the buyer $1 or (null) of everybody. An order without a message
// bypassed the tip form, so it stays anonymous.
constexpr db::statement claim_unposted_tips{"stage.claim_unposted_tips", R"(
    with due as (select o.order_id, i.show_id, o.user_id, o.currency, o.total, o.created_at, o.paid_at
        from stage.tip_items i join billing.v_goods_sales o using (item_id)
        where o.state = 'paid' and i.sells_until > now() - interval '30 days' and coalesce(o.user_id = $1::uuid, true)
          and not exists (select from stage.announced_tips t where t.order_id = o.order_id)
        order by o.paid_at limit 200),
      claimed as (insert into stage.announced_tips select order_id, show_id from due order by order_id
        on conflict do nothing returning order_id)
    select d.*, coalesce(w.comment, '') as comment, coalesce(w.is_anonymous, true) as is_anonymous
    from due d join claimed using (order_id) left join lateral (select comment, is_anonymous from stage.tip_messages
      where show_id = d.show_id and user_id = d.user_id and written_at <= d.created_at order by written_at desc limit 1) w on true
    order by d.show_id, d.paid_at)"};

constexpr db::statement delete_old_tips{"stage.delete_old_tips", R"(
    with comment as (delete from stage.tip_messages where written_at < now() - interval '30 days')
    delete from stage.announced_tips t where not exists (select from billing.v_goods_sales o where o.order_id = t.order_id))"};

constexpr db::statement move_tip_messages{
    "stage.move_tip_messages", "update stage.tip_messages set user_id = $2 where user_id = $1"};
constexpr db::statement delete_tip_messages{
    "stage.delete_tip_messages", "delete from stage.tip_messages where user_id = $1"};

auto& tips_posted = metrics::get_counter("coursegate_stage_tips_total", "Paid tips posted to a chat");

void publish_listings_changed(db::transaction& tx, std::int64_t course_id)
{
    outbox::add(tx, "stage", events::listings_changed{course_id});
}

} // namespace

std::optional<tip_product> find_tip_product(db::transaction& tx, const base::uuid& show_id)
{
    return db::read_first<tip_product>(tx.exec(select_tip_product, show_id));
}

void reconcile_tip_products(db::transaction& tx, const texts::catalogue& catalog)
{
    nlohmann::json titles;
    for (const auto* language : {"en", "ru", "uk"})
        titles[language] = catalog.text(language, texts::msg("Tip for the author"));
    for (const auto& r : tx.exec(upsert_tip_products, titles.dump()))
        publish_listings_changed(tx, db::get<std::int64_t>(r, "course_id"));
}

void set_tips_enabled(db::transaction& tx, const site::actor& by, const stream& stream, bool is_enabled)
{
    if (tx.exec(update_tips_enabled, stream.show_id, is_enabled).affected_rows() == 0)
        return;
    publish_listings_changed(tx, stream.course_id);
    site::write_audit(tx, "stage", by, "stream.switch_tips", stream.audit_target(),
        {{"is_enabled", !is_enabled}}, {{"is_enabled", is_enabled}});
}

tip_restrictions load_tip_restrictions(
    db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id)
{
    return db::read<tip_restrictions>(tx.exec(select_tip_restrictions, show_id, user_id)[0]);
}

tip_product save_tip_message(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id,
    const std::string& text, bool is_anonymous)
{
    const auto line = site::validate_form_line(text, "comment", max_message_length);
    auto item = find_tip_product(tx, show_id).value_or(tip_product{});
    if (item.currencies.empty())
        throw site::validation_error("comment", texts::msg("The author is not accepting tips right now."));
    if (const auto found = load_tip_restrictions(tx, show_id, user_id); found.is_closed || found.is_banned)
        throw site::validation_error(
            "comment", texts::msg("You cannot send a tip because you cannot post in this chat right now."));
    tx.exec(insert_tip_message, show_id, user_id, line, is_anonymous);
    return item;
}

void post_paid_tips_to_chat(db::transaction& tx, const std::optional<base::uuid>& buyer)
{
    for (const auto& row : tx.exec(claim_unposted_tips, buyer)) {
        const base::money amount{db::get<std::int64_t>(row, "total"),
            base::parse_currency(db::get<std::string>(row, "currency")).value()};
        add_tip_message(tx, db::get<base::uuid>(row, "show_id"), db::get<base::uuid>(row, "user_id"),
            db::get<base::uuid>(row, "order_id"), amount, db::get<std::string>(row, "comment"),
            db::get<bool>(row, "is_anonymous"));
        tx.after_commit([] { tips_posted.increment(); });
    }
}

void purge_tips(db::transaction& tx)
{
    tx.exec(delete_old_tips);
}

void merge_user_tips(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_tip_messages, from, to);
}

void delete_user_tips(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(delete_tip_messages, user_id);
}

} // namespace coursegate::stage
