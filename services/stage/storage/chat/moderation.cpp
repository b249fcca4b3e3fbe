#include "storage/chat/moderation.hpp"

#include "storage/playback_auth/viewing_sessions.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::stage {
namespace {

constexpr db::statement call_lock_chat{"stage.call_lock_chat", "select * from stage.lock_chat($1)"};
constexpr db::statement update_chat_rules{"stage.update_chat_rules",
    "update stage.chats set slow_mode_seconds = $2, is_questions_only = $3 where show_id = $1"};
constexpr db::statement update_pinned_message{"stage.update_pinned_message", R"(
    update stage.chats set pinned_number = $2, has_unbatched_changes = true where show_id = $1 and pinned_number is distinct from $2)"};
constexpr db::statement select_sender{"stage.select_sender",
    "select user_id, is_staff, hidden_in_batch from stage.messages where show_id = $1 and number = $2::bigint"};
constexpr db::statement select_named_sender{"stage.select_named_sender", R"(
    select user_id from stage.messages
    where show_id = $1 and number = $2::bigint and user_id is not null and not is_staff and not is_anonymous)"};
constexpr db::statement call_hide_messages{
    "stage.call_hide_messages", "select stage.hide_messages($1, $2, $3) as hidden"};
// The update changes nothing. It is there so that an existing ban is returned too.
constexpr db::statement insert_ban{"stage.insert_ban", R"(
    insert into stage.bans as b (course_id, user_id, name, speaker)
    select $3::bigint, user_id, name, speaker from stage.messages where show_id = $1 and number = $2
    on conflict (user_id, course_id) do update set name = b.name returning *)"};
constexpr db::statement delete_ban{
    "stage.delete_ban", "delete from stage.bans where course_id = $1 and ban_id = $2 returning 1"};
constexpr db::statement select_bans{
    "stage.select_bans", "select * from stage.bans where course_id = $1 order by banned_at desc limit 1000"};

// Takes the chat's lock, so that the sender adds nothing meanwhile.
pqxx::row lock_and_find_sender(db::transaction& tx, const stream& stream, std::int64_t number)
{
    tx.exec(call_lock_chat, stream.show_id);
    const auto found = tx.exec(select_sender, stream.show_id, number);
    if (found.empty())
        throw site::not_found("Chat message not found.", "number");
    return found[0];
}

} // namespace

std::optional<chat_participant> find_participant(
    db::transaction& tx, const stream& stream, const site::visitor& viewer)
{
    const auto admitted = find_viewer_access(tx, stream.show_id, viewer.user_id);
    if (!admitted)
        return std::nullopt;
    return chat_participant{stream.show_id, viewer.user_id, admitted->is_staff};
}

void set_chat_rules(db::transaction& tx, const site::actor& by, const stream& stream,
    std::int64_t slow_mode_seconds, bool is_questions_only)
{
    site::validate_range(slow_mode_seconds, "slow_mode_seconds", 0, max_slow_mode_seconds);
    const auto old = tx.exec(call_lock_chat, stream.show_id)[0];
    const nlohmann::json before{{"slow_mode_seconds", db::get<int>(old, "slow_mode_seconds")},
        {"is_questions_only", db::get<bool>(old, "is_questions_only")}};
    const nlohmann::json after{
        {"slow_mode_seconds", slow_mode_seconds}, {"is_questions_only", is_questions_only}};
    if (before == after)
        return;
    tx.exec(update_chat_rules, stream.show_id, slow_mode_seconds, is_questions_only);
    site::write_audit(tx, "stage", by, "stream.chat_rules", stream.audit_target(), before, after);
}

void hide_message(db::transaction& tx, const site::actor& by, const stream& stream, std::int64_t number)
{
    lock_and_find_sender(tx, stream, number);
    if (db::get<std::int64_t>(
            tx.exec(call_hide_messages, stream.show_id, number, std::nullopt)[0], "hidden") > 0)
        site::write_audit(
            tx, "stage", by, "stream.hide", stream.audit_target(), {{"number", number}}, nullptr);
}

void pin_message(
    db::transaction& tx, const site::actor& by, const stream& stream, std::optional<std::int64_t> number)
{
    if (number) {
        const auto message = lock_and_find_sender(tx, stream, *number);
        if (!db::get<bool>(message, "is_staff") || !message["hidden_in_batch"].is_null())
            throw site::validation_error(
                "number", texts::msg("Only a visible message from the course team can be pinned."));
    }
    if (tx.exec(update_pinned_message, stream.show_id, number).affected_rows() > 0)
        site::write_audit(tx, "stage", by, "stream.pin", stream.audit_target(), nullptr,
            {{"number", site::json_of(number)}});
}

chat_ban ban_sender(db::transaction& tx, const site::actor& by, const stream& stream, std::int64_t number)
{
    const auto sender = lock_and_find_sender(tx, stream, number);
    const auto user_id = db::get_optional<base::uuid>(sender, "user_id");
    if (!user_id || db::get<bool>(sender, "is_staff"))
        throw site::validation_error("number", texts::msg("Only viewers can be banned."));
    tx.exec(call_hide_messages, stream.show_id, std::nullopt, user_id);
    auto ban = db::read<chat_ban>(tx.exec(insert_ban, stream.show_id, number, stream.course_id)[0]);
    site::write_audit(tx, "stage", by, "stream.ban", stream.audit_target(), nullptr,
        {{"number", number}, {"ban_id", base::to_string(ban.ban_id)}});
    return ban;
}

base::uuid message_sender(db::transaction& tx, const stream& stream, std::int64_t number)
{
    const auto found = tx.exec(select_named_sender, stream.show_id, number);
    if (found.empty())
        throw site::not_found("Chat message not found.", "sender");
    return db::get<base::uuid>(found[0], "user_id");
}

void lift_ban(db::transaction& tx, const site::actor& by, const stream& stream, const base::uuid& ban_id)
{
    if (!tx.exec(delete_ban, stream.course_id, ban_id).empty())
        site::write_audit(tx, "stage", by, "stream.unban", stream.audit_target(),
            {{"ban_id", base::to_string(ban_id)}}, nullptr);
}

std::vector<chat_ban> list_chat_bans(db::transaction& tx, std::int64_t course_id)
{
    return db::read_all<chat_ban>(tx.exec(select_bans, course_id));
}

} // namespace coursegate::stage
