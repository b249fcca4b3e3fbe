// The form for a message to one person or an audience. "Send" and "Schedule" accept only the previewed content.
#include "handlers/broadcasts/audience_picker.hpp"
#include "handlers/broadcasts/broadcast_actions.hpp"
#include "handlers/broadcasts/message_formatting.hpp"
#include "handlers/broadcasts/site_routes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/form_fields.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/time_input.hpp"
#include "coursegate/site/validation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

struct compose_form
{
    std::string audience, course, student, subject, text, is_offer, send_at, time_zone, repeat;

    site::time_input time() const
    {
        return {send_at, time_zone, base::find_enum<site::time_occurrence>(repeat)};
    }
};
BOOST_DESCRIBE_STRUCT(
    compose_form, (), (audience, course, student, subject, text, is_offer, send_at, time_zone, repeat))

namespace {

broadcast_target parse_target(const compose_form& submitted)
{
    broadcast_target out{validate_audience(submitted.audience, "audience")};
    if (!submitted.course.empty())
        out.course_id = site::validate_stepik_id(submitted.course, "course");
    if (!submitted.student.empty())
        out.student = site::validate_uuid(submitted.student, "student");
    return out;
}

// Throws site::request_error as validate_content does.
void validate_and_set_content(broadcast& broadcast, const compose_form& submitted)
{
    const auto content = validate_content({submitted.subject, submitted.text});
    broadcast.subject = content.subject;
    broadcast.text = content.text;
    broadcast.is_offer = submitted.is_offer == "on";
}

// The form carries the digest of the message that its preview shows.
std::string content_digest(const broadcast& broadcast)
{
    return base::to_hex(
        base::sha256(broadcast.subject + "\n" + broadcast.text + (broadcast.is_offer ? "\n1" : "\n0")));
}

nlohmann::json audience_chips(
    const texts::localizer& localizer, const compose_form& submitted, const audience& selected)
{
    std::vector<audience> audiences{{}, {audience::kind::filtered, 0, "contacts"}};
    for (const auto trigger : automation_triggers)
        audiences.push_back({trigger, 0});
    auto out = nlohmann::json::array();
    if (std::ranges::find(audiences, selected) == audiences.end())
        return out; // the audience was chosen in the list of contacts
    for (const auto& a : audiences)
        out.push_back({{"chip", audience_title(localizer, a)}, {"chosen", a == selected},
            {"path", "/admin/new-message?audience=" + to_string(a) +
                         "&course=" + base::percent_encode(submitted.course)}});
    return out;
}

nlohmann::json preview_json(
    const bot_context& ctx, const texts::localizer& localizer, const broadcast& broadcast, recipient example)
{
    example.locale = localizer.language();
    const auto personalized = personalize_broadcast(ctx, broadcast, example);
    return {{"heading", personalized.heading}, {"body", personalized.body.html},
        {"button", personalized.button}, {"reply_hint", personalized.reply_hint},
        {"digest", content_digest(broadcast)},
        {"is_default_text", translate_default_text(ctx.texts, {"", broadcast.text}, "en") !=
                                translate_default_text(ctx.texts, {"", broadcast.text}, "ru")}};
}

// What the form's page shows beside the typed values.
struct form_state
{
    bool is_new = false;      // the content is not chosen yet
    bool has_changed = false; // "Send" was pressed for content that differs from the preview
    std::string time_error{};
};

nlohmann::json compose_form_data(db::transaction& tx, const site_context& ctx, const site::visitor& viewer,
    compose_form submitted, form_state state)
{
    const site::page_translator tr(ctx.pages, viewer);
    auto [broadcast, profile] = resolve_broadcast_target(tx, viewer, parse_target(submitted));
    if (broadcast.courses.empty())
        return {{"no_course", true}};
    const auto trigger =
        profile ? profile->need.value_or(audience::kind::everybody) : broadcast.target_audience.segment;
    if (state.is_new) {
        auto defaults = default_message(ctx.bot_ctx.texts, trigger, tr.language());
        submitted.subject = std::move(defaults.subject);
        submitted.text = std::move(defaults.text);
    }
    auto data = site::json_of(submitted);
    try {
        if (!state.is_new || is_automation_trigger(trigger))
            validate_and_set_content(broadcast, submitted);
    }
    catch (const site::request_error& error) {
        data["wrong"][error.field()] = site::form_error_text(ctx.pages, tr.language(), error);
    }
    const auto preview = preview_broadcast(tx, broadcast, available_transports(ctx.bot_ctx));
    if (!broadcast.text.empty())
        data["preview"] = preview_json(ctx.bot_ctx, tr, broadcast, preview.example);
    if (const auto reachable = preview.reach.reachable(); !broadcast.text.empty() && reachable > 0)
        data["send"] =
            broadcast.target_audience.segment == audience::kind::filtered
                ? tr.plural(
                      texts::msg("Send to {n} recipient"), texts::msg("Send to {n} recipients"), reachable)
                : tr.plural(texts::msg("Send to {n} student"), texts::msg("Send to {n} students"), reachable);
    // A rejected form keeps its time.
    const bool has_schedule = !broadcast.text.empty() || !submitted.time_zone.empty();
    data["has_schedule"] = has_schedule;
    if (submitted.time_zone.empty())
        submitted.time_zone = viewer.time_zone;
    if (has_schedule)
        data.update(site::time_choices(tr, submitted.time()));
    if (!state.time_error.empty())
        data["wrong"]["send_at"] = state.time_error;
    data["is_scheduling"] = !submitted.send_at.empty() || !state.time_error.empty();
    data["has_changed"] = state.has_changed;
    data["reach"] = format_recipient_counts(tr, broadcast.target_audience, preview.reach);
    data["without_account"] = without_account_json(tr, preview.without_account, broadcast.courses);
    data["lacks_mail"] = !ctx.bot_ctx.has_mail;
    data["has_unreachable"] = preview.reach.unreachable > 0 && ctx.bot_ctx.has_mail;
    data["has_limited"] = preview.reach.limited > 0;
    data["daily_limit"] = daily_cold_message_limit;
    if (preview.reach.notified_before > 0)
        data["notified_before"] =
            tr.plural(texts::msg("{n} of them has already received a message about this."),
                texts::msg("{n} of them have already received a message about this."),
                preview.reach.notified_before);
    data["reply_to"] = preview.example.reply_to;
    data["course_title"] = broadcast.course_title;
    data["nonce"] = base::to_string(base::new_uuid());
    if (profile) {
        data["recipient"] = {
            {"path", "/admin/students/" + base::to_string(*broadcast.student)}, {"person", profile->name}};
        return data;
    }
    data["chips"] = audience_chips(tr, submitted, broadcast.target_audience);
    data["has_chips"] = !data["chips"].empty();
    data["audience_title"] = audience_title(tr, broadcast);
    data["list_path"] =
        "/admin/students?" +
        site::to_query_string({site::parse_audience_terms(to_string(broadcast.target_audience), "audience"),
            parse_target(submitted).course_id});
    if (const auto titles = site::course_titles(tx, rights_of(viewer).editable_courses()); titles.size() > 1)
        for (const auto& c : titles)
            data["choice"]["courses"].push_back({{"id", c.course_id}, {"option", c.title},
                {"chosen", std::to_string(c.course_id) == submitted.course}});
    return data;
}

async::task<http::response> render_compose_form(
    const site_context& ctx, const site::visitor& viewer, compose_form submitted, form_state state)
{
    const auto data = co_await ctx.bot_ctx.db.snapshot(
        [&](db::transaction& tx) { return compose_form_data(tx, ctx, viewer, submitted, state); });
    co_return ctx.render("compose", data, viewer, data.contains("wrong") ? 422 : 200);
}

async::task<http::response> compose_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    compose_form submitted;
    submitted.audience = query.text("audience").value_or(query.text("show").value_or(""));
    submitted.course = query.text("course").value_or("");
    submitted.student = query.text("student").value_or("");
    query.reject_unread_fields();
    const form_state state{.is_new = true};
    co_return co_await render_compose_form(ctx, viewer, submitted, state);
}

