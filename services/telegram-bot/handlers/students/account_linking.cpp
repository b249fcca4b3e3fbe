// Links a Telegram account to an account here. Telegram identifies the sender. The proof of the account is a
// link from the site, a mailed code, the phone number, or a sign-in page. The gateway checks the proof.
#include "handlers/students/account_linking.hpp"

#include "clients/account_linking_api.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/input_prompts.hpp"
#include "handlers/conversation/play_button.hpp"
#include "handlers/notifications/channel_membership.hpp"
#include "handlers/students/account_linked.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/verification_code.hpp"

#include "coursegate/input/email.hpp"
#include "handlers/students/next_step.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <map>
#include <ranges>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::string_view email_step = "link.email";
constexpr std::string_view code_step = "link.code";
constexpr std::string_view token_prefix = "link_";
constexpr std::string_view confirmation_prefix = "link_yes_";
constexpr auto email_prompt = msg("Enter your email address, and I will send you a verification code.");

button other_methods_button(const update_context& update)
{
    return callback_button(update.tr.text(msg("Try another method")), "link");
}

button other_account_button(const update_context& update)
{
    return callback_button(update.tr.text(msg("I have two accounts here")), "link_other");
}

std::vector<button> home_row(const update_context& update)
{
    return {callback_button(update.tr.text(msg("Home")), "courses")};
}

// Adds a link to the page that unlinks accounts; without a site only staff can unlink.
void add_linked_accounts_button(const bot_context& ctx, const update_context& update, message& message)
{
    if (!ctx.site.empty())
        message.rows.push_back({{update.tr.text(msg("Manage linked accounts")), button::kind::link,
            ctx.site + "/profile/identities"}});
}

response reply_with_prompt(const update_context& update, std::string_view step, message message)
{
    auto out = response::edit_or_send(update, std::move(message));
    await_input(out, update, std::string(step));
    return out;
}

// Replies and ends the active prompt.
response reply_and_clear_prompt(const update_context& update, message message)
{
    auto out = response::edit_or_send(update, std::move(message));
    clear_prompt(out, update);
    return out;
}

// Where the awaited code was sent. Empty if the prompt has ended.
std::string code_address(const update_context& update)
{
    return update.prompt && update.prompt->step == code_step
               ? nlohmann::json::parse(update.prompt->data).value("email", "")
               : "";
}

// Always a new message: after "Resend code", an edit would change nothing.
response ask_for_code(const update_context& update, message message, const std::string& email)
{
    message.rows.push_back({callback_button(update.tr.text(msg("Resend code")), "link_resend")});
    message.rows.push_back({other_methods_button(update)});
    response out(std::move(message));
    if (!email.empty())
        await_input(out, update, std::string(code_step), nlohmann::json{{"email", email}}.dump());
    return out;
}

// ---- What is offered ----

message already_linked_message(const bot_context& ctx, const update_context& update)
{
    message reply{
        update.tr.text(msg("This Telegram account is already linked to your account on the site."))};
    reply.rows.push_back(home_row(update));
    if (!ctx.site.empty())
        reply.rows.push_back({other_account_button(update)});
    add_linked_accounts_button(ctx, update, reply);
    return reply;
}

void add_sign_in_buttons(message& message, const update_context& update, const link_options& options)
{
    if (!options.stepik_page.empty())
        message.rows.push_back({url_button(update.tr.text(msg("Sign in with Stepik")), options.stepik_page)});
    if (!options.page.empty())
        message.rows.push_back({url_button(update.tr.text(msg("Sign in on the site")), options.page)});
}

// For a person who has an account, and wants to add Stepik or another account to it.
message second_sign_in_message(const update_context& update, link_options options, bool wants_stepik)
{
    auto text = msg("Sign in to your other account, and I will offer to merge the two.");
    if (wants_stepik) {
        options.page.clear();
        text = options.stepik_page.empty()
                   ? msg("Ask a site admin to link your Stepik account.")
                   : msg("Connect Stepik once so we can see which lessons you have passed.");
    }
    message reply{update.tr.text(text)};
    add_sign_in_buttons(reply, update, options);
    reply.rows.push_back(home_row(update));
    return reply;
}

