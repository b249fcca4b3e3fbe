#include "handlers/students/progress_refresh.hpp"

#include "clients/gateway_client.hpp"
#include "domain/callback_data.hpp"
#include "handlers/conversation/formatting.hpp"
#include "handlers/students/menu.hpp"
#include "handlers/students/screens.hpp"
#include "storage/outgoing_messages.hpp"
#include "storage/progress_sync_requests.hpp"

#include "coursegate/courses/dashboard_view.hpp"
#include "coursegate/courses/next_action.hpp"
#include "coursegate/courses/student_snapshot.hpp"
#include "coursegate/events/sync_completed.hpp"
#include "coursegate/outbox/outbox.hpp"

#include <algorithm>
#include <optional>

namespace coursegate::telegram_bot {
namespace {

using events::sync_outcome;
using texts::msg;

// How many lessons are named before the rest is only counted.
constexpr std::size_t max_listed_lessons = 5;

button back_button(const texts::localizer& localizer, const sync_request& request, std::int64_t lesson_id)
{
    return lesson_id != 0 ? callback_button("← " + localizer.text(msg("Back to lesson")),
                                make_callback_data("lesson", {request.course_id, lesson_id}))
                          : callback_button("← " + localizer.text(msg("Back to course")),
                                make_callback_data("back", {request.course_id}));
}

// --- The sync result, formatted for the student ---

class sync_report
{
public:
    sync_report(const texts::localizer& localizer, const courses::student_snapshot& view,
        const sync_status_message& status_message)
        : tr_(localizer), view_(view), status_message_(status_message)
    {}

    message build_message()
    {
        // Courses in which the student turns out not to be enrolled are left out.
        const sync_request* unanswered = nullptr;
        for (const auto& check : status_message_.checks) {
            if (std::ranges::any_of(view_.courses,
                    [&](const auto& candidate) { return candidate.course.id == check.course_id; }))
                own_checks_.push_back(check);
            else if (check.outcome != sync_outcome::not_enrolled)
                unanswered = &check;
        }
        for (const auto& c : own_checks_)
            append_sync_result(c);
        if (unanswered != nullptr)
            append_sync_result(*unanswered);
        if (out_.html.empty())
            out_.html = translate_html(tr_, msg("You are not enrolled in any of our courses on Stepik yet."));
        out_.rows.push_back(
            {own_checks_.size() == 1 ? back_button(tr_, own_checks_.front(), status_message_.lesson_id)
                                     : callback_button("← " + tr_.text(msg("Home")), "courses")});
        return std::move(out_);
    }

private:
    void append_sync_result(const sync_request& request)
    {
        const auto course = std::find_if(view_.courses.begin(), view_.courses.end(),
            [&](const courses::student_course& s) { return s.course.id == request.course_id; });
        if (!out_.html.empty())
            out_.html += "\n\n";
        if (status_message_.checks.size() > 1 && course != view_.courses.end())
            out_.html += "📚 " + bold_title_html(course->course.name()) + "\n";
        if (course != view_.courses.end() && view_.student.must_connect_for(request.course_id)) {
            out_.html += translate_html(tr_, msg("Stepik is not connected."));
            add_remaining_tasks(*course);
            return;
        }
        if (request.outcome != sync_outcome::checked || course == view_.courses.end()) {
            out_.html += translate_html(tr_, failure_text(request));
            return;
        }
        out_.html += request.newly_passed_lesson_ids.empty()
                         ? "🔎 " + translate_html(tr_, msg("No new progress on Stepik since the last sync."))
                         : "🎉 " + translate_html(tr_, msg("Newly passed:"));
        const auto listed_count = std::min(request.newly_passed_lesson_ids.size(), max_listed_lessons);
        for (std::size_t i = 0; i < listed_count; ++i)
            append_passed_lesson(*course, request.newly_passed_lesson_ids[i]);
        if (const auto omitted_count = request.newly_passed_lesson_ids.size() - listed_count;
            omitted_count > 0)
            out_.html +=
                "\n" + translate_html(tr_, msg("and {n} more"), {{"n", std::to_string(omitted_count)}});
        add_awaited_date(*course, request.newly_passed_lesson_ids);
        if (request.newly_passed_lesson_ids.empty())
            add_remaining_tasks(*course);
    }

    static std::string_view failure_text(const sync_request& request)
    {
        if (!request.outcome)
            return msg("Your progress is still syncing.");
        if (request.outcome == sync_outcome::cooldown)
            return msg("Your progress was just refreshed. Try again in a moment.");
        if (request.outcome == sync_outcome::not_enrolled)
            return msg("You are not enrolled in this course on Stepik.");
        return msg("Stepik did not respond. Try again in a minute.");
    }

    void append_passed_lesson(const courses::student_course& course, std::int64_t lesson_id)
    {
        const auto card = build_lesson_card(tr_, view_, course, lesson_id);
        if (!card)
            return;
        const auto sign = std::string(lesson_icon(card->lesson)) + " ";
        out_.html += "\n" + sign + title_html(card->lesson.title);
        out_.rows.push_back({callback_button(
            sign + card->lesson.title, make_callback_data("lesson", {card->course_id, lesson_id}))});
    }

