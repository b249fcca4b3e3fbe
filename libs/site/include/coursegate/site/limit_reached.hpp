// The refusal for a person who has stored or sent as much as they may (docs/storage.md).
#pragma once

#include "coursegate/site/refused.hpp"

namespace coursegate::site {

namespace slug {
inline constexpr std::string_view limit_reached = "limit_reached";
} // namespace slug

// 409. `advice` names the limit, and says what to do.
inline refused limit_reached(std::string field, input::sentence advice)
{
    refused out(refusal::conflict, slug::limit_reached, advice.in_english(), std::move(field));
    out.explain(std::move(advice));
    return out;
}

} // namespace coursegate::site
