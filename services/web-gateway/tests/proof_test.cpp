// What is missing before somebody may go on.
#include "domain/sign_in/proof.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

proof signed_in(const std::string& by, std::chrono::minutes ago)
{
    const auto now = base::now();
    proof out;
    out.signed_in_by = by;
    out.signed_in_at = now - ago;
    out.now = now;
    return out;
}

} // namespace

TEST_CASE("a way in changes only after a sign-in of the last ten minutes")
{
    CHECK(for_ways_in(signed_in("password", 9min), false) == lacking::nothing);
    CHECK(for_ways_in(signed_in("password", 10min), false) == lacking::sign_in);
    CHECK(for_ways_in(signed_in("telegram", 9min), false) == lacking::nothing);
    for (const auto* way : {"telegram", "bot_link", "mini_app"})
        CHECK(for_ways_in(signed_in(way, 1min), true) == lacking::another_way);
    CHECK(for_ways_in(signed_in("google", 1min), true) == lacking::nothing);
}

TEST_CASE("who has a second factor shows it with each sign-in, and every twelve hours in the admin area")
{
    auto p = signed_in("bot_link", 1min);
    p.has_factor = true;
    CHECK(for_any_page(p) == lacking::factor);
    CHECK(for_ways_in(p, true) == lacking::factor);
    CHECK(for_admin_area(p, true) == lacking::factor);
    p.factor_at = p.now - 11h;
    CHECK(for_any_page(p) == lacking::nothing);
    CHECK(for_ways_in(p, true) == lacking::nothing);
    CHECK(for_admin_area(p, true) == lacking::nothing);
    p.factor_at = p.now - 12h;
    CHECK(for_any_page(p) == lacking::nothing);
    CHECK(for_admin_area(p, false) == lacking::factor);
}

TEST_CASE("an admin must have a second factor, others of the staff where they come by Telegram")
{
    CHECK(for_admin_area(signed_in("password", 1min), true) == lacking::own_factor);
    CHECK(for_admin_area(signed_in("password", 1min), false) == lacking::nothing);
    CHECK(for_admin_area(signed_in("telegram", 1min), false) == lacking::another_way);
}
