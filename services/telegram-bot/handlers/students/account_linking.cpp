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

using texts::say;

constexpr std::string_view email_step = "link.email";
constexpr std::string_view code_step = "link.code";
constexpr std::string_view token_prefix = "link_";
constexpr std::string_view confirmation_prefix = "link_yes_";
constexpr auto email_prompt = say("Enter your email address, and I will send you a verification code.");

button other_methods_button(const update_context& t)
{
    return callback_button(t.tr.text(say("Try another method")), "link");
}

button other_account_button(const update_context& t)
{
    return callback_button(t.tr.text(say("I have two accounts here")), "link_other");
}

std::vector<button> home_row(const update_context& t)
{
    return {callback_button(t.tr.text(say("Home")), "courses")};
}

// Adds a link to the page that unlinks accounts; without a site only staff can unlink.
void add_linked_accounts_button(const bot_context& ctx, const update_context& t, message& m)
{
    if (!ctx.site.empty())
        m.rows.push_back({{t.tr.text(say("Manage linked accounts")), button::kind::link,
            ctx.site + "/profile/identities"}});
}

response reply_with_prompt(const update_context& t, std::string_view step, message m)
{
    auto out = response::edit_or_send(t, std::move(m));
    await_input(out, t, std::string(step));
    return out;
}

// Replies and ends the active prompt.
response reply_and_clear_prompt(const update_context& t, message m)
{
    auto out = response::edit_or_send(t, std::move(m));
    clear_prompt(out, t);
    return out;
}

// Where the awaited code was sent. Empty if the prompt has ended.
std::string code_address(const update_context& t)
{
    return t.prompt && t.prompt->step == code_step ? nlohmann::json::parse(t.prompt->data).value("email", "")
                                                   : "";
}

// Always a new message: after "Resend code", an edit would change nothing.
response ask_for_code(const update_context& t, message m, const std::string& email)
{
    m.rows.push_back({callback_button(t.tr.text(say("Resend code")), "link_resend")});
    m.rows.push_back({other_methods_button(t)});
    response out(std::move(m));
    if (!email.empty())
        await_input(out, t, std::string(code_step), nlohmann::json{{"email", email}}.dump());
    return out;
}

// ---- What is offered ----

message already_linked_message(const bot_context& ctx, const update_context& t)
{
    message m{t.tr.text(say("This Telegram account is already linked to your account on the site."))};
    m.rows.push_back(home_row(t));
    if (!ctx.site.empty())
        m.rows.push_back({other_account_button(t)});
    add_linked_accounts_button(ctx, t, m);
    return m;
}

void add_sign_in_buttons(message& m, const update_context& t, const link_options& there)
{
    if (!there.stepik_page.empty())
        m.rows.push_back({url_button(t.tr.text(say("Sign in with Stepik")), there.stepik_page)});
    if (!there.page.empty())
        m.rows.push_back({url_button(t.tr.text(say("Sign in on the site")), there.page)});
}

// For a person who has an account, and wants to add Stepik or another account to it.
message second_sign_in_message(const update_context& t, link_options there, bool wants_stepik)
{
    auto text = say("Sign in to your other account, and I will offer to merge the two.");
    if (wants_stepik) {
        there.page.clear();
        text = there.stepik_page.empty()
                   ? say("Ask a site admin to link your Stepik account.")
                   : say("Connect Stepik once so we can see which lessons you have passed.");
    }
    message m{t.tr.text(text)};
    add_sign_in_buttons(m, t, there);
    m.rows.push_back(home_row(t));
    return m;
}

