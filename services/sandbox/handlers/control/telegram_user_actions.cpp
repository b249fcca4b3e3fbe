// User actions on Telegram: sending messages, pressing buttons, blocking bots and creating groups.
#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"
#include "handlers/control/routes.hpp"
#include "handlers/control/telegram_helpers.hpp"
#include "handlers/telegram/login_signatures.hpp"

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;

namespace {

// Turns Telegram's rejection of a person's action into a 400: the test asked for something that no app would send.
[[noreturn]] void throw_field_error(const std::string& field, const telegram::api_error& error)
{
    throw bad_field(field, error.what());
}

void require_not_blocked(const telegram::chat& chat)
{
    if (chat.kind == telegram::chat_kind::private_chat &&
        chat.members.begin()->second.status == telegram::member_status::kicked)
        throw conflict_error("user", "has blocked the bot and must unblock it first");
}

json account_json(const telegram::account& account)
{
    return {{"user", account.id}, {"first_name", account.first_name}, {"last_name", account.last_name},
        {"username", account.username}, {"language_code", account.language}, {"phone", account.phone},
        {"deactivated", account.is_deactivated}};
}

http::response add_user(world& state, const http::request& request)
{
    fields body(request.body);
    telegram::account account;
    if (const auto student = body.integer("student", 1, any_id - world::telegram_offset)) {
        if (state.find_person(*student) == nullptr)
            throw not_found_error("student", "unknown Stepik ID");
        account = require_person(state, world::telegram_offset + *student);
    }
    else if (const auto id = body.integer("user", 1, (1LL << 52) - 1)) {
        const auto* const existing = state.find_telegram_account(*id);
        if (existing != nullptr && existing->is_bot)
            throw conflict_error("user", "this is a bot");
        if (existing != nullptr)
            account = *existing;
        account.id = *id;
    }
    account.first_name =
        body.text("first_name").value_or(account.first_name.empty() ? "Somebody" : account.first_name);
    account.last_name = body.text("last_name").value_or(account.last_name);
    account.username = body.text("username").value_or(account.username);
    account.language = body.text("language_code").value_or(account.language);
    account.phone = body.text("phone").value_or(account.phone.empty() ? "79990000000" : account.phone);
    account.is_deactivated = body.flag("deactivated").value_or(account.is_deactivated);
    account.gifts = body.choice<telegram::gift_acceptance>("gifts").value_or(account.gifts);
    body.reject_unknown();
    return control_response(account_json(state.messenger.add_account(std::move(account))), 201);
}

json account_json(const world& state, const telegram::bot& bot)
{
    const auto& a = *state.messenger.find_account(bot.id);
    return {{"bot", bot.id}, {"username", a.username}, {"first_name", a.first_name}, {"token", bot.token},
        {"waiting_updates", bot.updates.waiting().size()}, {"polls", bot.polling.waiting != 0},
        {"stars", bot.balance()}, {"webhook", bot.webhook ? json(bot.webhook->url) : json(nullptr)}};
}

http::response list_bots(world& state, const http::request&)
{
    auto out = json::array();
    for (const auto& [id, b] : state.messenger.bots())
        out.push_back(account_json(state, b));
    return control_response(json{{"bots", out}, {"signature_public_key", signature_public_key()}});
}

http::response add_bot(world& state, const http::request& request)
{
    fields body(request.body);
    telegram::account account;
    account.username = body.required_text("username");
    account.first_name = body.text("first_name").value_or(account.username);
    account.id = telegram::messenger::first_bot;
    while (state.messenger.find_account(account.id) != nullptr)
        ++account.id;
    const auto reads_groups = body.flag("reads_groups").value_or(false);
    const auto requested_token = body.text("token");
    body.reject_unknown();
    auto token = std::to_string(account.id) + ":" + account.username + "-token-known-to-everyone";
    if (requested_token) {
        const auto id = to_integer(requested_token->substr(0, requested_token->find(':')));
        if (!id || *id < 1 || !requested_token->contains(':'))
            throw bad_field("token", "must have the form ID:SECRET");
        if (state.messenger.find_account(*id) != nullptr)
            throw conflict_error("token", "a user with this ID already exists");
        account.id = *id;
        token = *requested_token;
    }
    return control_response(
        account_json(state, state.messenger.add_bot(std::move(account), std::move(token), reads_groups)),
        201);
}

http::response send_as_user(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = resolve_chat(state, body, user);
    const auto text = body.required_text("text");
    const auto reply_to = static_cast<std::int32_t>(body.integer("reply_to", 1, 0x7FFFFFFF).value_or(0));
    body.reject_unknown();
    require_not_blocked(chat);
    if (chat.kind == telegram::chat_kind::channel &&
        !state.messenger.member_of(chat, user.id).has_right("post_messages"))
        throw conflict_error("user", "is not allowed to post in this channel");
    if (reply_to != 0 && chat.find_message(reply_to) == nullptr)
        throw not_found_error("reply_to", "no such message");
    try {
        return control_response(
            json{{"chat", chat.id},
                {"message_id", state.messenger.send_user_message(chat, user, text, reply_to).id}},
            201);
    }
    catch (const telegram::api_error& error) {
        throw_field_error("text", error);
    }
}

// Thousands of people write to the bot at once. If one of them can't, none does.
http::response send_as_many_users(world& state, const http::request& request)
{
    fields body(request.body);
    const auto users = body.integers("users");
    const auto& peer_bot = require_bot(state, body);
    const auto text = body.required_text("text");
    body.reject_unknown();
    for (const auto id : users)
        require_not_blocked(state.messenger.ensure_private_chat(require_person(state, id), peer_bot));
    try {
        for (const auto id : users)
            state.messenger.send_user_message(
                state.messenger.ensure_private_chat(require_person(state, id), peer_bot),
                require_person(state, id), text);
    }
    catch (const telegram::api_error& error) { // about the text, so thrown at the first message
        throw_field_error("text", error);
    }
    return control_response(json{{"sent", users.size()}}, 201);
}

http::response send_formatted_as_user(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = state.messenger.ensure_private_chat(user, require_bot(state, body));
    const auto rich_message = body.object_as_json("rich_message");
    const auto checklist = body.object_as_json("checklist");
    body.reject_unknown();
    if (rich_message.empty() == checklist.empty())
        throw bad_field("rich_message", "give either this or checklist");
    require_not_blocked(chat);
    const auto& sent = state.messenger.send_formatted_message(chat, user, rich_message, checklist);
    return control_response(json{{"chat", chat.id}, {"message_id", sent.id}}, 201);
}

http::response share_contact(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = state.messenger.ensure_private_chat(user, require_bot(state, body));
    body.reject_unknown();
    require_not_blocked(chat);
    return control_response(
        json{{"chat", chat.id}, {"message_id", state.messenger.share_contact(chat, user).id}}, 201);
}

// Presses a button by its position, or sends any `data`, because a bot must cope with forged data.
http::response simulate_button_press(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = resolve_chat(state, body, user);
    const auto* const button_message =
        chat.find_message(static_cast<std::int32_t>(body.required_integer("message", 1, 0x7FFFFFFF)));
    const auto data = body.text("data");
    const auto row = body.integer("row", 0, 1000);
    const auto column = body.integer("column", 0, 1000).value_or(0);
    body.reject_unknown();
    if (button_message == nullptr)
        throw not_found_error("message", "no such message");
    require_not_blocked(chat);
    if (data.has_value() == row.has_value())
        throw bad_field("data", "either data or row is required");
    telegram::inline_button button{"", "callback_data", data.value_or(""), ""};
    if (row) {
        const auto& rows = button_message->buttons;
        const auto row_index = static_cast<std::size_t>(*row),
                   column_index = static_cast<std::size_t>(column);
        if (row_index >= rows.size() || column_index >= rows[row_index].size())
            throw not_found_error("row", "no such button");
        button = rows[row_index][column_index];
    }
    auto* const from = state.messenger.find_bot(button_message->from);
    if (from == nullptr)
        throw conflict_error("message", "the message was not sent by a bot");

    json out{{"action", button.action}};
    if (button.action == "callback_data")
        out["press"] = state.messenger.press_button(chat, user, *button_message, button.value).id;
    else if (button.action == "login_url")
        out["url"] = signed_login_url(button.value, user, *from, state.now());
    else if (button.action == "copy_text")
        out["text"] = button.value;
    else if (button.action == "pay")
        out["invoice"] = button_message->invoice->slug;
    else
        out["url"] = button.value;
    if (button.action == "web_app")
        out["init_data"] = signed_init_data(user, *from, "", state.now());
    return control_response(out, 201);
}

http::response show_press(world& state, const http::request& request)
{
    const auto* const press = state.messenger.find_press(request.path_parameters.at("press"));
    if (press == nullptr)
        throw not_found_error("press", "no button press with this ID");
    return control_response(json_of(*press));
}

http::response set_bot_blocked(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = state.messenger.ensure_private_chat(user, require_bot(state, body));
    const auto is_blocked = body.flag("blocked").value_or(true);
    body.reject_unknown();
    state.messenger.set_blocked(chat, user, is_blocked);
    return control_response(json{{"user", user.id}, {"blocked", is_blocked}});
}

http::response create_init_data(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    const auto& for_bot = require_bot(state, body);
    const auto start_param = body.text("start_param").value_or("");
    body.reject_unknown();
    return control_response(json{{"init_data", signed_init_data(user, for_bot, start_param, state.now())}});
}

http::response add_group(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& peer_bot = require_bot(state, body);
    const auto title = body.required_text("title");
    const auto people = body.integers("people");
    body.reject_unknown();
    for (const auto id : people)
        require_person(state, id);
    auto& chat = state.messenger.add_chat(telegram::chat_kind::group, title, user.id);
    for (const auto id : people)
        chat.members.try_emplace(id, telegram::member{telegram::member_status::member});
    state.messenger.set_member(chat, peer_bot.id, {telegram::member_status::member}, user.id);
    return control_response(json{{"chat", chat.id}}, 201);
}

http::response upgrade_group(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& chat = resolve_chat(state, body, user);
    body.reject_unknown();
    if (chat.kind != telegram::chat_kind::group)
        throw conflict_error("chat", "only a group can become a supergroup");
    return control_response(json{{"chat", state.messenger.upgrade_to_supergroup(chat, user).id}}, 201);
}

http::response remove_bot_from_group(world& state, const http::request& request)
{
    fields body(request.body);
    const auto& user = require_person(state, body);
    auto& from = require_bot(state, body);
    auto& chat = resolve_chat(state, body, user);
    body.reject_unknown();
    if (chat.kind == telegram::chat_kind::private_chat)
        throw bad_field("chat", "must be a group");
    state.messenger.set_member(chat, from.id, {telegram::member_status::kicked}, user.id);
    return control_response(json{{"chat", chat.id}, {"removed", from.id}});
}

http::response show_bot_ledger(world& state, const http::request& request)
{
    const auto chat_filter = to_integer(request.query.get("chat").value_or(""));
    const auto after = query_number(request, "after").value_or(0);
    auto entries = json::array();
    int sent = 0, refused = 0, early_retries = 0;
    for (std::size_t i = 0; i < state.messenger.ledger.size(); ++i) {
        const auto& entry = state.messenger.ledger[i];
        sent += entry.action == telegram::bot_action::sent ? 1 : 0;
        refused += entry.action == telegram::bot_action::refused ? 1 : 0;
        early_retries += entry.is_early_retry ? 1 : 0;
        const auto number = static_cast<std::int64_t>(i) + 1;
        if (number <= after || (chat_filter && entry.chat != *chat_filter))
            continue;
        json item{{"number", number}, {"at", base::to_iso8601(entry.at)}, {"action", to_string(entry.action)},
            {"bot", entry.bot}, {"chat", entry.chat}, {"message_id", entry.message}, {"text", entry.text}};
        if (entry.retry_after > 0)
            item["retry_after"] = entry.retry_after;
        entries.push_back(std::move(item));
    }
    const auto scale = state.settings.telegram_time_scale;
    const auto peaks = telegram::compute_peak_rates(state.messenger.ledger,
        base::duration(std::chrono::seconds(1)) / scale, base::duration(std::chrono::minutes(1)) / scale);
    const auto last =
        state.messenger.ledger.empty() ? std::nullopt : std::optional(state.messenger.ledger.back().at);
    return control_response(json{{"entries", entries}, {"sent", sent}, {"last_at", time_or_null(last)},
        {"refused", refused}, {"early_retries", early_retries},
        {"max", {{"of_bot_in_a_second", peaks.of_bot}, {"to_chat_in_a_second", peaks.to_chat},
                    {"to_group_in_a_minute", peaks.to_group}}}});
}

http::response clear_ledger(world& state, const http::request& request)
{
    state.messenger.ledger.clear();
    return show_bot_ledger(state, request);
}

} // namespace

std::vector<http::route> telegram_routes(world& state)
{
    static const std::vector<control_route> all{
        {"GET", "telegram/bots", list_bots},
        {"POST", "telegram/bots", add_bot},
        {"POST", "telegram/users", add_user},
        {"POST", "telegram/send", send_as_user},
        {"POST", "telegram/send-formatted", send_formatted_as_user},
        {"POST", "telegram/send-many", send_as_many_users},
        {"POST", "telegram/press", simulate_button_press},
        {"GET", "telegram/presses/{press}", show_press},
        {"POST", "telegram/contact", share_contact},
        {"POST", "telegram/block", set_bot_blocked},
        {"POST", "telegram/init-data", create_init_data},
        {"POST", "telegram/groups", add_group},
        {"POST", "telegram/groups/upgrade", upgrade_group},
        {"POST", "telegram/groups/remove", remove_bot_from_group},
        {"GET", "telegram/ledger", show_bot_ledger},
        {"DELETE", "telegram/ledger", clear_ledger},
    };
    return control_routes(state, all);
}

} // namespace coursegate::sandbox
