// What a personal API key may be used for. A key never does more than its owner may: the owner's roles are
// looked at with each request.
#pragma once

#include <string>
#include <string_view>

namespace coursegate::web_gateway {

// Public names. Every service declares its scopes in its slice.json; these are web-gateway's own.
namespace api_scope {
inline constexpr std::string_view me = "me";           // what is the owner's: courses, profile, sessions
inline constexpr std::string_view read = "read";       // everything that the owner sees as one of the staff
inline constexpr std::string_view grants = "grants";   // open, close, check now, audit
inline constexpr std::string_view courses = "courses"; // what authors decide: keys, media map, rules
inline constexpr std::string_view people = "people";   // create and change users
} // namespace api_scope

// ---- The key itself ----

// "cgk_" and 64 hexadecimal digits. The beginning tells people and programs that look for leaked secrets what
// they have found.
inline constexpr std::string_view api_key_prefix = "cgk_";
bool is_api_key(std::string_view text);
// Its first characters, by which its owner knows it again; they open nothing.
std::string api_key_hint(std::string_view key);

inline constexpr int most_api_keys = 20; // of one person

} // namespace coursegate::web_gateway