message link_options_message(const update_context& t, const link_options& there)
{
    message m;
    const bool any = !there.page.empty() || there.can_link_by_email || there.can_link_by_phone;
    // The bot cannot finish by itself: somebody else may have signed in with this person's link.
    m.html = t.tr.text(
        there.has_return_link
            ? say("One step is left. Go back to the page where you signed in, and tap “Return to Telegram”. If you have closed it, sign in again below.")
            : say("Link your account to see your lessons and videos here."));
    add_sign_in_buttons(m, t, there);
    if (there.can_link_by_email)
        m.rows.push_back({callback_button(t.tr.text(say("Get a code by email")), "link_email")});
    if (there.can_link_by_phone)
        m.rows.push_back({callback_button(t.tr.text(say("Share my phone number")), "link_phone")});
    if (!any)
        m.html += "\n\n" + t.tr.text(say("Ask the course author for an invite link to this chat."));
    m.rows.push_back({callback_button(t.tr.text(say("Just browse courses")), "courses")});
    return m;
}

response ask_for_email(const update_context& t, std::string_view sentence)
{
    message m{t.tr.text(sentence)};
    m.rows.push_back({other_methods_button(t)});
    return reply_with_prompt(t, email_step, std::move(m));
}

// Telegram's contact button replaces the keyboard, so this must be a new message.
response ask_for_phone(const update_context& t)
{
    message m{t.tr.text(
        say("Tap the button below the message field. I will look up your phone number in the student "
            "list."))};
    m.rows.push_back({{t.tr.text(say("Share my phone number")), button::kind::contact, ""}});
    return response(std::move(m));
}

std::string merge_consequences(const update_context& t, const std::vector<std::string>& ending_methods)
{
    auto out = t.tr.text(say(
        "Anyone who can sign in to the first account will have both. If someone sent you this link, do not confirm."));
    const std::map<std::string, std::string> labels{{"email", t.tr.text(say("Email"))},
        {"password", t.tr.text(say("Password"))}, {"phone", t.tr.text(say("Phone"))}, {"google", "Google"},
        {"stepik", "Stepik"}, {"telegram", "Telegram"}};
    std::string list;
    for (const auto& method : ending_methods)
        list +=
            (list.empty() ? "" : ", ") + (labels.contains(method) ? labels.at(method) : escape_html(method));
    if (!list.empty())
        out +=
            " " + t.tr.text(say("These sign-in methods of the second account will stop working: {methods}."),
                      {{"methods", list}});
    return out;
}

// Someone else entered the phone number or sent the link, and may be luring the user into an account that they
// control.
message confirm_account_message(const update_context& t, const link_result& done, proof_kind by)
{
    message m{
        t.tr.text(done.offered.size() == 1 ? say("Is this your account?")
                                           : say("Are these your accounts? I will merge them into one."))};
    for (const auto& a : done.offered) {
        const auto both = a.name.empty() || a.email.empty() ? a.name + a.email : a.name + ", " + a.email;
        const auto maker = a.is_self_registered ? say("Created by the account owner.")
                           : a.made_by.empty()  ? say("Created by the school.")
                                                : say("Created by {who}.");
        m.html += "\n\n" + (both.empty() ? std::string() : "<b>" + escape_html(both) + "</b>\n") +
                  t.tr.text(maker, {{"who", escape_html(a.made_by)}});
        if (a.has_stepik)
            m.html += " " + t.tr.text(say("It is linked to Stepik."));
        for (const auto& title : a.purchases | std::views::take(3))
            m.html += " " + t.tr.text(say("It has a purchase in “{course}”."),
                                {{"course", escape_truncated(title, 80)}});
    }
    m.html += "\n\n" +
              t.tr.text(say(
                  "Confirm only if you recognize these details. Your lessons and purchases will be saved to "
                  "this account."));
    if (by == proof_kind::token && done.offered.size() > 1)
        m.html += "\n\n" + merge_consequences(t, done.ending_methods);
    m.rows.push_back({callback_button(
        t.tr.text(say("Yes, this is me")), std::string(confirmation_prefix) + done.question)});
    m.rows.push_back({callback_button(t.tr.text(say("No, this is not me")), "link")});
    return m;
}

// ---- Results ----

