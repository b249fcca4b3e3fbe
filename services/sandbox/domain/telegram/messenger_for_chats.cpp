// Channels and groups: their members, invite links and requests to join.
#include "domain/telegram/messenger.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "domain/string_helpers.hpp"
#include "domain/telegram/api_error.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::sandbox::telegram {
namespace {

constexpr std::int64_t first_group = -5'000'000'001;          // below -2^31, so that it never fits in 32 bits
constexpr std::int64_t first_supergroup = -1'002'000'000'001; // "-100" followed by the number; channels, too
constexpr std::chrono::minutes requester_contact_window{5};
constexpr std::chrono::seconds min_ban_duration{30}; // a ban outside these two lasts forever
constexpr std::chrono::days max_ban_duration{366};

} // namespace

std::string_view to_string(chat_kind kind)
{
    static constexpr std::string_view types[]{"private", "group", "supergroup", "channel"};
    return types[static_cast<std::size_t>(kind)];
}

invite_link* chat::find_link(std::string_view url)
{
    const auto secret = [](std::string_view link_url) { return link_url.substr(link_url.rfind('/') + 1); };
    const auto at = std::ranges::find_if(links, [&](const auto& l) { return secret(l.url) == secret(url); });
    return at == links.end() ? nullptr : &*at;
}

chat* messenger::find_group(const std::string& name)
{
    if (const auto id = to_integer(name))
        return find_group(*id);
    for (auto& [id, c] : groups_)
        if (!c.username.empty() && base::to_lower(name) == "@" + base::to_lower(c.username))
            return &c;
    return nullptr;
}

chat* messenger::find_chat_by_link(const std::string& url)
{
    for (auto& [id, c] : groups_)
        if (c.find_link(url) != nullptr)
            return &c;
    return find_group("@" + url.substr(url.rfind('/') + 1));
}

member messenger::member_of(const chat& chat, std::int64_t user_id) const
{
    const auto at = chat.members.find(user_id);
    return at == chat.members.end() || (at->second.until && *at->second.until <= now()) ? member()
                                                                                        : at->second;
}

chat& messenger::add_chat(chat_kind kind, std::string title, std::int64_t owner, std::int64_t id)
{
    if (id == 0)
        id = kind == chat_kind::group ? first_group : first_supergroup;
    while (groups_.contains(id))
        --id;
    auto& chat = groups_[id];
    chat.id = id;
    chat.kind = kind;
    chat.title = std::move(title);
    chat.instance = new_id();
    chat.owner = owner;
    if (owner != 0)
        chat.members[owner] = {member_status::creator};
    notify_chat_changed(chat);
    return chat;
}

void messenger::set_member(chat& chat, std::int64_t user_id, member membership, std::int64_t by)
{
    const auto old_membership = member_of(chat, user_id);
    if (old_membership == membership)
        return;
    chat.members[user_id] = membership;
    if (membership.status != member_status::left)
        chat.requests.erase(user_id);
    for (auto& link : chat.links) // an administrator's links end with the role
        link.is_revoked = link.is_revoked || (link.creator == user_id && !membership.is_administrator());
    member_update change{chat.id, by, user_id, now(), old_membership, membership};
    if (const auto* const link = old_membership.is_in_chat() ? nullptr : chat.find_link(membership.link))
        change.link = *link;
    for (auto& [id, bot] : bots_) {
        change.is_about_bot = id == user_id;
        if (change.is_about_bot || member_of(chat, id).is_administrator())
            enqueue_update(bot, change);
    }
    notify_chat_changed(chat);
    const bool is_group = chat.kind == chat_kind::group || chat.kind == chat_kind::supergroup;
    if (is_group && membership.is_in_chat() && !old_membership.is_in_chat()) {
        message message;
        message.from = change.link ? user_id : by;
        message.new_member = user_id;
        add_message(chat, nullptr, std::move(message));
    }
}

void messenger::rename_chat(chat& chat, std::string title)
{
    message message;
    message.from = chat.owner;
    message.new_title = chat.title = std::move(title);
    add_message(chat, nullptr, std::move(message));
}

chat& messenger::upgrade_to_supergroup(chat& group, const account& by)
{
    auto& supergroup = add_chat(chat_kind::supergroup, group.title, group.owner);
    supergroup.members = group.members;
    supergroup.links = std::exchange(group.links, {});
    supergroup.requests = std::exchange(group.requests, {});
    // A bot is notified that it is in the new chat before it learns which group that was.
    for (auto& [id, b] : bots_)
        if (const auto membership = member_of(supergroup, id); membership.is_in_chat())
            enqueue_update(
                b, member_update{supergroup.id, by.id, id, now(), {}, membership, /*is_about_bot=*/true});
    message migrated_to_notice;
    migrated_to_notice.from = by.id;
    migrated_to_notice.migrate_to = supergroup.id;
    add_message(group, nullptr, std::move(migrated_to_notice));
    group.upgraded_to = supergroup.id;
    message migrated_from_notice;
    migrated_from_notice.from = by.id;
    migrated_from_notice.migrate_from = group.id;
    add_message(supergroup, nullptr, std::move(migrated_from_notice));
    return supergroup;
}

