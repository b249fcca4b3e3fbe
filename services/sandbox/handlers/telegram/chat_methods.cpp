// Bot API methods for channels and groups: information, invitations and bans.
#include "handlers/telegram/methods.hpp"

#include "domain/telegram/api_error.hpp"
#include "handlers/telegram/object_json.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <chrono>

namespace coursegate::sandbox {

using json = nlohmann::ordered_json;
using telegram::bad_request;

namespace {

using telegram::bot;
using arguments = telegram_arguments;
using access = telegram::messenger::access;

telegram::chat& require_group_chat(world& state, bot& caller, const arguments& input)
{
    auto& chat = state.messenger.require_chat_access(caller, input.text("chat_id"), access::write);
    if (chat.kind == telegram::chat_kind::private_chat)
        throw bad_request("method is available only in groups and channels");
    return chat;
}

// A channel shows its members to administrators only.
telegram::chat& require_member_list_access(world& state, bot& caller, const arguments& input)
{
    auto& chat = require_group_chat(state, caller, input);
    if (chat.kind == telegram::chat_kind::channel &&
        !state.messenger.member_of(chat, caller.id).is_administrator())
        throw bad_request("member list is inaccessible");
    return chat;
}

std::int64_t user_argument(world& state, const arguments& input)
{
    const auto id = input.integer("user_id", 0, 0, (1LL << 52) - 1);
    if (id == 0)
        throw bad_request("invalid user_id specified");
    if (state.find_telegram_account(id) == nullptr)
        throw bad_request("PARTICIPANT_ID_INVALID");
    return id;
}

base::time_point date_argument(const arguments& input, const std::string& name)
{
    return base::time_point(std::chrono::seconds(input.integer(name, 0, 0, 0x7FFFFFFF)));
}

json get_chat(world& state, bot& caller, const arguments& input)
{
    const auto& chat = state.messenger.require_chat_access(caller, input.text("chat_id"), access::read);
    auto out = telegram_json(state.messenger).chat_json(chat.id);
    const bool accepts =
        chat.id > 0 && state.messenger.find_account(chat.id)->gifts != telegram::gift_acceptance::declined;
    out["accepted_gift_types"] = {{"unlimited_gifts", accepts || chat.kind == telegram::chat_kind::channel},
        {"limited_gifts", accepts}, {"unique_gifts", accepts}, {"premium_subscription", accepts},
        {"gifts_from_channels", accepts}};
    out["accent_color_id"] = 0;
    out["max_reaction_count"] = 11;
    return out;
}

json get_member(world& state, bot& caller, const arguments& input)
{
    const auto& c = require_member_list_access(state, caller, input);
    const auto user_id = user_argument(state, input);
    return telegram_json(state.messenger).member_json(c.id, user_id, state.messenger.member_of(c, user_id));
}

json get_administrators(world& state, bot& caller, const arguments& input)
{
    const auto& chat = require_member_list_access(state, caller, input);
    auto out = json::array();
    for (const auto& [id, m] : chat.members)
        if (m.is_administrator() && (id == caller.id || state.messenger.find_bot(id) == nullptr))
            out.push_back(telegram_json(state.messenger).member_json(chat.id, id, m));
    return out;
}

json count_members(world& state, bot& caller, const arguments& input)
{
    return std::ranges::count_if(require_group_chat(state, caller, input).members,
        [](const auto& entry) { return entry.second.is_in_chat(); });
}

json create_invite_link(world& state, bot& caller, const arguments& input)
{
    telegram::invite_link link;
    link.url = input.server_url(); // the real link is https://t.me/+…
    link.creator = caller.id;
    link.name = input.text("name");
    link.creates_join_request = input.flag("creates_join_request");
    link.member_limit = input.integer("member_limit", 0, 0, 99'999);
    if (const auto end = date_argument(input, "expire_date"); end != base::time_point())
        link.expires_at = end;
    return telegram_json(state.messenger)
        .invite_link_json(
            state.messenger.add_invite_link(require_group_chat(state, caller, input), link), caller.id);
}

json edit_invite_link(world& state, bot& caller, const arguments& input)
{
    auto* const link = require_group_chat(state, caller, input).find_link(input.text("invite_link"));
    if (link == nullptr || link->is_revoked || link->creator != caller.id)
        throw bad_request("INVITE_HASH_EXPIRED");
    link->creates_join_request = input.flag("creates_join_request");
    return telegram_json(state.messenger).invite_link_json(*link, caller.id);
}

json revoke_invite_link(world& state, bot& caller, const arguments& input)
{
    const auto& link = state.messenger.revoke_link(
        require_group_chat(state, caller, input), caller.id, input.text("invite_link"));
    return telegram_json(state.messenger).invite_link_json(link, caller.id);
}

template <bool is_approved>
json answer_join_request(world& state, bot& caller, const arguments& input)
{
    auto& c = require_group_chat(state, caller, input);
    state.messenger.resolve_join_request(c, caller.id, user_argument(state, input), is_approved);
    return true;
}

json ban_member(world& state, bot& caller, const arguments& input)
{
    auto& c = require_group_chat(state, caller, input);
    state.messenger.ban(caller, c, user_argument(state, input), date_argument(input, "until_date"));
    return true;
}

json unban_member(world& state, bot& caller, const arguments& input)
{
    auto& c = require_group_chat(state, caller, input);
    state.messenger.unban(caller, c, user_argument(state, input), input.flag("only_if_banned"));
    return true;
}

json leave_chat(world& state, bot& caller, const arguments& input)
{
    state.messenger.set_member(require_group_chat(state, caller, input), caller.id, {}, caller.id);
    return true;
}

} // namespace

const bot_methods& chat_methods()
{
    static const bot_methods all{
        {"getchat", get_chat},
        {"getchatmember", get_member},
        {"getchatadministrators", get_administrators},
        {"getchatmembercount", count_members},
        {"createchatinvitelink", create_invite_link},
        {"editchatinvitelink", edit_invite_link},
        {"revokechatinvitelink", revoke_invite_link},
        {"approvechatjoinrequest", answer_join_request<true>},
        {"declinechatjoinrequest", answer_join_request<false>},
        {"banchatmember", ban_member},
        {"unbanchatmember", unban_member},
        {"leavechat", leave_chat},
    };
    return all;
}

} // namespace coursegate::sandbox