message link_options_message(const update_context& update, const link_options& options)
{
    message reply;
    const bool has_options = !options.page.empty() || options.can_link_by_email || options.can_link_by_phone;
    // The bot cannot finish by itself: somebody else may have signed in with this person's link.
    reply.html = update.tr.text(
        options.has_return_link
            ? msg("One step is left. Go back to the page where you signed in, and tap “Return to Telegram”. If you have closed it, sign in again below.")
            : msg("Link your account to see your lessons and videos here."));
    add_sign_in_buttons(reply, update, options);
    if (options.can_link_by_email)
        reply.rows.push_back({callback_button(update.tr.text(msg("Get a code by email")), "link_email")});
    if (options.can_link_by_phone)
        reply.rows.push_back({callback_button(update.tr.text(msg("Share my phone number")), "link_phone")});
    if (!has_options)
        reply.html += "\n\n" + update.tr.text(msg("Ask the course author for an invite link to this chat."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Just browse courses")), "courses")});
    return reply;
}

response ask_for_email(const update_context& update, std::string_view sentence)
{
    message reply{update.tr.text(sentence)};
    reply.rows.push_back({other_methods_button(update)});
    return reply_with_prompt(update, email_step, std::move(reply));
}

// Telegram's contact button replaces the keyboard, so this must be a new message.
response ask_for_phone(const update_context& update)
{
    message reply{update.tr.text(
        msg("Tap the button below the message field. I will look up your phone number in the student "
            "list."))};
    reply.rows.push_back({{update.tr.text(msg("Share my phone number")), button::kind::contact, ""}});
    return response(std::move(reply));
}

std::string merge_consequences(const update_context& update, const std::vector<std::string>& ending_methods)
{
    auto out = update.tr.text(msg(
        "Anyone who can sign in to the first account will have both. If someone sent you this link, do not confirm."));
    const std::map<std::string, std::string> labels{{"email", update.tr.text(msg("Email"))},
        {"password", update.tr.text(msg("Password"))}, {"phone", update.tr.text(msg("Phone"))},
        {"google", "Google"}, {"stepik", "Stepik"}, {"telegram", "Telegram"}};
    std::string list;
    for (const auto& method : ending_methods)
        list +=
            (list.empty() ? "" : ", ") + (labels.contains(method) ? labels.at(method) : escape_html(method));
    if (!list.empty())
        out += " " + update.tr.text(
                         msg("These sign-in methods of the second account will stop working: {methods}."),
                         {{"methods", list}});
    return out;
}

// Asks for confirmation, because somebody else may have entered the phone number or sent the link, in order to lure the
// user into an account that they control.
message confirm_account_message(const update_context& update, const link_result& result, proof_kind by)
{
    message reply{update.tr.text(result.offered.size() == 1
                                     ? msg("Is this your account?")
                                     : msg("Are these your accounts? I will merge them into one."))};
    for (const auto& account : result.offered) {
        const auto account_label = account.name.empty() || account.email.empty()
                                       ? account.name + account.email
                                       : account.name + ", " + account.email;
        const auto creator_text = account.is_self_registered ? msg("Created by the account owner.")
                                  : account.made_by.empty()  ? msg("Created by the school.")
                                                             : msg("Created by {who}.");
        reply.html +=
            "\n\n" + (account_label.empty() ? std::string() : "<b>" + escape_html(account_label) + "</b>\n") +
            update.tr.text(creator_text, {{"who", escape_html(account.made_by)}});
        if (account.has_stepik)
            reply.html += " " + update.tr.text(msg("It is linked to Stepik."));
        for (const auto& title : account.purchases | std::views::take(3))
            reply.html += " " + update.tr.text(msg("It has a purchase in “{course}”."),
                                    {{"course", escape_truncated(title, 80)}});
    }
    reply.html +=
        "\n\n" +
        update.tr.text(
            msg("Confirm only if you recognize these details. Your lessons and purchases will be saved to "
                "this account."));
    if (by == proof_kind::token && result.offered.size() > 1)
        reply.html += "\n\n" + merge_consequences(update, result.ending_methods);
    reply.rows.push_back({callback_button(
        update.tr.text(msg("Yes, this is me")), std::string(confirmation_prefix) + result.question)});
    reply.rows.push_back({callback_button(update.tr.text(msg("No, this is not me")), "link")});
    return reply;
}

// ---- Results ----

response link_result_reply(
    const bot_context& ctx, const update_context& update, const link_result& result, proof_kind by)
{
    message reply;
    switch (result.status) {
    case link_status::linked:
        reply.html = account_linked_text(update.tr, result.first_name);
        reply.rows.push_back(home_row(update));
        break;
    case link_status::needs_confirmation:
        reply = confirm_account_message(update, result, by);
        break;
    case link_status::already_linked:
        reply = already_linked_message(ctx, update);
        break;
    case link_status::wrong_code:
        reply.html =
            update.tr.text(msg("Incorrect code. Enter the 8-digit code from the most recent email."));
        return ask_for_code(update, std::move(reply), code_address(update));
    case link_status::invalid_proof:
        if (by == proof_kind::phone)
            reply.html = update.tr.text(
                msg("No new student has this phone number. If you have already used the site, link "
                    "Telegram there. Otherwise, ask the course author to add your number."));
        else if (by == proof_kind::question)
            reply.html = update.tr.text(
                msg("This confirmation has expired. Open the link or share your phone number again."));
        else if (by == proof_kind::code) {
            reply.html = update.tr.text(msg("This verification code is no longer valid. Request a new one."));
            return ask_for_code(update, std::move(reply), code_address(update));
        }
        else {
            reply.html = update.tr.text(msg(
                "This link has expired or was already used. To finish, sign in again with the button below."));
            reply.rows.push_back({callback_button(
                update.tr.text(msg("Sign in again")), update.account ? "link_other" : "link")});
            break;
        }
        reply.rows.push_back(
            update.account ? home_row(update) : std::vector<button>{other_methods_button(update)});
        break;
    case link_status::email_unusable:
        reply.html = update.tr.text(
            msg("This email address cannot be used to sign in here. Please use another method."));
        reply.rows.push_back({other_methods_button(update)});
        break;
    case link_status::telegram_taken:
        reply.html = update.tr.text(msg(
            "You seem to have two accounts: one here in Telegram, and another on the site. Merge them to have all your lessons and purchases in one. If that does not work here, you can merge them on the site, under Linked accounts."));
        reply.rows.push_back({callback_button(update.tr.text(msg("Merge my accounts")), "link_other")});
        add_linked_accounts_button(ctx, update, reply);
        reply.rows.push_back(home_row(update));
        break;
    case link_status::account_taken:
        reply.html = update.tr.text(
            msg("Your account on the site is linked to a different Telegram account. Unlink that one, then "
                "try again."));
        add_linked_accounts_button(ctx, update, reply);
        reply.rows.push_back({other_methods_button(update)});
        break;
    }
    return reply_and_clear_prompt(update, std::move(reply));
}

// The result of a proof, with buttons for the video and the channels of the linked account.
async::task<response> link_with_proof(
    bot_context& ctx, const update_context& update, proof_kind by, std::string value)
{
    const auto result = co_await link_account(
        ctx.gateway, update.update.from, by, value, update.tr.language(), update.idempotency_key());
    auto out = link_result_reply(ctx, update, result, by);
    if (result.status != link_status::linked && result.status != link_status::already_linked)
        co_return out;
    out.replies.front().content = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto reply = out.replies.front().content;
        const auto account = find_student_by_telegram(tx, update.update.from.id);
        if (!account)
            return reply;
        // The lesson's course may still be syncing from Stepik; the lesson's page waits for that.
        if (result.lesson_id != 0 && !ctx.site.empty())
            reply.rows.insert(
                reply.rows.begin(), std::vector{play_button(ctx, /*course_id=*/0, result.lesson_id,
                                        /*names_course=*/false, "▶️ " + update.tr.text(msg("Watch")))});
        else if (result.status == link_status::linked)
            add_first_step(tx, ctx, update.bot, update.tr, account->user_id, reply);
        add_join_buttons(tx, update.tr, account->user_id, std::nullopt, reply);
        return reply;
    });
    co_return out;
}

