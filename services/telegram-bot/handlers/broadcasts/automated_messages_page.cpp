// The page of a course's automated messages: content, current audience size and on/off switch.
#include "handlers/broadcasts/audience_picker.hpp"
#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/broadcasts/site_routes.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"

namespace coursegate::telegram_bot {

struct automated_message_input
{
    std::string occasion, subject, text, is_offer;
};
BOOST_DESCRIBE_STRUCT(automated_message_input, (), (occasion, subject, text, is_offer))

namespace {

struct form_submission
{
    automated_message_input values;
    site::form_error error;
};

nlohmann::json automated_message_section(db::transaction& tx, const bot_context& ctx,
    const texts::localizer& localizer, automated_message automated, const form_submission& submission)
{
    const auto broadcast = as_broadcast(ctx, automated, localizer.language());
    const bool is_submitted = submission.values.occasion == base::name_of(automated.trigger);
    auto out =
        site::json_of(is_submitted ? submission.values
                                   : automated_message_input{std::string(base::name_of(automated.trigger)),
                                         broadcast.subject, broadcast.text, broadcast.is_offer ? "on" : ""});
    if (is_submitted)
        out["wrong"][submission.error.field] = submission.error.sentence;
    const auto preview = preview_broadcast(tx, broadcast, available_transports(ctx));
    out["audience"] = audience_title(localizer, broadcast.target_audience);
    out["is_enabled"] = automated.is_enabled;
    out["reach"] = preview.reach.reachable() + preview.reach.limited > 0
                       ? format_recipient_counts(localizer, broadcast.target_audience, preview.reach)
                       : "";
    out["reach_if_enabled"] =
        localizer.plural(texts::msg("If enabled, this would be sent to {n} student now."),
            texts::msg("If enabled, this would be sent to {n} students now."), preview.reach.reachable());
    out["reply_to"] = preview.example.reply_to;
    return out;
}

async::task<http::response> show_automated_messages(const site_context& ctx, const site::visitor& viewer,
    std::optional<std::int64_t> course_id, const form_submission& submission)
{
    const auto data = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) -> nlohmann::json {
        const broadcast_target target{.course_id = course_id};
        const auto courses = resolve_broadcast_target(tx, viewer, target).draft.courses;
        if (courses.empty())
            return {{"no_course", true}};
        nlohmann::json out{{"course", courses.front()}, {"lacks_mail", !ctx.bot_ctx.has_mail}};
        const auto titles = site::course_titles(tx, rights_of(viewer).editable_courses());
        out["course_title"] = site::find_course_title(titles, courses.front());
        if (titles.size() > 1)
            for (const auto& c : titles)
                out["choice"]["courses"].push_back(
                    {{"id", c.course_id}, {"option", c.title}, {"chosen", c.course_id == courses.front()}});
        out["without_account"] = without_account_json(site::page_translator(ctx.pages, viewer),
            count_students_without_account(tx, {courses.front()}), {courses.front()});
        for (const auto trigger : automation_triggers) {
            auto automated = load_automated_message(tx, courses.front(), trigger);
            if (!automated.is_enabled)
                automated.changed_by = viewer.user_id;
            out["messages"].push_back(automated_message_section(
                tx, ctx.bot_ctx, site::page_translator(ctx.pages, viewer), automated, submission));
        }
        return out;
    });
    co_return ctx.render("automated_messages", data, viewer, submission.error.empty() ? 200 : 422);
}

async::task<http::response> automated_messages_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    const auto course_id = query.id("course");
    query.reject_unread_fields();
    const form_submission no_submission;
    co_return co_await show_automated_messages(ctx, viewer, course_id, no_submission);
}

// Idempotent: a resent form stores the same values, and its recipients have already been notified.
async::task<http::response> handle_automation_form(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    form_submission submission{site::read_fields<automated_message_input>(form, {"is_offer"}), {}};
    automated_message automated;
    automated.course_id = form.id("course");
    automated.trigger = validate_trigger(submission.values.occasion, "occasion");
    automated.is_enabled = form.text("switch") == "on";
    automated.is_offer = submission.values.is_offer == "on";
    automated.changed_by = viewer.user_id;
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    submission.error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.bot_ctx.db.transact([&](db::transaction& tx) {
            // Checks the permission and the course.
            resolve_broadcast_target(tx, viewer, {.course_id = automated.course_id});
            set_automated_message(tx, ctx.bot_ctx, by, automated,
                validate_content({submission.values.subject, submission.values.text}));
        }));
    if (!submission.error.empty())
        co_return co_await show_automated_messages(ctx, viewer, automated.course_id, submission);
    co_return http::response::redirect(
        "/admin/automated-messages?course=" + std::to_string(automated.course_id) + "#" +
        submission.values.occasion);
}

} // namespace

std::vector<site::inner_route> automation_routes(const site_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/automated-messages", by(automated_messages_page)},
        {"POST", "/admin/automated-messages", by(handle_automation_form)},
    };
}

} // namespace coursegate::telegram_bot
