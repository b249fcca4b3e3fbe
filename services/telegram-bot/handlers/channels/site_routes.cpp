#include "handlers/channels/site_routes.hpp"

#include "handlers/channels/channel_status_sync.hpp"
#include "storage/channels.hpp"
#include "storage/member_lists.hpp"

#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/request_reader.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::telegram_bot {
namespace {

constexpr int channels_per_page = 100;

std::string channel_path(const base::uuid& id)
{
    return "/admin/channels/" + base::to_string(id);
}

bot bot_of_channel(const channel_context& ctx, const channel_view& channel)
{
    const auto found = std::ranges::find(ctx.bot_ctx.bots, channel.bot, &bot::name);
    return found == ctx.bot_ctx.bots.end() ? bot{} : *found;
}

// The visitor's courses that the bot serves.
std::vector<site::course_title> courses_for_bot(
    db::transaction& tx, const site::visitor& viewer, const bot& app)
{
    auto out = site::active_course_titles(tx, rights_of(viewer).editable_courses());
    std::erase_if(out, [&](const site::course_title& c) { return !app.serves_course(c.course_id); });
    return out;
}

base::uuid choose_channel_course(db::transaction& tx, const channel_context& ctx, const site::visitor& viewer,
    const site::actor& by, const channel_view& channel, std::int64_t course_id)
{
    site::require_can_edit(rights_of(viewer), course_id, "course_id");
    const auto course_choices = courses_for_bot(tx, viewer, bot_of_channel(ctx, channel));
    if (std::ranges::count(course_choices, course_id, &site::course_title::course_id) == 0)
        throw site::validation_error(
            "course_id", texts::msg("The bot in this channel is not set up for this course."));
    return connect_channel_to_course(tx, by, channel, course_id);
}

std::vector<base::uuid> parse_show_ids(const std::vector<std::string>& texts)
{
    std::vector<base::uuid> out;
    for (const auto& text : texts)
        out.push_back(site::validate_uuid(text, "show_ids"));
    return out;
}

// ---- Pages ----

nlohmann::json channel_data(db::transaction& tx, const channel_context& ctx, const channel_view& channel)
{
    auto out = site::json_of(channel);
    out.update({{"path", channel_path(channel.channel_id)},
        {"is", {{base::name_of(channel.kind), true}, {base::name_of(channel.bot_status), true}}},
        {"has_course", channel.course_id.has_value()}, {"has_buyers", channel.buyers > 0}});
    for (const auto& name : channel.missing_permissions)
        if (channel.bot_status == channel_bot_status::administrator &&
            (name == "post" ? ctx.bot_ctx.hooks.sends_posts
                            : !channel.username)) // a public channel only takes posts
            out["lacks"][name] = true;
    if (channel.course_id)
        out["course_title"] = site::find_course_title(
            site::course_titles(tx, std::vector{*channel.course_id}), *channel.course_id);
    return out;
}

http::response show_channel_page(const channel_context& ctx, std::string_view page, nlohmann::json data,
    const site::visitor& viewer, int status = 200)
{
    const auto& hooks = ctx.bot_ctx.hooks;
    data.update(
        {{"wide", true}, {"can_sell", !hooks.products_path.empty()}, {"sends_posts", hooks.sends_posts},
            {"products_path", hooks.products_path}, {"new_product_path", hooks.new_product_path}});
    return site::to_response(ctx.pages.render_content(page, data, reader_of(viewer)), status);
}

async::task<http::response> channel_list_page(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    const auto data = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        nlohmann::json out{{"has_telegram", has_verified_telegram(tx, viewer.user_id)}};
        auto channels = list_channels(tx, viewer, channels_per_page + 1, skipped);
        if (site::drop_extra_row(channels, channels_per_page))
            out["next"] = std::to_string(skipped + channels_per_page);
        out["has_channels"] = !channels.empty();
        for (const auto& c : channels)
            out["channels"].push_back(channel_data(tx, ctx, c));
        for (const auto& app : ctx.bot_ctx.bots)
            if (!app.username.empty() && !courses_for_bot(tx, viewer, app).empty())
                out["bots"].push_back(
                    {{"bot_name", app.username}, {"is_second", !channels.empty() || out.contains("bots")}});
        out["telegram_links"] = ctx.telegram_links;
        out["has_bots"] = out.contains("bots");
        return out;
    });
    co_return show_channel_page(ctx, "admin_channels", data, viewer);
}

async::task<http::response> render_channel_details(
    const channel_context& ctx, const site::visitor& viewer, base::uuid id, std::string error)
{
    const site::page_translator tr(ctx.pages, viewer);
    const auto data = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        const auto channel = load_visible_channel(tx, viewer, id);
        const auto app = bot_of_channel(ctx, channel);
        auto out = channel_data(tx, ctx, channel);
        out.update({{"error", error}, {"bot_name", app.username}, {"telegram_links", ctx.telegram_links},
            {"may_change", !channel.course_id || rights_of(viewer).can_edit(*channel.course_id)},
            {"may_give", !channel.username || channel.is_included_with_course || !channel.show_ids.empty()},
            {"may_disconnect",
                channel.buyers == 0 || channel.bot_status != channel_bot_status::administrator}});
        if (!channel.course_id) {
            for (const auto& course : courses_for_bot(tx, viewer, app))
                out["courses"].push_back(
                    {{"id", std::to_string(course.course_id)}, {"option", course.title}});
            return out;
        }
        for (const auto& show : shows_for_channel(tx, channel))
            out["shows"].push_back({{"show_id", base::to_string(show.show_id)}, {"show_title", show.title},
                {"when", tr.format_event_time(show.starts_at, {show.time_zone, !show.is_online})},
                {"is_ticked", show.is_ticked}});
        out["has_shows"] = out.contains("shows");
        out["is_in_product"] = is_channel_on_sale(tx, id);
        // Until Telegram has counted the members, the bot knows only some of them.
        if (const auto counts = count_members(tx, id); counts && counts->unidentified_member_count)
            out["member_count"] =
                tr.number(counts->identified_member_count + *counts->unidentified_member_count);
        return out;
    });
    co_return show_channel_page(ctx, "admin_channel", data, viewer, error.empty() ? 200 : 422);
}

