#include "coursegate/input/search.hpp"

#include <catch2/catch.hpp>

TEST_CASE("a search finds parts of words in any order and spelling")
{
    const auto matches = [](const char* query) {
        return coursegate::input::matches_search("Ещё раз: «Ввод-вывод» и счетчики в C++", query);
    };
    for (const auto* query : {"ЕЩЕ", "счётчик", " вывод\u00a0ввод ", "\"раз\",", "c++", "ввод — вывод"}) {
        INFO(query);
        CHECK(matches(query));
    }
    for (const auto* query : {"", " ", "%", ".*", "C#", "ввод файлов", "ераз", "\xff"}) {
        INFO(query);
        CHECK_FALSE(matches(query));
    }
}
