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
[[noreturn]] void throw_field_error(const std::string& field, const telegram::api_error& why)
{
    throw bad_field(field, why.what());
}

void require_not_blocked(const telegram::chat& c)
{
    if (c.kind == telegram::chat_kind::private_chat &&
        c.members.begin()->second.status == telegram::member_status::kicked)
        throw conflict_error("user", "has blocked the bot and must unblock it first");
}

json account_json(const telegram::account& a)
{
    return {{"user", a.id}, {"first_name", a.first_name}, {"last_name", a.last_name},
        {"username", a.username}, {"language_code", a.language}, {"phone", a.phone},
        {"deactivated", a.is_deactivated}};
}

http::response add_user(world& w, const http::request& r)
{
    fields f(r.body);
    telegram::account a;
    if (const auto student = f.integer("student", 1, any_id - world::telegram_offset)) {
        if (w.find_person(*student) == nullptr)
            throw not_found_error("student", "unknown Stepik ID");
        a = require_person(w, world::telegram_offset + *student);
    }
    else if (const auto id = f.integer("user", 1, (1LL << 52) - 1)) {
        const auto* const known = w.find_telegram_account(*id);
        if (known != nullptr && known->is_bot)
            throw conflict_error("user", "this is a bot");
        if (known != nullptr)
            a = *known;
        a.id = *id;
    }
    a.first_name = f.text("first_name").value_or(a.first_name.empty() ? "Somebody" : a.first_name);
    a.last_name = f.text("last_name").value_or(a.last_name);
    a.username = f.text("username").value_or(a.username);
    a.language = f.text("language_code").value_or(a.language);
    a.phone = f.text("phone").value_or(a.phone.empty() ? "79990000000" : a.phone);
    a.is_deactivated = f.flag("deactivated").value_or(a.is_deactivated);
    a.gifts = f.one_of("gifts", {"accepted", "declined", "unavailable"}).value_or(a.gifts);
    f.reject_unknown();
    return control_response(account_json(w.messenger.add_account(std::move(a))), 201);
}

json account_json(const world& w, const telegram::bot& b)
{
    const auto& a = *w.messenger.find_account(b.id);
    return {{"bot", b.id}, {"username", a.username}, {"first_name", a.first_name}, {"token", b.token},
        {"waiting_updates", b.updates.waiting().size()}, {"polls", b.polling.waiting != 0},
        {"stars", b.balance()}, {"webhook", b.webhook ? json(b.webhook->url) : json(nullptr)}};
}

http::response list_bots(world& w, const http::request&)
{
    auto out = json::array();
    for (const auto& [id, b] : w.messenger.bots())
        out.push_back(account_json(w, b));
    return control_response(json{{"bots", out}, {"signature_public_key", signature_public_key()}});
}

http::response add_bot(world& w, const http::request& r)
{
    fields f(r.body);
    telegram::account a;
    a.username = f.required_text("username");
    a.first_name = f.text("first_name").value_or(a.username);
    a.id = telegram::messenger::first_bot;
    while (w.messenger.find_account(a.id) != nullptr)
        ++a.id;
    const auto reads_groups = f.flag("reads_groups").value_or(false);
    const auto given = f.text("token");
    f.reject_unknown();
    auto token = std::to_string(a.id) + ":" + a.username + "-token-known-to-everyone";
    if (given) {
        const auto id = to_integer(given->substr(0, given->find(':')));
        if (!id || *id < 1 || given->find(':') == std::string::npos)
            throw bad_field("token", "must have the form ID:SECRET");
        if (w.messenger.find_account(*id) != nullptr)
            throw conflict_error("token", "a user with this ID already exists");
        a.id = *id;
        token = *given;
    }
    return control_response(
        account_json(w, w.messenger.add_bot(std::move(a), std::move(token), reads_groups)), 201);
}

http::response send_as_user(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& in = resolve_chat(w, f, who);
    const auto text = f.required_text("text");
    const auto reply_to = static_cast<std::int32_t>(f.integer("reply_to", 1, 0x7FFFFFFF).value_or(0));
    f.reject_unknown();
    require_not_blocked(in);
    if (in.kind == telegram::chat_kind::channel &&
        !w.messenger.member_of(in, who.id).has_right("post_messages"))
        throw conflict_error("user", "is not allowed to post in this channel");
    if (reply_to != 0 && in.find_message(reply_to) == nullptr)
        throw not_found_error("reply_to", "no such message");
    try {
        return control_response(
            json{{"chat", in.id}, {"message_id", w.messenger.send_user_message(in, who, text, reply_to).id}},
            201);
    }
    catch (const telegram::api_error& why) {
        throw_field_error("text", why);
    }
}

