#include "domain/grant_enums.hpp"

#include "coursegate/base/enum_names.hpp"

#include <stdexcept>

namespace coursegate::boomstream_grant {

namespace {

constexpr base::enum_names<grant_state, 5> grant_states{{{{grant_state::pending, "pending"},
    {grant_state::requested, "requested"}, {grant_state::confirmed, "confirmed"},
    {grant_state::failed, "failed"}, {grant_state::revoked, "revoked"}}}};

constexpr base::enum_names<call_priority, 2> priority_names{
    {{{call_priority::fresh, "fresh"}, {call_priority::backfill, "backfill"}}}};

constexpr base::enum_names<cause, 8> causes{
    {{{cause::on_pass, "on_pass"}, {cause::always, "always"}, {cause::on_enrollment, "on_enrollment"},
        {cause::with_previous, "with_previous"}, {cause::after_days, "after_days"}, {cause::manual, "manual"},
        {cause::entitled, "entitled"}, {cause::backfill, "backfill"}}}};

constexpr base::enum_names<buyer_state, 5> buyer_states{
    {{{buyer_state::pending, "pending"}, {buyer_state::requested, "requested"}, {buyer_state::live, "live"},
        {buyer_state::closing, "closing"}, {buyer_state::gone, "gone"}}}};

template <class E, std::size_t N>
E parse_enum(const base::enum_names<E, N>& all, std::string_view word, const char* what)
{
    if (const auto value = all.find(word))
        return *value;
    throw std::invalid_argument("'" + std::string(word) + "' is not a valid " + what);
}

} // namespace

std::string_view to_string(grant_state v)
{
    return grant_states.name_of(v);
}

std::string_view to_string(call_priority v)
{
    return priority_names.name_of(v);
}

std::string_view to_string(cause v)
{
    return causes.name_of(v);
}

std::string_view to_string(buyer_state v)
{
    return buyer_states.name_of(v);
}

grant_state parse_grant_state(std::string_view word)
{
    return parse_enum(grant_states, word, "grant state");
}

call_priority parse_priority(std::string_view word)
{
    return parse_enum(priority_names, word, "priority");
}

buyer_state parse_buyer_state(std::string_view word)
{
    return parse_enum(buyer_states, word, "buyer state");
}

} // namespace coursegate::boomstream_grant
