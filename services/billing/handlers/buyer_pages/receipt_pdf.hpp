// The downloadable one-page PDF receipt: seller, buyer, product, date, and the amount in figures and spelled out.
#pragma once

#include "handlers/context.hpp"

namespace coursegate::billing {

async::task<http::response> download_receipt(
    const context& ctx, http::request& request, const visitor& viewer);

} // namespace coursegate::billing