response link_result_reply(
    const bot_context& ctx, const update_context& t, const link_result& done, proof_kind by)
{
    message m;
    switch (done.status) {
    case link_status::linked:
        m.html = account_linked_text(t.tr, done.first_name);
        m.rows.push_back(home_row(t));
        break;
    case link_status::needs_confirmation:
        m = confirm_account_message(t, done, by);
        break;
    case link_status::already_linked:
        m = already_linked_message(ctx, t);
        break;
    case link_status::wrong_code:
        m.html = t.tr.text(say("Incorrect code. Enter the 8-digit code from the most recent email."));
        return ask_for_code(t, std::move(m), code_address(t));
    case link_status::invalid_proof:
        if (by == proof_kind::phone)
            m.html =
                t.tr.text(say("No new student has this phone number. If you have already used the site, link "
                              "Telegram there. Otherwise, ask the course author to add your number."));
        else if (by == proof_kind::question)
            m.html = t.tr.text(
                say("This confirmation has expired. Open the link or share your phone number again."));
        else if (by == proof_kind::code) {
            m.html = t.tr.text(say("This verification code is no longer valid. Request a new one."));
            return ask_for_code(t, std::move(m), code_address(t));
        }
        else {
            m.html = t.tr.text(say(
                "This link has expired or was already used. To finish, sign in again with the button below."));
            m.rows.push_back(
                {callback_button(t.tr.text(say("Sign in again")), t.account ? "link_other" : "link")});
            break;
        }
        m.rows.push_back(t.account ? home_row(t) : std::vector<button>{other_methods_button(t)});
        break;
    case link_status::email_unusable:
        m.html =
            t.tr.text(say("This email address cannot be used to sign in here. Please use another method."));
        m.rows.push_back({other_methods_button(t)});
        break;
    case link_status::telegram_taken:
        m.html = t.tr.text(say(
            "You seem to have two accounts: one here in Telegram, and another on the site. Merge them to have all your lessons and purchases in one. If that does not work here, you can merge them on the site, under Linked accounts."));
        m.rows.push_back({callback_button(t.tr.text(say("Merge my accounts")), "link_other")});
        add_linked_accounts_button(ctx, t, m);
        m.rows.push_back(home_row(t));
        break;
    case link_status::account_taken:
        m.html = t.tr.text(
            say("Your account on the site is linked to a different Telegram account. Unlink that one, then "
                "try again."));
        add_linked_accounts_button(ctx, t, m);
        m.rows.push_back({other_methods_button(t)});
        break;
    }
    return reply_and_clear_prompt(t, std::move(m));
}

// The result of a proof, with buttons for the video and the channels of the linked account.
async::task<response> link_with_proof(
    bot_context& ctx, const update_context& t, proof_kind by, std::string value)
{
    const auto done =
        co_await link_account(ctx.gateway, t.update.from, by, value, t.tr.language(), t.idempotency_key());
    auto out = link_result_reply(ctx, t, done, by);
    if (done.status != link_status::linked && done.status != link_status::already_linked)
        co_return out;
    out.replies.front().content = co_await ctx.db.snapshot([&](db::transaction& tx) {
        auto m = out.replies.front().content;
        const auto who = find_student_by_telegram(tx, t.update.from.id);
        if (!who)
            return m;
        if (done.lesson_id != 0 && !ctx.site.empty()) // its page waits for a course that is still being read
            m.rows.insert(m.rows.begin(),
                std::vector{play_button(ctx, 0, done.lesson_id, false, "▶️ " + t.tr.text(say("Watch")))});
        else if (done.status == link_status::linked)
            add_first_step(tx, ctx, t.bot, t.tr, who->user_id, m);
        add_join_buttons(tx, t.tr, who->user_id, std::nullopt, m);
        return m;
    });
    co_return out;
}

// Explains why the text is not an email address, and asks again.
response ask_for_email_again(const update_context& t, const input::error_message& wrong)
{
    texts::values values;
    for (const auto& [placeholder, value] : wrong.values)
        values.emplace_back(placeholder, escape_html(value));
    message m{t.tr.text(wrong.text, values) + "\n\n" + t.tr.text(say("Please enter it again."))};
    m.rows.push_back({other_methods_button(t)});
    return reply_with_prompt(t, email_step, std::move(m));
}

