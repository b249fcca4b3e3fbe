// Money in the namespace of billing, which names it everywhere.
#pragma once

#include "coursegate/base/money.hpp"

namespace coursegate::billing {

using base::currency;
using base::decimal_of;
using base::decimals_of;
using base::money;
using base::parse_currency;
using base::parse_money;
using base::shown;

} // namespace coursegate::billing
