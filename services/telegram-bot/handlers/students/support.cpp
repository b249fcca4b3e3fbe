// Below /help: the FAQ and support questions. Anybody may ask; the gateway keeps the question.
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/conversation/input_prompts.hpp"
#include "handlers/conversation/site_links.hpp"
#include "handlers/conversation/support_messages.hpp"
#include "handlers/students/next_step.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/visible_courses.hpp"
#include "storage/faq_and_support_messages.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr int max_faq_buttons = 8;
constexpr std::size_t max_course_buttons = 20;

// `prompt_data`: the question's id or its course, as the gateway takes them.
response prompt_support_message(
    const update_context& update, std::string_view sentence, const nlohmann::json& prompt_data)
{
    message reply{translate_html(update.tr, sentence)};
    reply.rows.push_back({callback_button(update.tr.text(msg("Back to help")), "help")});
    response out(std::move(reply));
    await_input(out, update, "ask.text", prompt_data.dump());
    return out;
}

response prompt_question_course(
    const update_context& update, const std::vector<const courses::student_course*>& bot_courses)
{
    message reply{translate_html(update.tr, msg("Which course is your question about?"))};
    for (const auto* course : bot_courses)
        if (reply.rows.size() < max_course_buttons)
            reply.rows.push_back({callback_button(
                course->course.title.empty() ? std::to_string(course->course.id) : course->course.title,
                make_callback_data("ask", {course->course.id}))});
    reply.rows.push_back({callback_button(update.tr.text(msg("Something else")), "ask_school")});
    return response(std::move(reply));
}

// After a crash before the update is stored, the message is sent again with the same idempotency key. The prompt stays
// active, because people write a question in several messages.
async::task<response> send_question(
    bot_context& ctx, const update_context& update, nlohmann::json subject, std::string text)
{
    const auto& from = update.update.from;
    gateway_call call;
    call.method = "POST";
    call.path = "/v1/chat-questions";
    call.body = std::move(subject);
    call.body.update({{"text", text}, {"bot", update.bot.name}, {"telegram_id", from.id},
        {"username", from.username}, {"first_name", from.first_name}, {"last_name", from.last_name},
        {"language", update.tr.language()}});
    call.key = update.idempotency_key();
    const auto api_response = co_await ctx.gateway.call(std::move(call));
    if (!api_response.is_ok()) {
        response out(support_error_message(update.tr, api_response));
        if (api_response.status != 400)
            clear_prompt(out, update);
        co_return out;
    }
    const nlohmann::json prompt_data{{"question_id", api_response.body.at("question_id")}};
    co_return prompt_support_message(update,
        msg("Sent. You will get a reply in this chat. To add anything, just send another message."),
        prompt_data);
}

// The question goes to the author of the course that the student is working on.
async::task<response> send_draft(bot_context& ctx, const update_context& update, std::string text)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    const auto bot_courses = visible.courses_of(update.bot);
    auto prompt_data = nlohmann::json::object();
    if (bot_courses.size() == 1)
        prompt_data["course_id"] = bot_courses.front()->course.id;
    else if (const auto id = find_next_step(update.tr, visible.view, bot_courses).action.course_id; id != 0)
        prompt_data["course_id"] = id;
    co_return co_await send_question(ctx, update, std::move(prompt_data), std::move(text));
}

} // namespace

async::task<void> add_help_buttons(bot_context& ctx, const update_context& update, message& help_message)
{
    const auto visible = co_await find_visible_courses(ctx, update);
    std::vector<std::int64_t> ids;
    for (const auto* c : visible.courses_of(update.bot))
        ids.push_back(c->course.id);
    const auto entries = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_faq_entries(tx, ids, max_faq_buttons + 1); });
    auto& rows = help_message.rows;
    for (int i = 0; i < std::ssize(entries); ++i)
        if (i < max_faq_buttons)
            rows.push_back(
                {callback_button(entries[i].question, "faq_" + encode_short_uuid(entries[i].entry_id))});
        else if (!ctx.site.empty())
            rows.push_back({mini_app_button(
                ctx, "/help", update.tr.text(msg("View full FAQ")), update.update.is_group)});
    rows.push_back({contact_support_button(update.tr)});
}

async::task<response> show_faq_entry(bot_context& ctx, const update_context& update)
{
    const auto id = callback_args(update.update.data).uuid_at(1).value_or(base::uuid{});
    const auto entry = co_await ctx.db.read_once([&](db::transaction& tx) { return find_faq_entry(tx, id); });
    if (!entry)
        co_return co_await show_help(ctx, update);
    message reply{"<b>" + escape_html(entry->question) + "</b>\n\n" + faq_answer_html(entry->answer)};
    reply.rows.push_back({contact_support_button(update.tr, entry->course_id)});
    reply.rows.push_back({callback_button(update.tr.text(msg("Back to help")), "help")});
    co_return response::edit_or_send(update, std::move(reply));
}

async::task<response> prompt_support_question(bot_context& ctx, const update_context& update)
{
    if (update.update.is_group)
        co_return private_chat_only_reply(update);
    const callback_args args(update.update.data);
    if (args.string_at(1) == "draft" && update.prompt && update.prompt->step == draft_step)
        if (const auto draft = nlohmann::json::parse(update.prompt->data);
            draft.at("id") == args.number_at(2))
            co_return co_await send_draft(ctx, update, draft.at("text"));
    auto prompt_data = nlohmann::json::object();
    if (const auto id = args.uuid_at(2)) {
        prompt_data["question_id"] = base::to_string(*id);
        co_return prompt_support_message(
            update, msg("Send your message and I will forward it."), prompt_data);
    }
    if (const auto requested_course_id = args.number_at(1);
        requested_course_id != 0 && update.bot.serves_course(requested_course_id))
    {
        prompt_data["course_id"] = requested_course_id;
        if (const auto lesson_id = args.number_at(2); lesson_id != 0)
            prompt_data["lesson_id"] = lesson_id;
    }
    else if (args.string_at(1) != "school") {
        const auto visible = co_await find_visible_courses(ctx, update);
        const auto bot_courses = visible.courses_of(update.bot);
        if (bot_courses.size() > 1)
            co_return prompt_question_course(update, bot_courses);
        if (!bot_courses.empty())
            prompt_data["course_id"] = bot_courses.front()->course.id;
    }
    co_return prompt_support_message(update,
        msg("Send your question. The person who replies will see your name and course progress."),
        prompt_data);
}

response offer_to_send(const update_context& update, response reply)
{
    auto& rows = reply.replies.front().content.rows;
    rows.insert(update.account ? rows.begin() : rows.end(),
        std::vector{callback_button("✉️ " + update.tr.text(msg("Send this to support")),
            make_callback_data("ask_draft", {update.update.message_id}))});
    await_input(reply, update, std::string(draft_step),
        nlohmann::json{{"text", update.update.text}, {"id", update.update.message_id}}.dump());
    return reply;
}

async::task<response> send_support_question(bot_context& ctx, const update_context& update)
{
    return send_question(ctx, update, nlohmann::json::parse(update.prompt->data), update.update.text);
}

} // namespace coursegate::telegram_bot