    // Names the date for which a passed lesson waits, so that its lock does not read as a pass that did not count.
    // Polling often finds a pass first, so without news it takes the nearest date of any passed lesson.
    void add_awaited_date(
        const courses::student_course& course, const std::vector<std::int64_t>& newly_passed)
    {
        if (newly_passed.empty() && status_message_.lesson_id != 0)
            return; // add_remaining_tasks() explains the lesson that was asked about
        std::string sentence;
        auto nearest = base::time_point::max();
        courses::for_each_lesson(view_, course, [&](const courses::visible_lesson& lesson) {
            const auto date = lesson.trail.verdict.not_before;
            const bool is_passed = newly_passed.empty()
                                       ? lesson.trail.progress && lesson.trail.progress->passed
                                       : std::ranges::count(newly_passed, lesson.trail.lesson.id) > 0;
            if (is_passed && lesson.stage == courses::stage::scheduled && date && *date < nearest) {
                nearest = *date;
                sentence = build_lesson_card(tr_, lesson).sentence;
            }
        });
        if (!sentence.empty())
            out_.html += "\n\n" + escape_html(sentence);
    }

    // A student who refreshes waits for a locked lesson, even if there is a video left to watch.
    std::int64_t awaited_lesson(const courses::student_course& course) const
    {
        courses::next_action_chooser chooser(course, view_.now);
        courses::for_each_lesson(
            view_, course, [&](const courses::visible_lesson& lesson) { chooser.add(lesson); });
        return chooser.first_locked_lesson();
    }

    // Adds what is missing for the lesson that was asked about, or else for the first locked one.
    void add_remaining_tasks(const courses::student_course& course)
    {
        const auto card = build_lesson_card(tr_, view_, course,
            status_message_.lesson_id != 0 ? status_message_.lesson_id : awaited_lesson(course));
        if (!card)
            return;
        out_.html += "\n\n" + escape_html(card->sentence);
        if (!card->action.empty())
            out_.html += "\n👉 " + next_action_text(*card);
        if (card->leads_to_site() || card->to_author || card->link.empty()) // the lesson's card has the link
            out_.rows.push_back({callback_button("👉 " + card->lesson.title,
                make_callback_data("lesson", {card->course_id, card->lesson.id}))});
        else
            out_.rows.push_back({url_button(own_checks_.size() > 1 ? "Stepik: " + card->lesson.title
                                                                   : tr_.text(msg("View lesson on Stepik")),
                card->link)});
    }

    const texts::localizer& tr_;
    const courses::student_snapshot& view_;
    const sync_status_message& status_message_;
    std::vector<sync_request> own_checks_;
    message out_;
};

// Edits the message in the transaction that stores the response.
void report_sync_result(
    db::transaction& tx, const texts::catalogue& catalogue, const sync_status_message& status_message)
{
    const auto account = find_student_by_id(tx, status_message.user_id);
    if (!account)
        return; // the account is gone
    const auto view = courses::read_student_snapshot(tx, status_message.user_id);
    const texts::localizer localizer(catalogue, account->locale);
    new_message out;
    out.bot = status_message.bot;
    out.chat_id = status_message.chat_id;
    out.content = sync_report(localizer, view, status_message).build_message();
    // Don't replace a menu that the student is reading: if they have moved on, the response is a new message.
    if (!has_navigated_away(tx, status_message)) {
        out.edited_message_id = status_message.message_id;
        out.edited_message_key = status_message.message_id == 0 ? status_message.key : "";
    }
    // One key per response that arrives; the last message reports all responses.
    const auto completed_count = std::count_if(status_message.checks.begin(), status_message.checks.end(),
        [](const sync_request& request) { return request.outcome.has_value(); });
    out.key = status_message.key + "/answered/" + std::to_string(completed_count);
    telegram_bot::enqueue_messages(tx, {out});
}

bool has_sync_result(const sync_status_message& status_message)
{
    return std::any_of(status_message.checks.begin(), status_message.checks.end(),
        [](const sync_request& request) { return request.outcome.has_value(); });
}

struct on_sync_completed
{
    bot_context& ctx;

