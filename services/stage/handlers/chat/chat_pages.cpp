// The chat on pages: its part, its own page for browsers without scripts, its forms and its download.
// live_chat.js sends the same forms with the field `script`, and gets JSON.
#include "handlers/chat/routes.hpp"
#include "storage/chat/moderation.hpp"
#include "storage/streams/streams.hpp"

#include "coursegate/site/audit.hpp"
#include "coursegate/site/csv_response.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/validation.hpp"

#include <functional>
#include <memory>
#include <set>

namespace coursegate::stage {
namespace {

constexpr int export_chunk_messages = 1000;

std::string format_tip(const nlohmann::json& message, std::string_view language)
{
    const auto& tip = message.at("tip");
    if (tip.is_null())
        return {};
    const auto currency = base::parse_currency(tip.at("currency").get<std::string>()).value();
    return base::format_money(
        base::parse_money(tip.at("amount").get<std::string>(), currency).value(), language);
}

std::string format_sender_name(const context& ctx, const nlohmann::json& row, std::string_view language)
{
    if (row.at("name").is_string())
        return row.at("name").get<std::string>();
    return ctx.pages.text(language, texts::msg("Viewer {speaker}"), {{"speaker", row.at("speaker").dump()}});
}

nlohmann::json chat_bans_view(
    db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer)
{
    auto bans = site::json_of(list_chat_bans(tx, stream.course_id));
    for (auto& ban : bans)
        ban["sender_name"] = format_sender_name(ctx, ban, viewer.language);
    return {{"any_bans", !bans.empty()}, {"bans", bans}};
}

async::task<http::response> render_chat_page(
    const context& ctx, http::request& request, const visitor& viewer, std::string error)
{
    const auto data = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto stream = require_stream(tx, require_participant(tx, request, viewer).show_id);
        nlohmann::json out{{"title", stream.title}, {"path", stream.viewer_page_path()}};
        std::vector<std::string> unused;
        add_chat_data(tx, ctx, stream, viewer, out, unused);
        out["chat"].update({{"is_standalone", true}, {"error", error}});
        return out;
    });
    co_return to_response(
        ctx.pages.render_content("live_chat", data, reader_of(viewer)), error.empty() ? 200 : 422);
}

// Chat batches are shared with viewers and hold no user ids. So a sender's link has the message's number, and this
// route redirects staff to the student's page.
async::task<http::response> redirect_to_sender(
    const context& ctx, http::request& request, const visitor& viewer)
{
    const auto number = site::query_reader(request).required_id("sender");
    const auto user_id = co_await ctx.db.snapshot([&](db::transaction& tx) {
        const auto stream = require_stream(tx, site::path_uuid(request, "id"));
        if (!site::rights_of(viewer, site::right::students).can_view(stream.course_id))
            throw site::not_found("Event not found.");
        return message_sender(tx, stream, number);
    });
    co_return http::response::redirect("/admin/students/" + base::to_string(user_id));
}

async::task<http::response> chat_page(const context& ctx, http::request& request, const visitor& viewer)
{
    if (request.query.get("sender"))
        return redirect_to_sender(ctx, request, viewer);
    return render_chat_page(ctx, request, viewer, "");
}

using chat_action = nlohmann::json (*)(
    db::transaction&, const context&, const http::request&, const visitor&, site::form&);

// Runs `action` in one transaction. Idempotent, because the page retries a form that got no response.
async::task<http::response> handle_chat_form(
    chat_action action, const context& ctx, http::request& request, const visitor& viewer)
{
    auto form = site::submitted_form(request);
    const bool is_script = form.text_if_sent("script").has_value();
    nlohmann::json result;
    const auto error =
        co_await site::catch_form_error_text(ctx.pages, viewer, ctx.db.transact([&](db::transaction& tx) {
            result = action(tx, ctx, request, viewer, form);
            form.reject_unread_fields();
        }));
    if (is_script)
        co_return http::response::json(200, error.empty() ? result : nlohmann::json{{"error", error}});
    if (!error.empty())
        co_return co_await render_chat_page(ctx, request, viewer, error);
    co_return http::response::redirect("/live/" + base::to_string(site::path_uuid(request, "id")) + "/chat");
}

nlohmann::json submit_message_form(db::transaction& tx, const context&, const http::request& request,
    const visitor& viewer, site::form& form)
{
    const auto by = require_participant(tx, request, viewer);
    return {{"message", add_chat_message(tx, by, form.text("text"),
                            site::validate_uuid(form.text("idempotency_key"), "idempotency_key"))}};
}

nlohmann::json submit_reaction_form(db::transaction& tx, const context&, const http::request& request,
    const visitor& viewer, site::form& form)
{
    std::vector<std::int64_t> counts;
    for (const auto* kind : reaction_kinds)
        counts.push_back(site::validate_number(form.text_or(kind, "0"), kind, 0, max_reactions));
    add_reactions(tx, require_participant(tx, request, viewer), counts,
        site::validate_uuid(form.text("idempotency_key"), "idempotency_key"));
    return nlohmann::json::object();
}