// Thousands of people write to the bot at once. If one of them can't, none does.
http::response send_as_many_users(world& w, const http::request& r)
{
    fields f(r.body);
    const auto users = f.integers("users");
    const auto& peer_bot = require_bot(w, f);
    const auto text = f.required_text("text");
    f.reject_unknown();
    for (const auto id : users)
        require_not_blocked(w.messenger.ensure_private_chat(require_person(w, id), peer_bot));
    try {
        for (const auto id : users)
            w.messenger.send_user_message(w.messenger.ensure_private_chat(require_person(w, id), peer_bot),
                require_person(w, id), text);
    }
    catch (const telegram::api_error& why) { // about the text, so thrown at the first message
        throw_field_error("text", why);
    }
    return control_response(json{{"sent", users.size()}}, 201);
}

http::response share_contact(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& in = w.messenger.ensure_private_chat(who, require_bot(w, f));
    f.reject_unknown();
    require_not_blocked(in);
    return control_response(
        json{{"chat", in.id}, {"message_id", w.messenger.share_contact(in, who).id}}, 201);
}

// Presses a button by its position, or sends any `data`, because a bot must cope with forged data.
http::response simulate_button_press(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& in = resolve_chat(w, f, who);
    const auto* const under =
        in.find_message(static_cast<std::int32_t>(f.required_integer("message", 1, 0x7FFFFFFF)));
    const auto data = f.text("data");
    const auto row = f.integer("row", 0, 1000);
    const auto column = f.integer("column", 0, 1000).value_or(0);
    f.reject_unknown();
    if (under == nullptr)
        throw not_found_error("message", "no such message");
    require_not_blocked(in);
    if (data.has_value() == row.has_value())
        throw bad_field("data", "either data or row is required");
    telegram::inline_button b{"", "callback_data", data.value_or(""), ""};
    if (row) {
        const auto& rows = under->buttons;
        const auto at = static_cast<std::size_t>(*row), next = static_cast<std::size_t>(column);
        if (at >= rows.size() || next >= rows[at].size())
            throw not_found_error("row", "no such button");
        b = rows[at][next];
    }
    auto* const from = w.messenger.find_bot(under->from);
    if (from == nullptr)
        throw conflict_error("message", "the message was not sent by a bot");

    json out{{"action", b.action}};
    if (b.action == "callback_data")
        out["press"] = w.messenger.press_button(in, who, *under, b.value).id;
    else if (b.action == "login_url")
        out["url"] = signed_login_url(b.value, who, *from, w.now());
    else if (b.action == "copy_text")
        out["text"] = b.value;
    else if (b.action == "pay")
        out["invoice"] = under->invoice->slug;
    else
        out["url"] = b.value;
    if (b.action == "web_app")
        out["init_data"] = signed_init_data(who, *from, "", w.now());
    return control_response(out, 201);
}

http::response show_press(world& w, const http::request& r)
{
    const auto* const p = w.messenger.find_press(r.path_parameters.at("press"));
    if (p == nullptr)
        throw not_found_error("press", "no button press with this ID");
    return control_response(json_of(*p));
}

http::response set_bot_blocked(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& in = w.messenger.ensure_private_chat(who, require_bot(w, f));
    const auto is_blocked = f.flag("blocked").value_or(true);
    f.reject_unknown();
    w.messenger.set_blocked(in, who, is_blocked);
    return control_response(json{{"user", who.id}, {"blocked", is_blocked}});
}

http::response create_init_data(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    const auto& for_bot = require_bot(w, f);
    const auto start_param = f.text("start_param").value_or("");
    f.reject_unknown();
    return control_response(json{{"init_data", signed_init_data(who, for_bot, start_param, w.now())}});
}

