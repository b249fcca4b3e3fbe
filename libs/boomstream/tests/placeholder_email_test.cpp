#include "coursegate/boomstream/placeholder_email.hpp"

#include <catch2/catch.hpp>

TEST_CASE("placeholder addresses use the site's host name if it is public")
{
    using coursegate::boomstream::placeholder_email_domain;
    CHECK(placeholder_email_domain("https://Video.School.ru:8443/") == "video.school.ru");
    CHECK(placeholder_email_domain("https://xn--80atdl2c.xn--p1ai") == "xn--80atdl2c.xn--p1ai");
    for (const auto* site : {"", "http://localhost:8080", "http://127.0.0.1:8080", "http://[::1]",
             "https://school.test", "https://school.invalid", "https://школа.ru"})
    {
        CAPTURE(site);
        CHECK(placeholder_email_domain(site) == "example.com");
    }
}
