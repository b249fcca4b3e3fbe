// Which authentication step a user must complete before continuing.
#include "domain/sign_in/step_up_policy.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::web_gateway;
using namespace std::chrono_literals;

namespace {

auth_state make_auth_state(sign_in_kind by, std::chrono::minutes ago)
{
    const auto now = base::now();
    auth_state out;
    out.signed_in_by = by;
    out.signed_in_at = now - ago;
    out.now = now;
    return out;
}

} // namespace

TEST_CASE("a sign-in method changes only after a sign-in of the last ten minutes")
{
    CHECK(challenge_for_security_change(make_auth_state(sign_in_kind::password, 9min), /*is_staff=*/false) ==
          auth_challenge::none);
    CHECK(challenge_for_security_change(make_auth_state(sign_in_kind::password, 10min), /*is_staff=*/false) ==
          auth_challenge::sign_in);
    CHECK(challenge_for_security_change(make_auth_state(sign_in_kind::telegram, 9min), /*is_staff=*/false) ==
          auth_challenge::none);
    for (const auto method : {sign_in_kind::telegram, sign_in_kind::bot_link, sign_in_kind::mini_app})
        CHECK(challenge_for_security_change(make_auth_state(method, 1min), /*is_staff=*/true) ==
              auth_challenge::other_method);
    CHECK(challenge_for_security_change(make_auth_state(sign_in_kind::google, 1min), /*is_staff=*/true) ==
          auth_challenge::none);
}

TEST_CASE("a second factor is required at each sign-in, and every twelve hours in the admin area")
{
    auto state = make_auth_state(sign_in_kind::bot_link, 1min);
    state.has_factor = true;
    CHECK(challenge_for_page(state) == auth_challenge::second_factor_code);
    CHECK(challenge_for_security_change(state, /*is_staff=*/true) == auth_challenge::second_factor_code);
    CHECK(challenge_for_admin_area(state, /*is_admin=*/true) == auth_challenge::second_factor_code);
    state.second_factor_verified_at = state.now - 11h;
    CHECK(challenge_for_page(state) == auth_challenge::none);
    CHECK(challenge_for_security_change(state, /*is_staff=*/true) == auth_challenge::none);
    CHECK(challenge_for_admin_area(state, /*is_admin=*/true) == auth_challenge::none);
    state.second_factor_verified_at = state.now - 12h;
    CHECK(challenge_for_page(state) == auth_challenge::none);
    CHECK(challenge_for_admin_area(state, /*is_admin=*/false) == auth_challenge::second_factor_code);
}

TEST_CASE("admins need a second factor, and so do other staff who sign in with Telegram")
{
    CHECK(challenge_for_admin_area(make_auth_state(sign_in_kind::password, 1min), /*is_admin=*/true) ==
          auth_challenge::second_factor_setup);
    CHECK(challenge_for_admin_area(make_auth_state(sign_in_kind::password, 1min), /*is_admin=*/false) ==
          auth_challenge::none);
    CHECK(challenge_for_admin_area(make_auth_state(sign_in_kind::telegram, 1min), /*is_admin=*/false) ==
          auth_challenge::other_method);
}