// The pressed button names the action. The script gets the course's bans as HTML.
nlohmann::json submit_moderation_form(db::transaction& tx, const context& ctx, const http::request& request,
    const visitor& viewer, site::form& form)
{
    const auto stream = stream_for_moderation(tx, request, viewer);
    const auto by = viewer.as_actor(request);
    if (form.text_if_sent("hide"))
        hide_message(tx, by, stream, form.id("hide"));
    else if (form.text_if_sent("pin"))
        pin_message(tx, by, stream, form.id("pin"));
    else if (form.text_if_sent("unpin"))
        pin_message(tx, by, stream, std::nullopt);
    else if (form.text_if_sent("ban"))
        ban_sender(tx, by, stream, form.id("ban"));
    else if (const auto ban_id = form.text_if_sent("lift"))
        lift_ban(tx, by, stream, site::validate_uuid(*ban_id, "lift"));
    else
        set_chat_rules(tx, by, stream,
            site::validate_number(
                form.text("slow_mode_seconds"), "slow_mode_seconds", 0, max_slow_mode_seconds),
            form.text_if_sent("is_questions_only").has_value());
    return {{"bans", ctx.pages.render_partial(
                         "live_chat_bans", chat_bans_view(tx, ctx, stream, viewer), reader_of(viewer))}};
}

// The rows after message `*after`, which is advanced.
async::task<site::csv_chunk> next_chat_export_chunk(
    const context& ctx, base::uuid show_id, std::string language, std::shared_ptr<std::int64_t> after)
{
    const auto found = co_await ctx.db.read_once(
        [&](db::transaction& tx) { return list_messages_after(tx, show_id, *after, export_chunk_messages); });
    const site::csv_writer csv(language);
    site::csv_chunk out{"", found.size() < export_chunk_messages};
    for (const auto& message : found) {
        *after = message.at("number").get<std::int64_t>();
        out.rows += csv.format_row({std::to_string(*after), message.value("sent_at", ""),
            format_sender_name(ctx, message, language), message.at("is_staff").dump(),
            message.value("text", ""), format_tip(message, language), message.at("is_hidden").dump()});
    }
    co_return out;
}

async::task<http::response> download_chat(const context& ctx, http::request& request, const visitor& viewer)
{
    const auto stream = co_await ctx.db.transact([&](db::transaction& tx) {
        auto out = stream_for_staff_view(tx, viewer, site::path_uuid(request, "id"));
        site::require_can_view(site::rights_of(viewer, site::right::students), out.course_id, "id");
        site::write_audit(tx, "stage", viewer.as_actor(request), "stream.chat_download", out.audit_target(),
            nullptr, nlohmann::json::object());
        return out;
    });
    std::vector<std::string> headings;
    for (const auto heading : {texts::msg("Message number"), texts::msg("Time"), texts::msg("Name"),
             texts::msg("Course team"), texts::msg("Chat message"), texts::msg("Tips"), texts::msg("Hidden")})
        headings.push_back(ctx.pages.text(viewer.language, heading));
    co_return site::csv_stream("chat-" + std::to_string(stream.number) + ".csv",
        site::csv_writer(viewer.language).format_row(headings),
        std::bind_front(next_chat_export_chunk, std::cref(ctx), stream.show_id, viewer.language,
            std::make_shared<std::int64_t>(0)));
}

} // namespace

void add_chat_data(db::transaction& tx, const context& ctx, const stream& stream, const visitor& viewer,
    nlohmann::json& data, std::vector<std::string>& scripts)
{
    const auto participant = find_participant(tx, stream, viewer);
    if (!participant)
        return;
    auto chat = load_chat_snapshot(tx, *participant);
    for (auto& message : chat["messages"])
        message.update({{"sender_name", format_sender_name(ctx, message, viewer.language)},
            {"sum", format_tip(message, viewer.language)},
            {"has_contact", message.at("is_staff") == false &&
                                (message.at("tip").is_null() || message.at("name").is_string())}});
    const auto rights = site::rights_of(viewer, site::right::students);
    const int slow_mode_seconds = chat["rules"].value("slow_mode_seconds", 0);
    chat.update({{"show", base::to_string(stream.show_id)},
        {"idempotency_key", base::to_string(base::new_uuid())}, {"is_host", participant->is_staff},
        {"is_slow", slow_mode_seconds > 0}, {"may_moderate", rights.can_edit(stream.course_id)},
        {"blank", {{"sender_name", ""}, {"text", ""}, {"sum", ""}, {"number", 0}, {"is_staff", false},
                      {"speaker", "#"}}},
        {"error", ""}, {"links_senders", rights.can_view(stream.course_id) && !viewer.is_in_mini_app()},
        {"may_download", rights.can_view(stream.course_id) &&
                             site::rights_of(viewer, site::right::exports).can_view(stream.course_id)}});
    if (rights.can_edit(stream.course_id)) {
        chat.update(chat_bans_view(tx, ctx, stream, viewer));
        for (const int seconds : std::set{0, 10, 30, 60, 300, slow_mode_seconds})
            chat["slow_mode_options"].push_back({{"seconds", seconds}, {"is_off", seconds == 0},
                {"is_chosen", seconds == slow_mode_seconds}});
    }
    data["chat"] = std::move(chat);
    scripts.push_back(ctx.pages.asset_path("live_chat.js"));
}

std::vector<site::inner_route> chat_page_routes(const context& ctx)
{
    const auto by = site::with_context(ctx);
    const auto form = [&ctx](chat_action action) {
        return std::bind_front(handle_chat_form, action, std::cref(ctx));
    };
    return {
        {"GET", "/live/{id}/chat", by(chat_page)},
        {"POST", "/live/{id}/chat", form(submit_message_form)},
        {"POST", "/live/{id}/reactions", form(submit_reaction_form)},
        {"POST", "/admin/events/{id}/live/chat", form(submit_moderation_form)},
        {"GET", "/admin/events/{id}/live/chat/csv", by(download_chat)},
    };
}

} // namespace coursegate::stage
