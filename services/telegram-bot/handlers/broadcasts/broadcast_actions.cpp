#include "handlers/broadcasts/broadcast_actions.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

void send_to_due_recipients(db::transaction& tx, const bot_context& ctx, const automated_message& automated)
{
    if (is_course_archived(tx, automated.course_id)) // its progress is no longer synced
        return;
    const auto writer = find_student_by_id(tx, automated.changed_by);
    auto broadcast = as_broadcast(ctx, automated, (writer ? writer->locale : texts::user_locale{}).language);
    broadcast.id = base::new_uuid();
    if (preview_broadcast(tx, broadcast, available_transports(ctx)).reach.reachable() > 0)
        send_broadcast(tx, ctx, {}, std::move(broadcast));
}

} // namespace

transports available_transports(const bot_context& ctx, const std::string& preferred)
{
    transports out{{}, ctx.has_mail};
    for (const auto& b : ctx.bots)
        out.bots.insert(b.name == preferred ? out.bots.begin() : out.bots.end(), b.name);
    return out;
}

audience validate_audience(std::string_view name, const std::string& field)
{
    const auto terms = site::to_string(site::parse_audience_terms(name, field));
    if (terms.empty() || terms == "students")
        return {};
    auto name_with_underscore = terms;
    std::ranges::replace(name_with_underscore, ':', '_');
    return parse_audience(name_with_underscore).value_or(audience{audience::kind::filtered, 0, terms});
}

base::time_point validate_send_time(base::time_point time, const std::string& field)
{
    if (time <= base::now() || time > base::now() + std::chrono::days(90))
        throw site::validation_error(field, texts::msg("Select a time within the next 90 days."));
    return time;
}

audience::kind validate_trigger(std::string_view name, const std::string& field)
{
    return site::validate_choice_among<audience::kind>(
        name, field, {automation_triggers.begin(), automation_triggers.end()});
}

targeted_draft resolve_broadcast_target(
    db::transaction& tx, const site::visitor& viewer, const broadcast_target& target)
{
    const auto rights = rights_of(viewer);
    auto course_ids = rights.editable_courses();
    if (target.course_id) {
        site::require_can_edit(rights, *target.course_id, "course_id");
        course_ids = std::vector{*target.course_id};
    }
    targeted_draft out;
    auto& broadcast = out.draft;
    broadcast.target_audience = target.target_audience;
    broadcast.written_by = viewer.user_id;
    const auto titles = site::course_titles(tx, course_ids);
    for (const auto& c : titles)
        broadcast.courses.push_back(c.course_id);
    if (target.course_id && broadcast.courses.empty())
        throw site::request_error(
            site::error_kind::not_found, site::slug::course_not_found, "Course not found.", "course_id");
    if (target.student) {
        out.profile = find_recipient_profile(
            tx, *target.student, broadcast.courses, viewer.user_id, rights.changes_all);
        if (!out.profile)
            throw site::not_found("Student not found.", "user_id");
        broadcast.target_audience = {audience::kind::one, 0};
        broadcast.student = target.student;
        broadcast.courses = {out.profile->course_id};
    }
    else if (!broadcast.courses.empty()) {
        broadcast.filter = site::require_audience(tx, viewer,
            {site::parse_audience_terms(to_string(broadcast.target_audience), "audience"), target.course_id},
            site::audience_use::message);
        std::erase_if(broadcast.courses,
            [&](auto c) { return !std::ranges::binary_search(broadcast.filter->courses(), c); });
    }
    for (const auto course_id : broadcast.courses)
        broadcast.course_title +=
            (broadcast.course_title.empty() ? "" : ", ") + site::find_course_title(titles, course_id);
    return out;
}

void send_broadcast(db::transaction& tx, const bot_context& ctx, const site::actor& by, broadcast broadcast)
{
    save_broadcast_draft(tx, broadcast);
    if (start_broadcast(tx, by, broadcast) && !broadcast.send_at)
        snapshot_recipients(tx, broadcast, available_transports(ctx));
}

broadcast load_visible_broadcast(db::transaction& tx, const site::visitor& viewer, const base::uuid& id)
{
    const auto rights = rights_of(viewer);
    const auto found = find_broadcast(tx, id);
    if (!found || found->state == broadcast_state::draft ||
        !std::ranges::all_of(found->courses, [&](auto c) { return rights.can_view(c); }) ||
        !(rights.sees_all || has_rights_for_broadcast(tx, viewer.user_id, id)))
        throw site::not_found("Broadcast not found.", "id");
    return *found;
}

bool can_stop_broadcast(const site::staff_rights& rights, const broadcast& broadcast)
{
    return std::ranges::all_of(broadcast.courses, [&](auto c) { return rights.can_edit(c); });
}

void authorize_and_stop(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const base::uuid& id)
{
    const auto broadcast = load_visible_broadcast(tx, viewer, id);
    for (const auto course_id : broadcast.courses)
        site::require_can_edit(rights_of(viewer), course_id, "id");
    stop_broadcast(tx, by, broadcast);
}

broadcast as_broadcast(const bot_context& ctx, const automated_message& automated, std::string_view language)
{
    const auto defaults = default_message(ctx.texts, automated.trigger, language);
    broadcast out;
    out.courses = {automated.course_id};
    out.target_audience = {automated.trigger, 0};
    out.subject = automated.subject.value_or(defaults.subject);
    out.text = automated.text.value_or(defaults.text);
    out.is_offer = automated.is_offer;
    out.is_automatic = true;
    out.written_by = automated.changed_by;
    return out;
}

void set_automated_message(db::transaction& tx, const bot_context& ctx, const site::actor& by,
    automated_message automated, const message_content& content)
{
    const auto defaults = default_message(ctx.texts, automated.trigger, "en");
    const auto in_english = translate_default_text(ctx.texts, content, "en");
    automated.subject =
        in_english.subject == defaults.subject ? std::nullopt : std::optional(content.subject);
    automated.text = in_english.text == defaults.text ? std::nullopt : std::optional(content.text);
    save_automated_message(tx, by, automated);
    if (automated.is_enabled)
        send_to_due_recipients(tx, ctx, automated);
}

async::task<void> send_automated_messages(bot_context& ctx)
{
    while (true) {
        // The claim has its own transaction, so that a message that fails does not block the others.
        const auto due = co_await ctx.db.transact(claim_due_automated_message);
        if (!due)
            co_return;
        co_await ctx.db.transact([&](db::transaction& tx) {
            if (const auto a = load_automated_message(tx, due->course_id, due->trigger); a.is_enabled)
                send_to_due_recipients(tx, ctx, a);
        });
    }
}

} // namespace coursegate::telegram_bot
