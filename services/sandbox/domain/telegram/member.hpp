// Channel and group members, invite links and join requests, as plain values.
#pragma once

#include "coursegate/base/clock.hpp"
#include "coursegate/base/enums.hpp"

#include <array>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace coursegate::sandbox::telegram {

// An administrator's rights. The Bot API puts "can_" before each name. Only channels have the last two.
inline constexpr std::array<std::string_view, 8> all_rights{"change_info", "delete_messages", "invite_users",
    "restrict_members", "promote_members", "manage_video_chats", "post_messages", "edit_messages"};

// `kicked` means banned. In a private chat, it means that the bot is blocked.
BOOST_DEFINE_ENUM_CLASS(member_status, creator, administrator, member, left, kicked)

struct member
{
    member_status status = member_status::left;
    std::set<std::string, std::less<>> rights{}; // of an administrator
    std::optional<base::time_point> until{};     // the end of a ban
    std::string link{};                          // the invite link by which the member came

    bool is_in_chat() const { return status != member_status::left && status != member_status::kicked; }
    bool is_administrator() const
    {
        return status == member_status::creator || status == member_status::administrator;
    }
    bool has_right(std::string_view right) const
    {
        return status == member_status::creator || rights.contains(right);
    }
    bool operator==(const member&) const = default;
};

struct invite_link
{
    std::string url; // ends with "/+" and a secret
    std::int64_t creator = 0;
    std::string name;
    bool creates_join_request = false;
    bool is_revoked = false;
    std::optional<base::time_point> expires_at;
    std::int64_t member_limit = 0; // 0: none
};

struct join_request
{
    std::int64_t chat = 0, from = 0;
    base::time_point at{};
    invite_link link;
};

} // namespace coursegate::sandbox::telegram
