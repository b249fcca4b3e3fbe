#include "storage/gifts/catalog_tracking.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::rewards::gifts {
namespace {

constexpr db::statement select_catalog{"gifts.select_catalog", R"(
    select g.gift_id, coalesce(nullif(g.emoji, ''), '🎁') as emoji, g.stars, g.remaining, g.total
    from telegram.v_gift_lists l,
        jsonb_to_recordset(l.gifts) as g (gift_id text, emoji text, stars bigint, remaining bigint, total bigint)
    where l.bot = $1)"};

// Compares the bot's current catalog (`listed`) with each gift's last recorded row (`known`), and records the
// differences. Nothing in the first catalog counts as new. If the catalog could not be read, `gifts` is null and
// nothing changes.
constexpr db::statement insert_catalog_changes{"gifts.insert_catalog_changes", R"(
    with reading as (select gifts from telegram.v_gift_lists where bot = $1 and gifts is not null),
    listed as (
        select distinct on (g.gift_id) g.* from reading,
            jsonb_to_recordset(gifts) as g (gift_id text, emoji text, stars bigint, remaining bigint, total bigint)),
    known as (
        select distinct on (gift_id) * from rewards.gift_catalog_changes where bot = $1 order by gift_id desc, change_id desc),
    noted as (
        insert into rewards.gift_catalog_changes (bot, gift_id, is_listed, is_new, emoji, stars, remaining, total)
        select $1, gift_id, l.gift_id is not null, k.gift_id is null and exists (select from known),
            coalesce(nullif(l.emoji, ''), k.emoji, '🎁'), coalesce(l.stars, k.stars), l.remaining, l.total
        from listed l full join known k using (gift_id)
        where exists (select from reading) and case when l.gift_id is null then k.is_listed
            else (true, l.stars, l.remaining, l.total) is distinct from (k.is_listed, k.stars, k.remaining, k.total) end
        returning *)
    select * from noted where is_new)"};

constexpr db::statement select_catalog_changes{"gifts.select_catalog_changes", R"(
    select * from rewards.gift_catalog_changes where bot = $1 and ($2::bigint is null or change_id < $2)
    order by change_id desc limit $3)"};

constexpr db::statement delete_old_catalog_changes{"gifts.delete_old_catalog_changes", R"(
    delete from rewards.gift_catalog_changes s where seen_at < now() - interval '90 days' and exists (
        select from rewards.gift_catalog_changes n where n.bot = s.bot and n.gift_id = s.gift_id
            and n.change_id > s.change_id and n.seen_at < now() - interval '90 days'))"};

constexpr db::statement select_sticker_names{"gifts.select_sticker_names",
    "select gift_id, kind = 'thumbnail' as is_thumbnail, sha256 from telegram.v_gift_stickers"};

constexpr db::statement select_sticker{"gifts.select_sticker",
    "select content_type, content from telegram.v_gift_stickers where sha256 = $1 limit 1"};

constexpr db::statement select_watchers{
    "gifts.select_watchers", "select user_id from rewards.gift_watchers where bot = $1"};

constexpr db::statement insert_watcher{"gifts.insert_watcher",
    "insert into rewards.gift_watchers (bot, user_id) values ($1, $2) on conflict do nothing"};

constexpr db::statement delete_watcher{
    "gifts.delete_watcher", "delete from rewards.gift_watchers where bot = $1 and user_id = $2"};

} // namespace

std::vector<gift> load_catalog(db::transaction& tx, const bot& app)
{
    return db::read_all<gift>(tx.exec(select_catalog, app.name));
}

std::vector<gift> record_catalog_changes(db::transaction& tx, const bot& app)
{
    return db::read_all<gift>(tx.exec(insert_catalog_changes, app.name));
}

std::vector<catalog_change> list_catalog_changes(
    db::transaction& tx, const bot& app, std::optional<std::int64_t> before, std::optional<int> limit)
{
    return db::read_all<catalog_change>(tx.exec(select_catalog_changes, app.name, before, limit));
}

void purge_old_catalog_changes(db::transaction& tx)
{
    tx.exec(delete_old_catalog_changes);
}

std::map<std::string, sticker_names> stickers_by_gift(db::transaction& tx)
{
    std::map<std::string, sticker_names> out;
    for (const auto& row : tx.exec(select_sticker_names)) {
        auto& names = out[db::get<std::string>(row, "gift_id")];
        (db::get<bool>(row, "is_thumbnail") ? names.thumbnail : names.animation) =
            db::get<std::string>(row, "sha256");
    }
    return out;
}

sticker load_sticker(db::transaction& tx, const std::string& sha256)
{
    const auto found = tx.exec(select_sticker, sha256);
    if (found.empty())
        throw site::not_found("Image not found.", "hash");
    return {db::get<std::string>(found[0], "content_type"), db::get_bytes(found[0], "content")};
}

std::vector<base::uuid> list_catalog_watchers(db::transaction& tx, const bot& app)
{
    return db::column<base::uuid>(tx.exec(select_watchers, app.name), "user_id");
}

void set_catalog_watcher(db::transaction& tx, const bot& app, const base::uuid& user_id, bool is_enabled)
{
    lock_bot(tx, app);
    tx.exec(is_enabled ? insert_watcher : delete_watcher, app.name, user_id);
}

} // namespace coursegate::rewards::gifts