std::string_view messenger::join_by_link(chat& chat, const account& person, const std::string& url)
{
    const auto old_membership = member_of(chat, person.id);
    if (old_membership.is_in_chat())
        return "member";
    const auto* const invite = chat.find_link(url);
    const auto link = invite == nullptr ? invite_link() : *invite; // a public chat needs no link
    const auto is_used_up = link.member_limit > 0 &&
                            std::ranges::count(chat.members, link.url,
                                [](const auto& entry) { return entry.second.link; }) >= link.member_limit;
    if (old_membership.status == member_status::kicked || link.is_revoked || is_used_up ||
        (link.expires_at && *link.expires_at <= now()))
        return "expired";
    if (!link.creates_join_request) {
        set_member(chat, person.id, {.status = member_status::member, .link = link.url}, person.id);
        return "member";
    }
    const auto& request = chat.requests[person.id] = {chat.id, person.id, now(), link};
    for (auto& [id, bot] : bots_) {
        if (!member_of(chat, id).has_right("invite_users"))
            continue;
        auto& private_chat = ensure_private_chat(person, bot);
        private_chat.is_unstarted = private_chat.is_unstarted || private_chat.messages.empty();
        enqueue_update(bot, request);
    }
    notify_chat_changed(chat);
    return "requested";
}

bool messenger::has_recent_join_request(std::int64_t person, const bot& bot) const
{
    return std::ranges::any_of(groups_, [&](const auto& entry) {
        const auto at = entry.second.requests.find(person);
        return at != entry.second.requests.end() && now() < at->second.at + requester_contact_window &&
               member_of(entry.second, bot.id).has_right("invite_users");
    });
}

bool messenger::shares_group(std::int64_t person, const bot& bot) const
{
    return std::ranges::any_of(groups_, [&](const auto& entry) {
        return member_of(entry.second, bot.id).is_in_chat() && member_of(entry.second, person).is_in_chat();
    });
}

void messenger::resolve_join_request(chat& chat, std::int64_t by, std::int64_t person, bool is_approved)
{
    if (!member_of(chat, by).has_right("invite_users"))
        throw bad_request("not enough rights to manage chat join requests");
    if (member_of(chat, person).is_in_chat())
        throw bad_request("USER_ALREADY_PARTICIPANT");
    const auto request = chat.requests.extract(person);
    if (request.empty())
        throw bad_request("HIDE_REQUESTER_MISSING");
    if (is_approved)
        set_member(chat, person, {.status = member_status::member, .link = request.mapped().link.url}, by);
    notify_chat_changed(chat);
}

const invite_link& messenger::add_invite_link(chat& chat, invite_link link)
{
    if (link.creates_join_request && link.member_limit > 0)
        throw bad_request("member limit can't be specified for links requiring administrator approval");
    if (!member_of(chat, link.creator).has_right("invite_users"))
        throw bad_request("not enough rights to manage chat invite link");
    if (link.expires_at && *link.expires_at <= now())
        throw bad_request("EXPIRE_DATE_INVALID");
    link.url += "/+" + base::to_hex(base::random_bytes(8));
    return chat.links.emplace_back(std::move(link));
}

const invite_link& messenger::revoke_link(chat& chat, std::int64_t by, const std::string& url)
{
    if (!member_of(chat, by).has_right("invite_users"))
        throw bad_request("not enough rights to manage chat invite link");
    auto* const link = chat.find_link(url);
    if (link == nullptr)
        throw bad_request("INVITE_HASH_EXPIRED");
    if (link->creator != by && by != chat.owner)
        throw bad_request("CHAT_ADMIN_REQUIRED");
    link->is_revoked = true;
    return *link;
}

void messenger::check_removable(const bot& bot, const chat& from, std::int64_t person) const
{
    if (person == from.owner)
        throw bad_request("can't remove chat owner");
    if (!member_of(from, bot.id).has_right("restrict_members"))
        throw bad_request("not enough rights to restrict/unrestrict chat member");
    if (member_of(from, person).is_administrator())
        throw bad_request("user is an administrator of the chat");
}

void messenger::ban(bot& bot, chat& from, std::int64_t person, base::time_point until)
{
    check_removable(bot, from, person);
    if (from.kind == chat_kind::group) { // it keeps no list of banned people
        if (!member_of(from, person).is_in_chat())
            throw bad_request("USER_NOT_PARTICIPANT");
        return set_member(from, person, {}, bot.id);
    }
    member banned{member_status::kicked};
    if (until >= now() + min_ban_duration && until <= now() + max_ban_duration)
        banned.until = until;
    set_member(from, person, std::move(banned), bot.id);
}

void messenger::unban(bot& bot, chat& chat, std::int64_t person, bool only_if_banned)
{
    if (chat.kind == chat_kind::group)
        throw bad_request("method is available only in supergroup and channel chats");
    if (only_if_banned && member_of(chat, person).status != member_status::kicked)
        return;
    check_removable(bot, chat, person);
    set_member(chat, person, {}, bot.id);
}

} // namespace coursegate::sandbox::telegram
