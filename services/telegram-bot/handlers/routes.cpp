#include "handlers/routes.hpp"

#include "handlers/broadcasts/screens.hpp"
#include "handlers/channels/channel_status_sync.hpp"
#include "handlers/members/membership_updates.hpp"
#include "handlers/members/site_routes.hpp"
#include "handlers/staff/screens.hpp"
#include "handlers/students/screens.hpp"
#include "handlers/students/verification_code.hpp"

#include "coursegate/base/text.hpp"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

namespace coursegate::telegram_bot {
namespace {

using entry = std::pair<std::string_view, update_handler>;

constexpr std::array<entry, 21> commands{{
    {"catalog", show_catalog},
    {"start", handle_start},
    {"help", show_help},
    {"home", show_courses},
    {"library", show_library},
    {"profile", show_profile},
    {"courses", show_courses},
    {"my", show_my_videos},
    {"why", show_locked_lessons},
    {"next", show_next_lesson},
    {"check", refresh_progress},
    {"lang", choose_language},
    {"notify", configure_notifications},
    {"site", send_sign_in_link},
    {"stop", disable_notifications},
    {"admin", handle_staff_menu},
    {"stats", show_stats},
    {"broadcast", handle_broadcast_button},
    {"link", show_link_options},
    {"menu", show_courses},
    {"cancel", show_help},
}};

// Keyed by the part of a button's data before the first _.
constexpr std::array<entry, 20> buttons{{
    {"home", show_courses},
    {"library", show_library},
    {"profile", show_profile},
    {"courses", show_courses},
    {"back", show_modules},
    {"sec", show_module},
    {"lesson", show_lesson},
    {"my", show_my_videos},
    {"check", refresh_progress},
    {"faq", show_faq_entry},
    {"ask", prompt_support_question},
    {"reply", begin_support_reply},
    {"lang", choose_language},
    {"notify", configure_notifications},
    {"site", send_sign_in_link},
    {"stop", disable_notifications},
    {"link", show_link_options},
    {"staff", handle_staff_menu},
    {"cast", handle_broadcast_button},
    {"help", show_help},
}};

// Keyed by the part of an active prompt's step before the first dot.
constexpr std::array<entry, 5> prompts{{
    {"link", handle_linking_input},
    {"ask", send_support_question},
    {"reply", send_support_reply},
    {"staff", handle_staff_input},
    {"cast", handle_broadcast_text},
}};

template <std::size_t N>
update_handler find_route(const std::array<entry, N>& routes, std::string_view name)
{
    for (const auto& [route_name, handler] : routes)
        if (route_name == name)
            return handler;
    return nullptr;
}

template <std::size_t N, class Route>
update_handler find_route(const std::array<entry, N>& core_routes,
    const std::vector<Route>& integration_routes, std::string_view name)
{
    if (const auto handle = find_route(core_routes, name))
        return handle;
    const auto found = std::ranges::find(integration_routes, name, &Route::name);
    return found == integration_routes.end() ? nullptr : found->handle;
}

// "/start@our_bot lesson_5": in a group a command may be meant for another bot. Phones capitalize commands.
update_handler handler_for_command(const bot_context& ctx, update_context& update)
{
    std::string_view text = update.update.text;
    const auto end = std::min(text.find_first_of(" \n"), text.size());
    auto name = base::to_lower(text.substr(1, end - 1));
    if (const auto at_sign = name.find('@'); at_sign != name.npos) {
        if (name.substr(at_sign + 1) != base::to_lower(update.bot.username))
            return nullptr;
        name.resize(at_sign);
    }
    const auto first = text.find_first_not_of(" \n", end);
    update.argument = first == text.npos ? std::string() : std::string(text.substr(first));
    const auto handler = find_route(commands, ctx.hooks.commands, name);
    return handler != nullptr || update.update.is_group ? handler : show_help;
}

update_handler handler_for_text(const bot_context& ctx, update_context& update)
{
    const auto& incoming = update.update;
    if (incoming.text.starts_with('/'))
        return handler_for_command(ctx, update);
    if (update.prompt && update.prompt->telegram_id == incoming.from.id && update.prompt->step != draft_step)
        return find_route(
            prompts, std::string_view(update.prompt->step).substr(0, update.prompt->step.find('.')));
    if (incoming.is_group)
        return nullptr;
    // Accept a mailed code without an active prompt: the person may have used other screens until the email came.
    return !update.account && is_verification_code(incoming.text) ? handle_linking_input : search_lessons;
}

// A caption counts as typed text everywhere.
async::task<response> handle_caption(bot_context& ctx, const update_context& update)
{
    auto as_text = update;
    const auto handle = handler_for_text(ctx, as_text);
    auto out = co_await handle(ctx, as_text);
    reply note{message{escape_html(update.tr.text(
        texts::msg("I can only read text, so I used the caption and left out the attachment.")))}};
    if (!update.update.album.empty())
        note.key = "album/" + update.update.album; // the album's other files get no answer of their own
    out.replies.insert(out.replies.begin(), std::move(note));
    co_return out;
}

} // namespace

update_handler handler_for(const bot_context& ctx, update_context& update)
{
    const auto& incoming = update.update;
    if (incoming.kind == update_kind::button_pressed) {
        const auto handler = find_route(
            buttons, ctx.hooks.buttons, std::string_view(incoming.data).substr(0, incoming.data.find('_')));
        return handler != nullptr ? handler : show_help; // a button of an old menu, or of a disabled module
    }
    if (incoming.kind == update_kind::join_requested || incoming.kind == update_kind::member_changed)
        return handle_member_update;
    if (incoming.kind == update_kind::blocked || incoming.kind == update_kind::unblocked ||
        incoming.kind == update_kind::chat_updated)
        return incoming.is_group ? handle_bot_status_update : nullptr;
    if (incoming.kind != update_kind::message)
        return nullptr;
    if (incoming.phone) // in a group, a contact is meant for the other members
        return incoming.is_group ? nullptr : link_by_phone;
    if (incoming.text.empty())
        return incoming.is_group ? nullptr : handle_non_text_message;
    const auto handler = handler_for_text(ctx, update);
    return handler != nullptr && incoming.is_caption ? handle_caption : handler;
}

std::vector<site::inner_route> site_routes(const site_context& ctx, const channel_context& channels)
{
    auto out = compose_routes(ctx);
    for (const auto& route_group : {history_routes(ctx), automation_routes(ctx), broadcast_api_routes(ctx),
             channel_routes(channels), member_routes(ctx)})
        out.insert(out.end(), route_group.begin(), route_group.end());
    return out;
}

} // namespace coursegate::telegram_bot
