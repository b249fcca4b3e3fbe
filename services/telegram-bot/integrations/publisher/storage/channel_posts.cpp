#include "integrations/publisher/storage/channel_posts.hpp"

#include "storage/send_queue.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/post_status_changed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(post_call, (), (placement_id, call_number, bot, method, parameters, link, sent_html))

namespace {

// A call in flight keeps its claim; handling its response picks up the newer revision.
constexpr db::statement upsert_requested_post{"telegram.upsert_requested_post", R"(
    insert into channel_posts as p (placement_id, channel_id, revision, attempt, body, link, not_after, is_withdrawn,
      bot, state, reason, due_at)
    select $1, $2, $3, $4, $5::jsonb, $6, $7, $8, coalesce(c.bot, ''),
      case when c.bot is null then 'refused' else 'waiting' end,
      case when c.bot is null then 'chat not found' else '' end, case when c.bot is not null then now() end
    from (select) one left join channels c on c.channel_id = $2
    on conflict (placement_id) do update set revision = excluded.revision, attempt = excluded.attempt,
      body = excluded.body, link = excluded.link, not_after = excluded.not_after,
      is_withdrawn = p.is_withdrawn or excluded.is_withdrawn, is_undeletable = false,
      (state, due_at) = (select s, coalesce(p.due_at, case when s in ('waiting', 'sent') then now() end)
        from (select case when p.state in ('unconfirmed', 'refused', 'missed') and excluded.attempt > p.attempt
          then excluded.state else p.state end) next (s))
    where excluded.revision > p.revision)"};

constexpr db::statement select_post_settled{
    "telegram.select_post_settled", "select 1 from channel_posts where placement_id = $1 and due_at is null"};

constexpr db::statement select_post_wait{"telegram.select_post_wait", R"(
    select (extract(epoch from min(available_at) - now()) * 1000000)::bigint as wait
    from pending_post_calls($2, $3) where bot = any ($1::text[]))"};

// One search and one other call for each channel.
constexpr db::statement select_due_posts{"telegram.select_due_posts", R"(
    select placement_id from (
      select distinct on (c.channel_id, c.is_search) c.placement_id, c.available_at
      from pending_post_calls($2, $3) c join channel_posts p using (placement_id)
      where c.bot = $1 and c.available_at <= now()
      order by c.channel_id, c.is_search, p.state = 'waiting', p.created_at) due
    order by available_at limit $4)",
    db::plan_each_call};

constexpr db::statement select_post_call{"telegram.select_post_call", R"(
    select $1::uuid as placement_id, $2::text as bot, method, parameters::text, call_number, link, sent_html
    from begin_post_call($1, $3 * interval '1 second') where method is not null)"};

constexpr db::statement select_post_call_ended{
    "telegram.select_post_call_ended", "select end_post_call($1, $2, $3, $4, $5, $6 * interval '1 second')"};

constexpr db::statement delete_old_posts{"telegram.delete_old_posts",
    "delete from channel_posts where coalesce(sent_at, created_at) < now() - interval '800 days'",
    db::plan_each_call};

constexpr std::size_t max_post_calls = 16; // of one claim

std::string post_body_json(const events::post_requested& event)
{
    using nlohmann::json;
    json out{{"text", event.text}, {"parse_mode", "HTML"}, {"link_preview_options", {{"is_disabled", true}}}};
    if (event.is_withdrawn)
        return out.dump();
    if (event.preview_url)
        out["link_preview_options"] = {
            {"url", *event.preview_url}, {"prefer_large_media", true}, {"show_above_text", true}};
    if (event.button_text)
        out["reply_markup"]["inline_keyboard"][0][0] = {
            {"text", *event.button_text}, {"url", event.button_url}};
    return out.dump();
}

void publish_outcome_if_final(db::transaction& tx, const base::uuid& placement_id)
{
    if (!tx.exec(select_post_settled, placement_id).empty())
        outbox::add(tx, "telegram-bot", events::post_status_changed{placement_id});
}

} // namespace

void save_post_request(db::transaction& tx, const events::post_requested& event)
{
    const auto stored = tx.exec(upsert_requested_post, event.placement_id, event.channel_id, event.revision,
        event.attempt, post_body_json(event), event.button_text ? event.button_url : std::string(),
        event.not_after, event.is_withdrawn);
    if (stored.affected_rows() == 0)
        return;
    publish_outcome_if_final(tx, event.placement_id);
    tx.wake_after_commit(posts_topic);
}

std::optional<std::chrono::microseconds> time_until_next_post_call(
    db::transaction& tx, const std::vector<std::string>& bots, const rate_limits& limits)
{
    const auto rows =
        tx.exec(select_post_wait, bots, limits.chat_per_second, static_cast<int>(limits.group_per_minute));
    const auto wait = db::get_optional<std::int64_t>(rows[0], "wait");
    return wait ? std::optional(std::chrono::microseconds(*wait)) : std::nullopt;
}

std::vector<post_call> claim_post_calls(
    db::transaction& tx, const std::string& bot, const rate_limits& limits)
{
    std::vector<post_call> out;
    const auto limit = lock_bot_capacity(tx, bot, limits, max_post_calls);
    if (limit == 0)
        return out;
    const auto due = tx.exec(
        select_due_posts, bot, limits.chat_per_second, static_cast<int>(limits.group_per_minute), limit);
    for (const auto& id : db::column<base::uuid>(due, "placement_id"))
        if (auto call =
                db::read_first<post_call>(tx.exec(select_post_call, id, bot, send_claim_duration.count())))
            out.push_back(std::move(*call));
        else
            publish_outcome_if_final(tx, id);
    consume_bot_capacity(tx, bot, limits, out.size());
    return out;
}

void record_post_call_result(db::transaction& tx, const post_call& call, const post_call_result& call_result)
{
    tx.exec(select_post_call_ended, call.placement_id, call.call_number, call_result.outcome,
        call_result.description, call_result.message_id, call_result.pause_seconds);
    publish_outcome_if_final(tx, call.placement_id);
    tx.wake_after_commit(posts_topic);
}

void purge_old_posts(db::transaction& tx)
{
    tx.exec(delete_old_posts);
}

} // namespace coursegate::telegram_bot
