// Shows what is stuck, by cause, with a retry button; ops also see the dead letters.
#include "clients/staff_api.hpp"
#include "handlers/staff/incident_alerts.hpp"
#include "handlers/staff/screens.hpp"

#include "coursegate/faults/boomstream_errors.hpp"
#include "coursegate/faults/readiness.hpp"
#include "coursegate/site/course_titles.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

using texts::msg;

constexpr std::size_t max_causes = 8;
constexpr std::size_t max_queues = 8;

// The courses with the largest shortfall, as many as leave room for the problems.
std::string format_readiness(const texts::localizer& localizer, std::vector<faults::course_readiness> courses)
{
    constexpr std::size_t max_courses = 3;
    std::ranges::stable_sort(courses, {}, [](const auto& course) { return course.ready - course.earned; });
    courses.resize(std::min(courses.size(), max_courses));
    std::string out;
    for (const auto& course : courses)
        out += "\n<b>" + escape_truncated(course.course_title, 80) + "</b>. " +
               translate(localizer, course.sentences());
    return out;
}

std::string failure_reason(const texts::localizer& localizer, const failure_group& failure)
{
    return escape_truncated(translate(localizer, faults::describe_boomstream_error(failure.reason)));
}

std::string failure_text(
    const texts::localizer& localizer, const std::string& course, const failure_group& failure)
{
    auto out = "<b>" + escape_truncated(course, 80) + "</b>: " + failure_reason(localizer, failure) + "\n" +
               localizer.plural(msg("{n} video"), msg("{n} videos"), failure.videos) + ", " +
               localizer.plural(msg("{n} person waiting"), msg("{n} people waiting"), failure.people);
    if (failure.since)
        out += ". " + localizer.text(msg("Since {when}."), {{"when", localizer.format_time(*failure.since)}});
    else
        out += ".";
    return out + " " +
           (failure.needs_manual_action || faults::needs_author(failure.reason)
                   ? localizer.text(msg("This needs manual review."))
                   : localizer.text(msg("It will be retried automatically.")));
}

template <class T>
std::optional<T> find_by_short_id(const gateway_result<std::vector<T>>& items, const std::string& short_id)
{
    if (items)
        for (const auto& item : *items)
            if (item.short_id() == short_id)
                return item;
    return std::nullopt;
}

response already_resolved_reply(const update_context& update)
{
    message reply;
    reply.html = update.tr.text(msg("This problem has already been resolved."));
    reply.rows.push_back({callback_button(update.tr.text(msg("Back")), "staff_problems")});
    return response::edit_or_send(update, std::move(reply));
}

} // namespace

async::task<response> show_problems(bot_context& ctx, const update_context& update, const callback_args&)
{
    const auto rights = staff_permissions(update);
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto failures = co_await gateway.list_failures();
    gateway_result<std::vector<dead_letter_queue>> dead_letters;
    bool is_broker_down = false;
    try {
        if (rights.repairs_all)
            dead_letters = co_await gateway.list_dead_letters();
    }
    catch (const base::dependency_down&) { // a partial screen is better than none
        is_broker_down = true;
    }
    std::vector<site::course_title> courses;
    std::string problem_list;
    std::vector<faults::course_readiness> readiness;
    co_await ctx.db.snapshot([&](db::transaction& tx) {
        courses = site::course_titles(tx, rights.viewable_courses());
        problem_list =
            format_problem_list(update.tr, faults::read_by_course(tx, faults::readers_for_rights(rights)));
        readiness = faults::load_readiness(tx, rights.viewable_courses());
    });
    const auto& tr = update.tr;
    if (!failures)
        co_return response::edit_or_send(update, gateway_error_message(tr, failures.error_code));

    message reply;
    reply.html = "<b>" + tr.text(msg("Problems")) + "</b>" + format_readiness(tr, readiness);
    if (!problem_list.empty())
        reply.html += "\n" + problem_list;
    for (std::size_t i = 0; i < std::min(failures->size(), max_causes); ++i) {
        const auto& failure = (*failures)[i];
        const auto ordinal = std::to_string(i + 1);
        reply.html += "\n\n" + ordinal + ". " +
                      failure_text(tr, site::find_course_title(courses, failure.course_id), failure);
        if (rights.can_repair(failure.course_id))
            reply.rows.push_back({callback_button("🔁 " + tr.text(msg("Retry item {n}"), {{"n", ordinal}}),
                "staff_again_" + failure.short_id())});
    }
    if (is_broker_down)
        reply.html +=
            "\n\n" + tr.text(msg("The message broker is unreachable, so failed messages are not shown."));
    else if (failures->empty() && problem_list.empty() &&
             std::ranges::all_of(readiness, &faults::course_readiness::is_ready))
        reply.html += "\n\n✅ " + tr.text(msg("No problems found."));
    if (failures->size() > max_causes)
        reply.html += "\n\n" + tr.text(msg("See the site for the full list."));

    if (dead_letters && !dead_letters->empty()) {
        reply.html += "\n\n<b>" + tr.text(msg("Failed queue messages")) + "</b>";
        for (std::size_t i = 0; i < std::min(dead_letters->size(), max_queues); ++i) {
            const auto& queue = (*dead_letters)[i];
            reply.html += "\n" + escape_truncated(queue.queue, 80) + ": " + tr.number(queue.messages);
            reply.rows.push_back({callback_button(
                "📥 " + tr.text(msg("Requeue: {queue}"), {{"queue", truncate_text(queue.queue, 40)}}),
                "staff_back_" + queue.short_id())});
        }
    }
    reply.rows.push_back({callback_button(tr.text(msg("Back")), std::string(back_to_admin)),
        callback_button("🔄 " + tr.text(msg("Refresh")), "staff_problems")});
    co_return response::edit_or_send(update, std::move(reply));
}

// Looks the cause up again by its short id: if it is gone, there is nothing to retry.
async::task<response> prompt_retry_reason(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto items = co_await gateway.list_failures();
    const auto found = find_by_short_id(items, args.string_at(2));
    if (!found)
        co_return already_resolved_reply(update);
    nlohmann::json prompt_data;
    prompt_data["do"] = base::name_of(staff_action::again);
    prompt_data["course"] = found->course_id;
    prompt_data["provider_reason"] = found->reason;
    prompt_data["needs_manual_action"] = found->needs_manual_action;
    co_return prompt_for_reason(update,
        update.tr.plural(msg("Unlocking will be retried for {n} video: {why}"),
            msg("Unlocking will be retried for {n} videos: {why}"), found->videos,
            {{"why", failure_reason(update.tr, *found)}}),
        prompt_data);
}

async::task<response> prompt_redrive_reason(
    bot_context& ctx, const update_context& update, const callback_args& args)
{
    staff_api gateway(ctx.gateway, update.account->user_id);
    const auto items = co_await gateway.list_dead_letters();
    const auto found = find_by_short_id(items, args.string_at(2));
    if (!found)
        co_return already_resolved_reply(update);
    nlohmann::json prompt_data;
    prompt_data["do"] = base::name_of(staff_action::back);
    prompt_data["queue"] = found->queue;
    co_return prompt_for_reason(update,
        update.tr.plural(msg("{n} message will be requeued to {queue}."),
            msg("{n} messages will be requeued to {queue}."), found->messages,
            {{"queue", escape_truncated(found->queue)}}),
        prompt_data);
}

} // namespace coursegate::telegram_bot
