// The pages and the API of channel members. Each write is one transaction and is idempotent.
#include "handlers/members/site_routes.hpp"

#include "storage/member_lists.hpp"

#include "coursegate/site/audience.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/contact_links.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/idempotency.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/page_translator.hpp"
#include "coursegate/site/pagination.hpp"
#include "coursegate/site/validation.hpp"

#include <optional>
#include <string>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

constexpr int members_per_page = 50;

async::task<nlohmann::json> read_own_channels(
    const site_context& ctx, const site::visitor& viewer, bool is_page)
{
    co_return co_await ctx.bot_ctx.db.transact([&](db::transaction& tx) {
        schedule_invite_link_checks(tx, viewer.user_id);
        const auto account = find_student_by_id(tx, viewer.user_id);
        const site::page_translator tr(ctx.pages, viewer);
        nlohmann::json out{
            {"has_telegram", account && account->telegram_id != 0}, {"channels", nlohmann::json::array()}};
        for (const auto& channel : list_own_channels(tx, viewer.user_id)) {
            auto& row = out["channels"].emplace_back(site::json_of(channel));
            if (is_page)
                row.update({{"is_" + std::string(base::name_of(channel.status)), true},
                    {"ends", channel.until ? tr.format_expiry(*channel.until) : ""}});
        }
        return out;
    });
}

// With ?item=: the fragment for the confirmation page, or 204 if the person does not have that channel.
async::task<http::response> own_channels_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    auto data = co_await read_own_channels(ctx, viewer, /*is_page=*/true);
    if (const auto item = request.query.get("item")) {
        for (auto& channel : data["channels"])
            if (channel["channel_id"] == *item) {
                channel["has_telegram"] = data["has_telegram"];
                co_return site::to_response(
                    ctx.pages.render_content("order_channel", channel, reader_of(viewer)));
            }
        co_return http::response::text(204, "");
    }
    data["is_one"] = data["channels"].size() == 1;
    data["none"] = data["channels"].empty();
    co_return site::to_response(ctx.pages.render_content("own_channels", data, reader_of(viewer)));
}

async::task<http::response> own_channels_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    site::query_reader(request).reject_unread_fields();
    const auto channels = co_await read_own_channels(ctx, viewer, /*is_page=*/false);
    co_return http::response::json(200, channels);
}

// Another author's channel is not found, like one that does not exist.
member_counts load_visible_member_counts(
    db::transaction& tx, const site::visitor& viewer, const base::uuid& channel_id)
{
    const auto counts = count_members(tx, channel_id);
    if (!counts || !rights_of(viewer).can_view(counts->course_id))
        throw site::not_found("Channel not found.", "id");
    return *counts;
}

nlohmann::json members_json(db::transaction& tx, const site::visitor& viewer, const base::uuid& id,
    int skipped, int limit, bool with_links = false)
{
    auto out = site::json_of(load_visible_member_counts(tx, viewer, id));
    const auto members = list_members(tx, id, skipped, limit + 1);
    const auto links =
        with_links ? site::contact_links(tx, viewer, members, &listed_member::user_id, site::right::sales)
                   : site::contact_links();
    const auto shape = [&](const listed_member& member) {
        auto item = site::json_of(member);
        if (with_links)
            links.add_to(
                item, member.user_id, member.name.empty() ? std::to_string(member.telegram_id) : member.name);
        return item;
    };
    const auto next = [&](const listed_member&) { return std::to_string(skipped + limit); };
    out.update(site::list_response("members", members, limit, shape, next));
    return out;
}

async::task<http::response> members_page(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    auto data = co_await ctx.bot_ctx.db.snapshot([&](db::transaction& tx) {
        auto out = members_json(tx, viewer, id, skipped, members_per_page, /*with_links=*/true);
        out["audience_actions"] =
            site::audience_actions(tx, viewer, "channel_members:" + base::to_string(id));
        if (auto& actions = out["audience_actions"];
            !actions.is_null() && has_members_without_account(tx, id))
            actions["can_download"] = false; // an export of contacts would omit them
        return out;
    });
    data["channel_id"] = base::to_string(id);
    data["may_change"] = rights_of(viewer).can_edit(data["course_id"]);
    data["has_pending_removals"] = data["pending_removal_count"] > 0;
    data["has_join_requests"] = data["join_request_count"] > 0;
    data["is_counted"] = !data["unidentified_member_count"].is_null();
    for (auto& m : data["members"])
        m["is_" + m["status"].get<std::string>()] = true;
    co_return ctx.render("channel_members", data, viewer);
}