// The field "nonce" is the broadcast's id, so a form that is sent twice, also after a crash, leads to the same
// broadcast.
async::task<http::response> handle_compose_form(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    auto form = site::submitted_form(request, site::form::signed_in_limits);
    const auto submitted =
        site::read_fields<compose_form>(form, {"is_offer", "send_at", "time_zone", "repeat"});
    const auto id = site::validate_uuid(form.text("nonce"), "nonce");
    const auto sent = form.text_if_sent("send"); // each button has the digest as its value
    const auto scheduled = form.text_if_sent("schedule");
    const auto previewed = scheduled ? scheduled : sent;
    form.reject_unread_fields();
    form_state state;
    if (!previewed)
        co_return co_await render_compose_form(ctx, viewer, submitted, state);
    const auto by = viewer.as_actor(request);
    const auto error =
        co_await site::catch_form_error(ctx.pages, viewer, ctx.bot_ctx.db.transact([&](db::transaction& tx) {
            auto broadcast = resolve_broadcast_target(tx, viewer, parse_target(submitted)).draft;
            validate_and_set_content(broadcast, submitted);
            broadcast.id = id;
            state.has_changed = content_digest(broadcast) != *previewed;
            if (state.has_changed || broadcast.courses.empty() || find_broadcast(tx, id))
                return;
            if (scheduled)
                broadcast.send_at =
                    validate_send_time(site::validate_time_input(submitted.time(), "send_at"), "send_at");
            else if (!submitted.send_at.empty())
                throw site::validation_error(
                    "send_at", texts::msg("Select “Schedule”, or clear the time to send the message now."));
            send_broadcast(tx, ctx.bot_ctx, by, std::move(broadcast));
        }));
    if (error.field == "send_at")
        state.time_error = error.sentence;
    if (!error.empty() || state.has_changed)
        co_return co_await render_compose_form(ctx, viewer, submitted, state);
    co_return http::response::redirect("/admin/messages/" + base::to_string(id));
}

} // namespace

std::vector<site::inner_route> compose_routes(const site_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {{"GET", "/admin/new-message", by(compose_page)},
        {"POST", "/admin/new-message", by(handle_compose_form)}};
}

} // namespace coursegate::telegram_bot
