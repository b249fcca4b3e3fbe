#include "domain/domain_change.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using Catch::Contains;

TEST_CASE("a changed site address lists the new URLs, and the settings that name the old domain")
{
    const ctl::setting_values all{{"APP_URL", "https://new.example"},
        {"MAIL_FROM", "School <hi@old.example>"}, {"MEDIA_URL", "https://live.old.example/"},
        {"MODEL_URL", "https://bold.example"}};
    CHECK_THAT(ctl::domain_change_checklist("https://old.example", all),
        Contains("https://new.example/login/google/callback") && Contains("MAIL_FROM") &&
            Contains("MEDIA_URL") && !Contains("MODEL_URL"));
    CHECK(ctl::domain_change_checklist("https://new.example/", all).empty());
    CHECK(ctl::domain_change_checklist("", all).empty());
}
