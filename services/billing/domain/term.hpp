// How long a purchase lasts.
#pragma once

#include "coursegate/base/enums.hpp"

namespace coursegate::billing {

// Column: billing.products.term. API: Term.
BOOST_DEFINE_ENUM_CLASS(term, forever, days, until, month, year)

// Whether a purchase for this term can renew automatically.
constexpr bool is_renewable_term(term length)
{
    switch (length) {
    case term::month:
    case term::year:
        return true;
    case term::forever:
    case term::days:
    case term::until:
        break;
    }
    return false;
}

} // namespace coursegate::billing