// Explains why the text is not an email address, and asks again.
response ask_for_email_again(const update_context& update, const input::error_message& error)
{
    texts::values values;
    for (const auto& [placeholder, value] : error.values)
        values.emplace_back(placeholder, escape_html(value));
    message reply{
        update.tr.text(error.text, values) + "\n\n" + update.tr.text(msg("Please enter it again."))};
    reply.rows.push_back({other_methods_button(update)});
    return reply_with_prompt(update, email_step, std::move(reply));
}

async::task<response> request_code(bot_context& ctx, const update_context& update, std::string address)
{
    const auto email = input::parse_email(address);
    if (!email.value)
        co_return ask_for_email_again(update, email.error);
    const auto result = co_await send_verification_code(
        ctx.gateway, update.update.from, *email.value, update.tr.language(), update.idempotency_key());
    message reply;
    switch (result) {
    case code_email_status::invalid_email:
        co_return ask_for_email(update, email_prompt);
    case code_email_status::accepted:
        reply.html = update.tr.text(msg("A verification code is on its way to {email}. Enter the 8-digit "
                                        "code here within 10 minutes."),
            {{"email", escape_keeping_links(*email.value)}});
        co_return ask_for_code(update, std::move(reply), *email.value);
    case code_email_status::rate_limited:
        reply.html =
            update.tr.text(msg("Too many codes requested. Try again in an hour or use another method."));
        break;
    case code_email_status::email_disabled:
        reply.html = update.tr.text(msg("I cannot send emails right now. Please use another method."));
        break;
    }
    reply.rows.push_back({other_methods_button(update)});
    co_return reply_and_clear_prompt(update, std::move(reply));
}

} // namespace

