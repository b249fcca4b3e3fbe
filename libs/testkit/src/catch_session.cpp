// Enables each case's modules, prints which servers the tests use, and keeps the log quiet (TEST_LOG=1 shows it).
#define CATCH_CONFIG_RUNNER
#include <catch2/catch.hpp>

#include "catch_session.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/database.hpp"
#include "servers.hpp"

#include <boost/algorithm/string/replace.hpp>

#include <cstdlib>
#include <iostream>

namespace coursegate::testkit {
namespace {

std::string tags_of_program;

// The tags are [with-NAME] and [with-all].
struct module_selector : Catch::TestEventListenerBase
{
    using Catch::TestEventListenerBase::TestEventListenerBase;

    void testCaseStarting(const Catch::TestCaseInfo& test) override
    {
        const auto tags = tags_of_program + test.tagsAsString();
        const auto has = [&](const std::string& name) { return tags.contains("[with-" + name + "]"); };
        auto modules = slices::all_modules();
        std::erase_if(modules, [&](const std::string& name) { return !has(name) && !has("all"); });
        slices::set_enabled(slices::with_required(modules));
    }
};

// For tests/summary. The reporters' own sentences differ between the versions of Catch2.
struct case_counter : Catch::TestEventListenerBase
{
    using Catch::TestEventListenerBase::TestEventListenerBase;

    void testRunEnded(const Catch::TestRunStats& run) override
    {
        std::cout << "passed cases: " << run.totals.testCases.passed << std::endl;
    }
};

// A filter is a list of alternatives, so each of them needs the exclusion.
void exclude_slow_cases(std::vector<std::string>& filters)
{
    if (filters.empty())
        filters.emplace_back("~[.]");
    for (auto& filter : filters)
        filter = boost::replace_all_copy(filter, ",", "~[slow],") + "~[slow]";
}

} // namespace

CATCH_REGISTER_LISTENER(case_counter)
CATCH_REGISTER_LISTENER(module_selector)

int run_catch_session(int argc, char** argv, const char* module_tags)
{
    tags_of_program = module_tags;
    if (std::getenv("TEST_LOG") == nullptr)
        log::set_sink([](std::string_view) {});

    Catch::Session session;
    if (const int wrong = session.applyCommandLine(argc, argv); wrong != 0)
        return wrong;
    auto& asked = session.configData();
    if (std::getenv("TEST_SKIP_SLOW") != nullptr)
        exclude_slow_cases(asked.testsOrTags);
    bool runs_tests = !asked.showHelp && !asked.listTests && !asked.listTags && !asked.listReporters;
#if CATCH_VERSION_MAJOR < 3
    runs_tests = runs_tests && !asked.listTestNamesOnly;
    // A filter that matches nothing is an error, as in Catch2 3. But a shard may name a file of hidden cases.
    if (!asked.filenamesAsTags)
        asked.warnings = static_cast<Catch::WarnAbout::What>(asked.warnings | Catch::WarnAbout::NoTests);
#endif
    if (runs_tests)
        std::cout << "PostgreSQL: " << describe_server("TEST_DATABASE_URL")
                  << ", RabbitMQ: " << describe_server("TEST_AMQP_URL") << std::endl;
    const database::reuse reusing;
    return session.run();
}

} // namespace coursegate::testkit
