// A TOTP authenticator app for tests.
#pragma once

#include "browser.hpp"

#include "coursegate/base/clock.hpp"

#include <liboath/oath.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <string>

namespace coursegate::web_gateway::tests {

struct authenticator
{
    // Reads the secret key from the setup page.
    explicit authenticator(const page_response& page)
    {
        const std::string before = "<code id=\"key\">";
        const auto at = page.text.find(before);
        INFO(page.text);
        REQUIRE(at != std::string::npos);
        auto text = page.text.substr(at + before.size(), 39);
        text.erase(std::remove(text.begin(), text.end(), ' '), text.end());
        char* bytes = nullptr;
        std::size_t size = 0;
        REQUIRE(oath_base32_decode(text.data(), text.size(), &bytes, &size) == OATH_OK);
        secret.assign(bytes, size);
        std::free(bytes);
    }

    // `later`: the number of 30-second steps after the first.
    std::string code(int later = 0) const
    {
        std::array<char, 7> out{};
        const auto now = std::chrono::system_clock::to_time_t(since) + 30 * later;
        REQUIRE(oath_totp_generate(secret.data(), secret.size(), now, 30, 0, 6, out.data()) == OATH_OK);
        return out.data();
    }

    std::string secret;
    base::time_point since = base::now(); // a test may take longer than a code lasts
};

} // namespace coursegate::web_gateway::tests
