#include "handlers/broadcasts/broadcast_actions.hpp"

#include "coursegate/site/choice.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/text_validation.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

void send_to_due_recipients(db::transaction& tx, const bot_context& ctx, const automated_message& a)
{
    if (is_course_archived(tx, a.course_id)) // its progress is no longer synced
        return;
    const auto writer = find_student_by_id(tx, a.changed_by);
    auto b = as_broadcast(ctx, a, (writer ? writer->locale : texts::user_locale{}).language);
    b.id = base::new_uuid();
    if (preview_broadcast(tx, b, available_transports(ctx)).reach.reachable() > 0)
        send_broadcast(tx, ctx, {}, std::move(b));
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
    auto older_name = terms;
    std::ranges::replace(older_name, ':', '_');
    return parse_audience(older_name).value_or(audience{audience::kind::filtered, 0, terms});
}

base::time_point validate_send_time(base::time_point t, const std::string& field)
{
    if (t <= base::now() || t > base::now() + std::chrono::days(90))
        throw site::validation_error(field, texts::say("Select a time within the next 90 days."));
    return t;
}

audience::kind validate_trigger(std::string_view name, const std::string& field)
{
    return site::validate_choice_among<audience::kind>(
        name, field, {automation_triggers.begin(), automation_triggers.end()});
}

targeted_draft resolve_broadcast_target(
    db::transaction& tx, const site::visitor& who, const broadcast_target& target)
{
    const auto may = rights_of(who);
    auto wanted = may.editable_courses();
    if (target.course_id) {
        site::require_can_edit(may, *target.course_id, "course_id");
        wanted = std::vector{*target.course_id};
    }
    targeted_draft out;
    auto& b = out.draft;
    b.to = target.to;
    b.written_by = who.user_id;
    const auto titles = site::course_titles(tx, wanted);
    for (const auto& c : titles)
        b.courses.push_back(c.course_id);
    if (target.course_id && b.courses.empty())
        throw site::request_error(
            site::error_kind::not_found, site::slug::course_not_found, "Course not found.", "course_id");
    if (target.student) {
        out.reader = find_recipient_profile(tx, *target.student, b.courses, who.user_id, may.changes_all);
        if (!out.reader)
            throw site::not_found("Student not found.", "user_id");
        b.to = {audience::kind::one, 0};
        b.student = target.student;
        b.courses = {out.reader->course_id};
    }
    else if (!b.courses.empty()) {
        b.filter = site::require_audience(tx, who,
            {site::parse_audience_terms(to_string(b.to), "audience"), target.course_id},
            site::audience_use::message);
        std::erase_if(b.courses, [&](auto c) { return !std::ranges::binary_search(b.filter->courses(), c); });
    }
    for (const auto course_id : b.courses)
        b.course_title += (b.course_title.empty() ? "" : ", ") + site::find_course_title(titles, course_id);
    return out;
}

void send_broadcast(db::transaction& tx, const bot_context& ctx, const site::actor& by, broadcast b)
{
    save_broadcast_draft(tx, b);
    if (start_broadcast(tx, by, b) && !b.send_at)
        snapshot_recipients(tx, b, available_transports(ctx));
}

broadcast load_visible_broadcast(db::transaction& tx, const site::visitor& who, const base::uuid& id)
{
    const auto may = rights_of(who);
    const auto found = find_broadcast(tx, id);
    if (!found || found->state == broadcast_state::draft ||
        !std::ranges::all_of(found->courses, [&](auto c) { return may.can_view(c); }) ||
        !(may.sees_all || has_rights_for_broadcast(tx, who.user_id, id)))
        throw site::not_found("Broadcast not found.", "id");
    return *found;
}

bool can_stop_broadcast(const site::staff_rights& may, const broadcast& b)
{
    return std::ranges::all_of(b.courses, [&](auto c) { return may.can_edit(c); });
}

void authorize_and_stop(
    db::transaction& tx, const site::visitor& who, const site::actor& by, const base::uuid& id)
{
    const auto b = load_visible_broadcast(tx, who, id);
    for (const auto course_id : b.courses)
        site::require_can_edit(rights_of(who), course_id, "id");
    stop_broadcast(tx, by, b);
}

broadcast as_broadcast(const bot_context& ctx, const automated_message& a, std::string_view language)
{
    const auto ready = default_message(ctx.texts, a.who, language);
    broadcast out;
    out.courses = {a.course_id};
    out.to = {a.who, 0};
    out.subject = a.subject.value_or(ready.subject);
    out.text = a.text.value_or(ready.text);
    out.is_offer = a.is_offer;
    out.is_automatic = true;
    out.written_by = a.changed_by;
    return out;
}

void set_automated_message(db::transaction& tx, const bot_context& ctx, const site::actor& by,
    automated_message a, const message_content& content)
{
    const auto ready = default_message(ctx.texts, a.who, "en");
    const auto in_english = translate_default_text(ctx.texts, content, "en");
    a.subject = in_english.subject == ready.subject ? std::nullopt : std::optional(content.subject);
    a.text = in_english.text == ready.text ? std::nullopt : std::optional(content.text);
    save_automated_message(tx, by, a);
    if (a.is_enabled)
        send_to_due_recipients(tx, ctx, a);
}

async::task<void> send_automated_messages(bot_context& ctx)
{
    while (true) {
        // Taken in a transaction of its own, so that a message that fails does not stay first in line.
        const auto due = co_await ctx.db.transact(claim_due_automated_message);
        if (!due)
            co_return;
        co_await ctx.db.transact([&](db::transaction& tx) {
            if (const auto a = load_automated_message(tx, due->course_id, due->who); a.is_enabled)
                send_to_due_recipients(tx, ctx, a);
        });
    }
}

} // namespace coursegate::telegram_bot
