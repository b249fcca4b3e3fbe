#include "integrations/rewards/storage/gift_catalog.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/events/gift_list_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {
namespace {

constexpr db::statement lock_gift_list{
    "telegram.lock_gift_list", "select from gift_lists where bot = $1 for update"};

// The view still shows the previous reading: a statement does not see its own writes.
constexpr db::statement upsert_gift_list{"telegram.upsert_gift_list", R"(
    with kept as (
      insert into gift_lists (bot, gifts, balance, read_at)
      values ($1, $2::jsonb, $3, clock_timestamp() - $4 * interval '1 second')
      on conflict (bot) do update set gifts = excluded.gifts, balance = excluded.balance, read_at = excluded.read_at
      where gift_lists.read_at < excluded.read_at returning gifts, balance)
    select from kept k where not exists (
      select from v_gift_lists v where v.bot = $1 and (v.gifts, v.balance) is not distinct from (k.gifts, k.balance)))"};

constexpr db::statement select_known_stickers{"telegram.select_known_stickers",
    "select gift_id, kind from gift_stickers where sha256 is not null or fetched_at > now() - interval '1 day'"};

constexpr db::statement upsert_sticker{"telegram.upsert_sticker", R"(
    insert into gift_stickers (gift_id, kind, content_type, content) values ($1, $2, $3, $4)
    on conflict (gift_id, kind) do update set content_type = excluded.content_type, content = excluded.content,
      fetched_at = now() where gift_stickers.content is null)"};

constexpr db::statement delete_gift_lists{
    "telegram.delete_gift_lists", "delete from gift_lists where read_at < now() - interval '3 days'"};

std::string gifts_json(const std::vector<listed_gift>& gifts)
{
    auto out = nlohmann::json::array();
    for (const auto& gift : gifts) {
        auto emoji = gift.emoji;
        std::erase(emoji, '\0'); // jsonb can't hold it
        out.push_back({{"gift_id", gift.id}, {"stars", gift.stars}, {"emoji", emoji}});
        if (gift.total && gift.remaining)
            out.back().update({{"remaining", *gift.remaining}, {"total", *gift.total}});
    }
    return out.dump();
}

} // namespace

void save_gift_catalog(db::transaction& tx, const std::string& bot, const gift_catalog& catalog)
{
    const auto gifts = catalog.gifts ? std::optional(gifts_json(*catalog.gifts)) : std::nullopt;
    tx.exec(lock_gift_list, bot);
    const std::chrono::duration<double> age = std::chrono::steady_clock::now() - catalog.started_at;
    if (!tx.exec(upsert_gift_list, bot, gifts, catalog.balance, age.count()).empty())
        outbox::add(tx, "telegram-bot", events::gift_list_changed{bot});
}

std::set<std::pair<std::string, sticker_kind>> known_stickers(db::transaction& tx)
{
    std::set<std::pair<std::string, sticker_kind>> out;
    for (const auto& r : tx.exec(select_known_stickers))
        out.emplace(db::get<std::string>(r, "gift_id"), db::get<sticker_kind>(r, "kind"));
    return out;
}

void save_sticker(db::transaction& tx, const std::string& gift_id, sticker_kind kind,
    const std::optional<sticker_file>& file)
{
    if (file)
        tx.exec(upsert_sticker, gift_id, kind, file->content_type, db::bytea_param(file->content));
    else
        tx.exec(upsert_sticker, gift_id, kind, std::nullopt, std::nullopt);
}

void purge_old_gift_catalogs(db::transaction& tx)
{
    tx.exec(delete_gift_lists);
}

} // namespace coursegate::telegram_bot