response private_chat_only_reply(const update_context& update)
{
    message reply{update.tr.text(msg("Others can read this chat. Please send me a direct message."))};
    reply.rows.push_back(
        {{update.tr.text(msg("Message me")), button::kind::link, "https://t.me/" + update.bot.username}});
    return response(std::move(reply));
}

response link_options_reply(const update_context& update, const link_options& options)
{
    return reply_and_clear_prompt(update, link_options_message(update, options));
}

async::task<response> show_link_options(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    if (update.update.data.starts_with(confirmation_prefix)) {
        const auto question = update.update.data.substr(confirmation_prefix.size());
        co_return co_await link_with_proof(ctx, update, proof_kind::question, question);
    }
    const callback_args args(update.update.data); // "link_stepik_<lesson>" returns to that lesson
    const bool wants_stepik = args.string_at(1) == "stepik";
    if (update.account && !wants_stepik && args.string_at(1) != "other")
        co_return reply_and_clear_prompt(update, already_linked_message(ctx, update));
    if (update.update.data == "link_resend" && !code_address(update).empty())
        co_return co_await request_code(ctx, update, code_address(update));
    if (update.update.data == "link_email" || update.update.data == "link_resend")
        co_return ask_for_email(update, email_prompt);
    if (update.update.data == "link_phone")
        co_return ask_for_phone(update);
    const auto options = co_await fetch_link_options(
        ctx.gateway, update.update.from, update.bot.username, args.number_at(2), update.idempotency_key());
    if (update.account)
        co_return reply_and_clear_prompt(update, second_sign_in_message(update, options, wants_stepik));
    co_return link_options_reply(update, options);
}

async::task<response> link_by_token(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    const auto token = update.argument.substr(std::min(token_prefix.size(), update.argument.size()));
    co_return co_await link_with_proof(ctx, update, proof_kind::token, token);
}

async::task<response> link_by_phone(bot_context& ctx, const update_context& update)
{
    const auto phone = update.update.phone.value_or("");
    co_return co_await link_with_proof(ctx, update, proof_kind::phone, phone);
}

async::task<response> handle_linking_input(bot_context& ctx, const update_context& update)
{
    if (update.account)
        co_return reply_and_clear_prompt(update, already_linked_message(ctx, update));
    const auto& text = update.update.text;
    const bool awaits_email = update.prompt && update.prompt->step == email_step;
    if (awaits_email ? !is_verification_code(text) : text.find('@') != text.npos)
        co_return co_await request_code(ctx, update, text);
    co_return co_await link_with_proof(ctx, update, proof_kind::code, text);
}

} // namespace coursegate::telegram_bot
