#include "coursegate/input/password_strength.hpp"

#include <catch2/catch.hpp>

using coursegate::input::is_easy_to_guess;

namespace {

const std::vector<std::string> anna{"anna.petrova@example.org", "Анна", "Петрова", "Coursegate"};

} // namespace

TEST_CASE("common passwords are weak")
{
    const auto* const password = GENERATE("1234567890", "0987654321", "qwertyuiop", "1q2w3e4r5t",
        "Password123", "passwordpassword", "iloveyou123", "aaaaaaaaaa", "йцукенгшщз", "пароль12345",
        "gfhjkmgfhjkm", "matematika", "apokalipsis", "a1s2d3f4g5h6", "q1w2e3r4t5y6u7i8o9p0");
    INFO(password);
    CHECK(is_easy_to_guess(password, {}));
}

TEST_CASE("passwords made of personal details are weak")
{
    const auto* const password = GENERATE("anna.petrova@example.org", "AnnaPetrova1", "петрова2024",
        "Petrova-Anna", "coursegate1", "Coursegate2026");
    INFO(password);
    CHECK(is_easy_to_guess(password, anna));
}

TEST_CASE("unrelated words make a strong password, in any alphabet")
{
    const auto* const password = GENERATE("correct horse battery", "three lamps under snow",
        "кот рисует на луне", "жовтий човен біля гори", "xkqjzvwmyt", "7hK!pq2Lm-");
    INFO(password);
    CHECK_FALSE(is_easy_to_guess(password, anna));
}

TEST_CASE("a very long password is judged like a short one")
{
    CHECK(is_easy_to_guess(std::string(1024, 'a'), anna));
    CHECK_FALSE(is_easy_to_guess("correct horse battery" + std::string(1000, '\xFF'), anna));
}