    async::task<events::verdict> operator()(
        const events::sync_completed& event, events::message_context& context) const
    {
        sync_request completed_request;
        completed_request.request_id = event.request_id;
        completed_request.course_id = event.course_id;
        completed_request.outcome = event.outcome;
        completed_request.newly_passed_lesson_ids = event.newly_passed_lesson_ids;
        co_await ctx.db.transact([&](db::transaction& tx) {
            if (outbox::is_first_delivery(tx, context.handler, context.message_id()))
                for (const auto& m : record_sync_result(tx, completed_request))
                    report_sync_result(tx, ctx.texts, m);
        });
        co_return events::verdict::ack();
    }
};

// --- Requesting a sync ---

// How long it will take, as the gateway estimates it from earlier checks.
std::string format_wait_estimate(const texts::localizer& localizer, const nlohmann::json& accepted)
{
    const auto seconds = accepted.find("estimate_seconds");
    if (seconds == accepted.end() || seconds->is_null())
        return localizer.text(msg("Your progress will sync as soon as Stepik is available again."));
    return localizer.plural(msg("Refreshing your progress. About {n} second left."),
        msg("Refreshing your progress. About {n} seconds left."), seconds->get<std::int64_t>());
}

// Adds the requests that the gateway has made to `waiting`. With a `course_id` of 0 it only looks for new courses.
async::task<gateway_response> request_refresh(
    bot_context& ctx, const update_context& update, std::int64_t course_id, sync_status_message& waiting)
{
    gateway_call call;
    call.method = "POST";
    call.path = "/v1/me/checks";
    call.body = nlohmann::json::object();
    if (course_id != 0)
        call.body["course"] = course_id;
    call.actor_id = update.account->user_id;
    call.key = update.idempotency_key() + "/" + std::to_string(course_id);
    auto api_response = co_await ctx.gateway.call(std::move(call));
    if (!api_response.is_ok())
        co_return api_response;
    const auto wait_for = [&](const nlohmann::json& request, std::int64_t id) {
        if (id == 0 || !update.bot.serves_course(id))
            return;
        auto& check = waiting.checks.emplace_back();
        check.request_id = base::parse_uuid(request.at("request_id").get<std::string>()).value();
        check.course_id = id;
    };
    wait_for(api_response.body, course_id);
    for (const auto& enrollment_check : api_response.body.value("enrollment_checks", nlohmann::json::array()))
        wait_for(enrollment_check, enrollment_check.at("course_id"));
    co_return api_response;
}

std::string sync_error_text(const update_context& update, const gateway_response& response)
{
    if (response.error_code() == "no_stepik_account")
        return translate_html(update.tr, msg("Stepik is not connected."));
    return translate_html(update.tr, response.error_code() == "course_not_found"
                                         ? msg("You are not enrolled in this course on Stepik.")
                                         : msg("Something went wrong. Try again in a minute."));
}

} // namespace

async::task<response> refresh_progress(bot_context& ctx, const update_context& update)
{
    if (!update.account)
        co_return co_await show_link_options(ctx, update);
    const callback_args args(update.update.data);
    const auto requested = args.number_at(1);
    const auto visible = co_await find_visible_courses(ctx, update, requested);
    if (!visible.student.stepik_user_id || (!visible.is_own && requested != 0))
        co_return response::edit_or_send(update, main_menu(ctx, update, visible));

    sync_status_message waiting;
    waiting.bot = update.bot.name;
    waiting.key = update.idempotency_key() + "/check";
    waiting.chat_id = update.update.chat_id;
    waiting.message_id = update.update.kind == update_kind::button_pressed ? update.update.message_id : 0;
    waiting.user_id = update.account->user_id;
    waiting.lesson_id = args.number_at(2);
    const auto bot_courses = visible.courses_of(update.bot);
    message out;
    if (!visible.is_own) {
        const auto api_response = co_await request_refresh(ctx, update, 0, waiting);
        if (waiting.checks.empty())
            co_return response::edit_or_send(update, main_menu(ctx, update, visible));
        out.html = "⏳ " + escape_html(format_wait_estimate(update.tr, api_response.body));
    }
    for (const auto* course : bot_courses) {
        if (!visible.is_own || (requested != 0 && course->course.id != requested))
            continue;
        if (!out.html.empty())
            out.html += "\n\n";
        if (requested == 0 && bot_courses.size() > 1)
            out.html += "📚 " + bold_title_html(course->course.name()) + "\n";
        if (course->course.state == courses::course_state::paused) {
            out.html +=
                escape_html(courses::make_course_view(update.tr, visible.view, *course).last_synced_text);
            continue;
        }
        const auto api_response = co_await request_refresh(ctx, update, course->course.id, waiting);
        if (!api_response.is_ok()) {
            out.html += sync_error_text(update, api_response);
            continue;
        }
        out.html += "⏳ " + escape_html(format_wait_estimate(update.tr, api_response.body));
    }
    out.rows.push_back(
        {waiting.lesson_id != 0 ? callback_button("← " + update.tr.text(msg("Back to lesson")),
                                      make_callback_data("lesson", {requested, waiting.lesson_id}))
                                : home_button(update)});

    auto reply = response::edit_or_send(update, std::move(out));
    reply.replies.front().key = waiting.key;
    if (!waiting.checks.empty())
        reply.writes.emplace_back([waiting, &texts = ctx.texts](db::transaction& tx) {
            auto status_message = waiting; // the transaction may run more than once
            save_sync_status_message(tx, status_message);
            if (has_sync_result(status_message)) // the response arrived before this commit
                report_sync_result(tx, texts, status_message);
            for (const auto& c : find_missed_sync_results(tx, status_message.user_id))
                for (const auto& waiting_message : record_sync_result(tx, c))
                    report_sync_result(tx, texts, waiting_message);
        });
    co_return reply;
}

void subscribe_sync_results(events::subscriptions& subs, bot_context& ctx)
{
    subs.on<events::sync_completed>(
        "telegram-bot.notifications", "telegram_bot.on_sync_completed", on_sync_completed{ctx});
}

} // namespace coursegate::telegram_bot