async::task<http::response> channel_details_page(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    co_return co_await render_channel_details(ctx, viewer, site::path_uuid(request, "id"), std::string());
}

// One transaction; the field `intent` says which form was sent. A resent form stores the same again, or finds the
// channel gone.
async::task<http::response> handle_channel_form(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    const auto by = viewer.as_actor(request);
    auto next = channel_path(id);
    const auto error = co_await site::catch_form_error_text(
        ctx.pages, viewer, ctx.bot_ctx.db.transact([&](db::transaction& tx) {
            auto form = site::submitted_form(request, site::form::signed_in_limits);
            const auto channel = lock_editable_channel(tx, viewer, id);
            const auto action =
                site::validate_one_of(form.text("intent"), "intent", {"connect", "give", "disconnect"});
            if (action == "connect")
                next =
                    channel_path(choose_channel_course(tx, ctx, viewer, by, channel, form.id("course_id")));
            else if (action == "give")
                set_channel_access(tx, by, viewer, channel,
                    form.text_or("is_included_with_course", "") == "on",
                    parse_show_ids(form.checked_boxes("show-")));
            else {
                disconnect_channel(tx, by, viewer, channel);
                next = "/admin/channels";
            }
            form.reject_unread_fields();
        }));
    if (!error.empty())
        co_return co_await render_channel_details(ctx, viewer, id, error);
    co_return http::response::redirect(next);
}

// Idempotent: it only stores what Telegram reports.
async::task<http::response> handle_recheck_form(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::submitted_form(request).reject_unread_fields();
    const auto due = co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) {
        return claim_channel_checks(tx, lock_editable_channel(tx, viewer, id).channel_id);
    });
    for (const auto& c : due) {
        const bool is_answered = co_await refresh_channel_status(ctx.bot_ctx, ctx.telegram, c);
        if (!is_answered)
            co_return co_await render_channel_details(ctx, viewer, id,
                ctx.pages.text(
                    viewer.language, texts::msg("Telegram did not respond. Try again in a minute.")));
    }
    co_return http::response::redirect(channel_path(id));
}

// ---- The API ----

async::task<http::response> list_channels_route(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader query(request);
    const auto limit = query.limit(50, 200);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    auto channels = co_await ctx.bot_ctx.db.read_once(
        [&](db::transaction& tx) { return list_channels(tx, viewer, limit + 1, skipped); });
    const auto next = [&](const channel_view&) { return std::to_string(skipped + limit); };
    co_return http::response::json(
        200, site::list_response("channels", std::move(channels), limit, site::json_of<channel_view>, next));
}

async::task<http::response> get_channel_route(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader(request).reject_unread_fields();
    const auto channel = co_await ctx.bot_ctx.db.read_once(
        [&](db::transaction& tx) { return site::json_of(load_visible_channel(tx, viewer, id)); });
    co_return http::response::json(200, channel);
}

async::task<http::response> change_channel_route(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader body(request);
    const auto course_id = body.optional_integer("course_id");
    const auto is_included_with_course = body.optional_flag("is_included_with_course");
    const auto show_ids = body.optional_texts("show_ids");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            auto channel = lock_editable_channel(tx, viewer, id);
            if (course_id)
                channel = load_visible_channel(
                    tx, viewer, choose_channel_course(tx, ctx, viewer, by, channel, *course_id));
            if (is_included_with_course || show_ids)
                set_channel_access(tx, by, viewer, channel,
                    is_included_with_course.value_or(channel.is_included_with_course),
                    parse_show_ids(show_ids.value_or(channel.show_ids)));
            return site::json_response(
                200, site::json_of(load_visible_channel(tx, viewer, channel.channel_id)));
        });
}

async::task<http::response> disconnect_channel_route(
    const channel_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::body_reader(request).reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            disconnect_channel(tx, by, viewer, lock_editable_channel(tx, viewer, id));
            return site::stored_response{204, ""};
        });
}

} // namespace

std::vector<site::inner_route> channel_routes(const channel_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/admin/channels", by(channel_list_page)},
        {"GET", "/admin/channels/{id}", by(channel_details_page)},
        {"POST", "/admin/channels/{id}", by(handle_channel_form)},
        {"POST", "/admin/channels/{id}/check", by(handle_recheck_form)},
        {"GET", "/v1/channels", by(list_channels_route)},
        {"GET", "/v1/channels/{id}", by(get_channel_route)},
        {"PATCH", "/v1/channels/{id}", by(change_channel_route)},
        {"DELETE", "/v1/channels/{id}", by(disconnect_channel_route)},
    };
}

} // namespace coursegate::telegram_bot