async::task<http::response> list_members_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    const auto id = site::path_uuid(request, "id");
    site::query_reader query(request);
    const auto limit = query.limit(members_per_page, 200);
    const auto skipped = query.offset();
    query.reject_unread_fields();
    const auto result = co_await ctx.bot_ctx.db.snapshot(
        [&](db::transaction& tx) { return members_json(tx, viewer, id, skipped, limit); });
    co_return http::response::json(200, result);
}

// The author's decision whether the bot removes a member who lacks access. Without `telegram_id`, it applies to all
// members whose removal awaits approval.
struct member_decision
{
    base::uuid channel_id{};
    std::optional<std::int64_t> telegram_id{};
    bool is_managed = false;
};

// Returns how many people the decision concerns.
int apply_member_decision(
    db::transaction& tx, const site::visitor& viewer, const site::actor& by, const member_decision& decision)
{
    const auto course_id = load_visible_member_counts(tx, viewer, decision.channel_id).course_id;
    site::require_can_edit(viewer, course_id);
    if (!decision.is_managed) // keeping a member gives them free access
        site::require_free_access(viewer, course_id, "is_managed");
    const auto was_managed = decision.telegram_id ? set_auto_removal(tx, decision.channel_id,
                                                        *decision.telegram_id, decision.is_managed)
                                                  : std::nullopt;
    if (decision.telegram_id && !was_managed)
        throw site::not_found("The member was not found or is a channel administrator.", "telegram_id");
    const auto for_held =
        decision.is_managed ? removal_decision::remove_members : removal_decision::keep_members;
    const int people = was_managed ? 1 : resolve_held_removals(tx, decision.channel_id, for_held);
    const nlohmann::json after{{"is_managed", decision.is_managed}, {"people", people}};
    if (people > 0)
        site::write_audit(tx, "telegram-bot", by, "channel_member.decide",
            "course/" + std::to_string(course_id) + "/channel/" + base::to_string(decision.channel_id),
            {{"is_managed", was_managed.value_or(true)}}, after);
    return people;
}

async::task<http::response> handle_decision_form(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    member_decision decision;
    decision.channel_id = site::path_uuid(request, "id");
    auto form = site::submitted_form(request);
    if (form.text_if_sent("telegram_id"))
        decision.telegram_id = form.id("telegram_id");
    decision.is_managed =
        site::validate_one_of(form.text("is_managed"), "is_managed", {"yes", "no"}) == "yes";
    form.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_await ctx.bot_ctx.db.transact(
        [&](db::transaction& tx) { apply_member_decision(tx, viewer, by, decision); });
    co_return http::response::redirect(
        "/admin/channels/" + base::to_string(decision.channel_id) + "/members");
}

async::task<http::response> member_decision_route(
    const site_context& ctx, http::request& request, const site::visitor& viewer)
{
    member_decision decision;
    decision.channel_id = site::path_uuid(request, "id");
    site::body_reader body(request);
    decision.telegram_id = body.optional_integer("telegram_id");
    if (body.optional_flag("all_pending_removals").value_or(false) == decision.telegram_id.has_value())
        throw site::invalid("telegram_id", "Specify either telegram_id or all_pending_removals.");
    decision.is_managed = body.flag("is_managed");
    body.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    co_return co_await site::idempotent_write(
        ctx.bot_ctx.db, *ctx.bot_ctx.keys, request, by, [&](db::transaction& tx) {
            return site::json_response(200, {{"people", apply_member_decision(tx, viewer, by, decision)}});
        });
}

} // namespace

std::vector<site::inner_route> member_routes(const site_context& ctx)
{
    const auto by = site::with_context(ctx);
    return {
        {"GET", "/channels", by(own_channels_page)},
        {"GET", "/v1/me/channels", by(own_channels_route)},
        {"GET", "/admin/channels/{id}/members", by(members_page)},
        {"POST", "/admin/channels/{id}/members", by(handle_decision_form)},
        {"GET", "/v1/channels/{id}/members", by(list_members_route)},
        {"POST", "/v1/channels/{id}/member-decisions", by(member_decision_route)},
    };
}

} // namespace coursegate::telegram_bot
