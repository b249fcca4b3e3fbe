#include "storage/chat/messages.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/plain_text.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/localizer.hpp"

#include <boost/algorithm/string/replace.hpp>

namespace coursegate::stage {

BOOST_DESCRIBE_STRUCT(batch_poll_result, (), (batch, is_ahead))

namespace {

constexpr db::statement call_post_chat_message{
    "stage.call_post_chat_message", "select * from stage.post_chat_message($1, $2, $3, $4, $5, $6)"};
constexpr db::statement call_add_tip_message{
    "stage.call_add_tip_message", "select stage.add_tip_message($1, $2, $3, $4, $5, $6, $7)"};
constexpr db::statement call_add_reactions{
    "stage.call_add_reactions", "select stage.add_reactions($1, $2, $3, $4) as refusal"};
constexpr db::statement call_poll_chat_batch{
    "stage.call_poll_chat_batch", "select * from stage.poll_chat_batch($1, $2)"};
constexpr db::statement select_chat{"stage.select_chat", R"(
    select jsonb_build_object('rules', stage.chat_rules($1), 'reactions', stage.reaction_totals($1),
        'pinned', stage.pinned_message($1),
        'is_banned', stage.is_banned($1, $2), 'messages', coalesce(jsonb_agg(one order by number), '[]')) as chat
    from (select number, stage.message_json(m) as one from stage.messages m
          where show_id = $1 and hidden_in_batch is null order by number desc limit 50) newest)"};
constexpr db::statement select_messages_after{"stage.select_messages_after", R"(
    select stage.message_json(m) || jsonb_build_object('is_hidden', hidden_in_batch is not null) as message
    from stage.messages m where show_id = $1 and number > $2::bigint order by number limit $3)"};

// Moves the rows of account $1 to account $2. If both have reacted in a show, the row of $1 loses its owner, so that
// the totals do not change.
constexpr db::statement move_chat_rows{"stage.move_chat_rows", R"(
    with authored as (update stage.messages set user_id = $2 where user_id = $1),
    reacted as (update stage.reaction_counts t set user_id = case when not exists (
        select from stage.reaction_counts where show_id = t.show_id and user_id = $2) then $2::uuid end where user_id = $1),
    duplicate_bans as (delete from stage.bans where user_id = $1 and course_id in (select course_id from stage.bans where user_id = $2))
    update stage.bans set user_id = $2
    where user_id = $1 and course_id not in (select course_id from stage.bans where user_id = $2))"};
constexpr db::statement hide_messages_everywhere{"stage.hide_messages_everywhere", R"(
    select stage.hide_messages(show_id, null, $1)
    from (select distinct show_id from stage.messages where user_id = $1 order by show_id) written)"};
constexpr db::statement erase_chat_rows{"stage.erase_chat_rows", R"(
    with authored as (update stage.messages set user_id = null, name = null, text = '', html = null where user_id = $1),
    reacted as (update stage.reaction_counts set user_id = null where user_id = $1)
    update stage.bans set name = null where user_id = $1)"};
constexpr db::statement delete_retained_bans{"stage.delete_retained_bans", R"(
    delete from stage.bans
    where user_id in (select user_id from accounts.v_closed_accounts where ended_at < now() - interval '1 year'))"};
constexpr db::statement delete_old_chats{"stage.delete_old_chats", R"(
    delete from stage.chats where show_id in (
        select show_id from stage.chats c where created_at < now() - interval '1 year'
            and not exists (select from stage.messages where show_id = c.show_id and sent_at > now() - interval '1 year')
            and closed_at < now() - interval '1 day'
        limit 5))"};

BOOST_DEFINE_ENUM_CLASS(chat_refusal, banned, closed, no_question, slow, fast, full)

site::request_error chat_error(chat_refusal refusal, int seconds)
{
    using texts::msg;
    const auto limit = [](std::string_view text, int left = 0) {
        return site::limit_reached("text", {std::string(text), {{"seconds", std::to_string(left)}}});
    };
    switch (refusal) {
    case chat_refusal::banned:
        return site::validation_error(
            "text", msg("You have been banned from the chat. You can still watch the stream."));
    case chat_refusal::closed:
        return site::validation_error(
            "text", msg("The chat opens an hour before the stream starts and closes shortly after it ends."));
    case chat_refusal::no_question:
        return site::validation_error(
            "text", msg("The chat is in questions-only mode. Include a question mark."));
    case chat_refusal::slow:
        return limit(msg("Slow mode: you can send another message in {seconds} s."), seconds);
    case chat_refusal::fast:
        return limit(msg("You are sending messages too fast. Wait a few seconds."));
    case chat_refusal::full:
        break;
    }
    return limit(msg("You have reached the message limit for this chat."));
}

} // namespace

nlohmann::json add_chat_message(db::transaction& tx, const chat_participant& by, const std::string& text,
    const base::uuid& idempotency_key)
{
    const auto message = site::validate_form_line(text, "text", max_message_length);
    if (message.empty())
        throw site::validation_error("text", texts::msg("Enter some text first."));
    std::optional<std::string> html;
    if (by.is_staff) // a link opens in another tab, so that the video continues
        html = boost::replace_all_copy(site::plain_text_to_html(message), "<a ", "<a target=\"_blank\" ");
    const auto rows =
        tx.exec(call_post_chat_message, by.show_id, by.user_id, by.is_staff, message, idempotency_key, html);
    if (const auto refusal = db::get_optional<chat_refusal>(rows[0], "refusal"))
        throw chat_error(*refusal, db::get_optional<int>(rows[0], "seconds").value_or(0));
    return nlohmann::json::parse(db::get<std::string>(rows[0], "message"));
}

void add_tip_message(db::transaction& tx, const base::uuid& show_id, const base::uuid& user_id,
    const base::uuid& order_id, const base::money& amount, const std::string& text, bool is_anonymous)
{
    tx.exec(call_add_tip_message, show_id, user_id, text, order_id, base::to_string(amount.currency),
        base::to_decimal_string(amount), is_anonymous);
}

void add_reactions(db::transaction& tx, const chat_participant& by, const std::vector<std::int64_t>& counts,
    const base::uuid& idempotency_key)
{
    const auto rows = tx.exec(call_add_reactions, by.show_id, by.user_id, counts, idempotency_key);
    if (const auto refusal = db::get_optional<chat_refusal>(rows[0], "refusal"))
        throw chat_error(*refusal, 0);
}

nlohmann::json load_chat_snapshot(db::transaction& tx, const chat_participant& participant)
{
    const auto found = tx.exec(select_chat, participant.show_id, participant.user_id);
    return nlohmann::json::parse(db::get<std::string>(found[0], "chat"));
}

std::vector<nlohmann::json> list_messages_after(
    db::transaction& tx, const base::uuid& show_id, std::int64_t after, int limit)
{
    std::vector<nlohmann::json> out;
    for (const auto& row : tx.exec(select_messages_after, show_id, after, limit))
        out.push_back(nlohmann::json::parse(db::get<std::string>(row, "message")));
    return out;
}

batch_poll_result poll_chat_batch(db::transaction& tx, const base::uuid& show_id, std::int64_t batch_number)
{
    return db::read<batch_poll_result>(tx.exec(call_poll_chat_batch, show_id, batch_number)[0]);
}

void merge_chat_accounts(db::transaction& tx, const base::uuid& from, const base::uuid& to)
{
    tx.exec(move_chat_rows, from, to);
}

void anonymize_chat_user(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(hide_messages_everywhere, user_id);
    tx.exec(erase_chat_rows, user_id);
}

void purge_chats(db::transaction& tx)
{
    tx.exec(delete_old_chats);
    tx.exec(delete_retained_bans);
}

} // namespace coursegate::stage