http::response add_group(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& peer_bot = require_bot(w, f);
    const auto title = f.required_text("title");
    const auto people = f.integers("people");
    f.reject_unknown();
    for (const auto id : people)
        require_person(w, id);
    auto& c = w.messenger.add_chat(telegram::chat_kind::group, title, who.id);
    for (const auto id : people)
        c.members.try_emplace(id, telegram::member{telegram::member_status::member});
    w.messenger.set_member(c, peer_bot.id, {telegram::member_status::member}, who.id);
    return control_response(json{{"chat", c.id}}, 201);
}

http::response upgrade_group(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& c = resolve_chat(w, f, who);
    f.reject_unknown();
    if (c.kind != telegram::chat_kind::group)
        throw conflict_error("chat", "only a group can become a supergroup");
    return control_response(json{{"chat", w.messenger.upgrade_to_supergroup(c, who).id}}, 201);
}

http::response leave_group(world& w, const http::request& r)
{
    fields f(r.body);
    const auto& who = require_person(w, f);
    auto& from = require_bot(w, f);
    auto& c = resolve_chat(w, f, who);
    f.reject_unknown();
    if (c.kind == telegram::chat_kind::private_chat)
        throw bad_field("chat", "must be a group");
    w.messenger.set_member(c, from.id, {telegram::member_status::kicked}, who.id);
    return control_response(json{{"chat", c.id}, {"removed", from.id}});
}

http::response show_bot_ledger(world& w, const http::request& r)
{
    const auto only = to_integer(r.query.get("chat").value_or(""));
    const auto after = query_number(r, "after").value_or(0);
    auto entries = json::array();
    int sent = 0, refused = 0, hasty = 0;
    for (std::size_t i = 0; i < w.messenger.ledger.size(); ++i) {
        const auto& e = w.messenger.ledger[i];
        sent += e.action == telegram::bot_action::sent ? 1 : 0;
        refused += e.action == telegram::bot_action::refused ? 1 : 0;
        hasty += e.is_early_retry ? 1 : 0;
        const auto number = static_cast<std::int64_t>(i) + 1;
        if (number <= after || (only && e.chat != *only))
            continue;
        json one{{"number", number}, {"at", base::to_iso8601(e.at)}, {"action", to_string(e.action)},
            {"bot", e.bot}, {"chat", e.chat}, {"message_id", e.message}, {"text", e.text}};
        if (e.retry_after > 0)
            one["retry_after"] = e.retry_after;
        entries.push_back(std::move(one));
    }
    const auto scale = w.settings.telegram_time_scale;
    const auto peaks = telegram::compute_peak_rates(w.messenger.ledger,
        base::duration(std::chrono::seconds(1)) / scale, base::duration(std::chrono::minutes(1)) / scale);
    const auto last = w.messenger.ledger.empty() ? std::nullopt : std::optional(w.messenger.ledger.back().at);
    return control_response(json{{"entries", entries}, {"sent", sent}, {"last_at", time_or_null(last)},
        {"refused", refused}, {"hasty", hasty},
        {"max", {{"of_bot_in_a_second", peaks.of_bot}, {"to_chat_in_a_second", peaks.to_chat},
                    {"to_group_in_a_minute", peaks.to_group}}}});
}

http::response clear_ledger(world& w, const http::request& r)
{
    w.messenger.ledger.clear();
    return show_bot_ledger(w, r);
}

} // namespace

std::vector<http::route> telegram_routes(world& w)
{
    static const std::vector<control_route> all{
        {"GET", "telegram/bots", list_bots},
        {"POST", "telegram/bots", add_bot},
        {"POST", "telegram/users", add_user},
        {"POST", "telegram/send", send_as_user},
        {"POST", "telegram/send-many", send_as_many_users},
        {"POST", "telegram/press", simulate_button_press},
        {"GET", "telegram/presses/{press}", show_press},
        {"POST", "telegram/contact", share_contact},
        {"POST", "telegram/block", set_bot_blocked},
        {"POST", "telegram/init-data", create_init_data},
        {"POST", "telegram/groups", add_group},
        {"POST", "telegram/groups/upgrade", upgrade_group},
        {"POST", "telegram/groups/remove", leave_group},
        {"GET", "telegram/ledger", show_bot_ledger},
        {"DELETE", "telegram/ledger", clear_ledger},
    };
    return control_routes(w, all);
}

} // namespace coursegate::sandbox