async::task<response> request_code(bot_context& ctx, const update_context& t, std::string address)
{
    const auto email = input::parse_email(address);
    if (!email.value)
        co_return ask_for_email_again(t, email.error);
    const auto done = co_await send_verification_code(
        ctx.gateway, t.update.from, *email.value, t.tr.language(), t.idempotency_key());
    message m;
    switch (done) {
    case code_email_status::invalid_email:
        co_return ask_for_email(t, email_prompt);
    case code_email_status::accepted:
        m.html = t.tr.text(say("A verification code is on its way to {email}. Enter the 8-digit "
                               "code here within 10 minutes."),
            {{"email", escape_keeping_links(*email.value)}});
        co_return ask_for_code(t, std::move(m), *email.value);
    case code_email_status::rate_limited:
        m.html = t.tr.text(say("Too many codes requested. Try again in an hour or use another method."));
        break;
    case code_email_status::email_disabled:
        m.html = t.tr.text(say("I cannot send emails right now. Please use another method."));
        break;
    }
    m.rows.push_back({other_methods_button(t)});
    co_return reply_and_clear_prompt(t, std::move(m));
}

} // namespace

response private_chat_only_reply(const update_context& t)
{
    message m{t.tr.text(say("Others can read this chat. Please send me a direct message."))};
    m.rows.push_back({{t.tr.text(say("Message me")), button::kind::link, "https://t.me/" + t.bot.username}});
    return response(std::move(m));
}

response link_options_reply(const update_context& t, const link_options& there)
{
    return reply_and_clear_prompt(t, link_options_message(t, there));
}

async::task<response> show_link_options(bot_context& ctx, const update_context& t)
{
    if (t.update.is_group)
        co_return private_chat_only_reply(t);
    if (t.update.data.starts_with(confirmation_prefix)) {
        const auto question = t.update.data.substr(confirmation_prefix.size());
        co_return co_await link_with_proof(ctx, t, proof_kind::question, question);
    }
    const callback_args pressed(t.update.data); // "link_stepik_<lesson>" returns to that lesson
    const bool wants_stepik = pressed.string_at(1) == "stepik";
    if (t.account && !wants_stepik && pressed.string_at(1) != "other")
        co_return reply_and_clear_prompt(t, already_linked_message(ctx, t));
    if (t.update.data == "link_resend" && !code_address(t).empty())
        co_return co_await request_code(ctx, t, code_address(t));
    if (t.update.data == "link_email" || t.update.data == "link_resend")
        co_return ask_for_email(t, email_prompt);
    if (t.update.data == "link_phone")
        co_return ask_for_phone(t);
    const auto there = co_await fetch_link_options(
        ctx.gateway, t.update.from, t.bot.username, pressed.number_at(2), t.idempotency_key());
    if (t.account)
        co_return reply_and_clear_prompt(t, second_sign_in_message(t, there, wants_stepik));
    co_return link_options_reply(t, there);
}

async::task<response> link_by_token(bot_context& ctx, const update_context& t)
{
    if (t.update.is_group)
        co_return private_chat_only_reply(t);
    const auto token = t.argument.substr(std::min(token_prefix.size(), t.argument.size()));
    co_return co_await link_with_proof(ctx, t, proof_kind::token, token);
}

async::task<response> link_by_phone(bot_context& ctx, const update_context& t)
{
    const auto phone = t.update.phone.value_or("");
    co_return co_await link_with_proof(ctx, t, proof_kind::phone, phone);
}

async::task<response> handle_linking_input(bot_context& ctx, const update_context& t)
{
    if (t.account)
        co_return reply_and_clear_prompt(t, already_linked_message(ctx, t));
    const auto& text = t.update.text;
    const bool awaits_email = t.prompt && t.prompt->step == email_step;
    if (awaits_email ? !is_verification_code(text) : text.find('@') != text.npos)
        co_return co_await request_code(ctx, t, text);
    co_return co_await link_with_proof(ctx, t, proof_kind::code, text);
}

} // namespace coursegate::telegram_bot
