#include "domain/diagnosis.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::ctl;

TEST_CASE("a cause hides its consequences, and they are not ok either")
{
    diagnosis report;
    report.begin("broker");
    report.add({.message = "blocked", .fix = "", .page = "", .breaks = {"broker"}});
    report.begin("daemons");
    report.add({.message = "not ready", .fix = "", .page = "", .needs = {"broker"}, .breaks = {"stage"}});
    report.begin("work");
    report.add({.message = "no origin", .fix = "", .page = "", .needs = causes_of_problem("origindown")});
    report.begin("backup");
    report.add({.message = "old", .fix = "", .page = "", .needs = {"disk"}});

    std::vector<verdict> results;
    for (const auto& part : report.parts())
        results.push_back(part.result());
    CHECK(results == std::vector{verdict::not_ok, verdict::skipped, verdict::skipped, verdict::not_ok});
    CHECK_FALSE(report.is_ok());
}

TEST_CASE("a warning is neither ok nor a failure")
{
    diagnosis report;
    report.begin("backup");
    report.add({.message = "on the same disk", .fix = "", .page = "", .is_warning = true});
    CHECK(report.parts().front().result() == verdict::warning);
    CHECK(report.is_ok());
}
