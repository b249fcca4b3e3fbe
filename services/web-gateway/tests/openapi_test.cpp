#include "domain/errors.hpp"
#include "gateway_dependencies.hpp"
#include "handlers/event_log/feed_reader.hpp"
#include "handlers/middleware/api_description.hpp"
#include "handlers/middleware/student_services.hpp"
#include "routes.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/courses/access_trail.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/pages.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/testkit/openapi.hpp"

#include <boost/asio/io_context.hpp>
#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>
#include <iterator>

using namespace coursegate;
using namespace coursegate::web_gateway;

TEST_CASE("openapi.yaml describes exactly the routes of the route table")
{
    boost::asio::io_context loop;
    db::settings unused; // nothing is asked of it
    unused.url = base::secret("postgresql://nobody:nothing@127.0.0.1/none");
    db::pool db(loop.get_executor(), unused);
    const base::keyring keys(base::secret(base::to_base64(std::string(32, 'k'))));
    feed_reader feed(loop.get_executor(), db);
    tests::gateway_dependencies parts(loop.get_executor(), db, keys, feed, base::secret("0123456789abcdef"));
    std::set<std::string> served;
    for (const auto& r : routes(parts.shared))
        if (r.pattern == "/healthz" || r.pattern.starts_with("/v1/")) // else a page for people
            served.insert(r.method + " " + r.pattern);
    CHECK(testkit::openapi::instance().operations() == served);
}

TEST_CASE("openapi.yaml lists exactly the error slugs there are")
{
    std::set<std::string> implemented;
    implemented.insert(site::slug::general.begin(), site::slug::general.end());
    implemented.insert(web_gateway::slug::own.begin(), web_gateway::slug::own.end());
    CHECK(implemented.size() == site::slug::general.size() + web_gateway::slug::own.size());
    implemented.emplace(site::slug::limit_reached);
    CHECK(testkit::openapi::instance().error_slugs() == implemented);
}

TEST_CASE("openapi.yaml lists exactly the stages of an explanation")
{
    std::set<std::string> implemented;
    for (int s = 0; s <= static_cast<int>(stage::being_decided); ++s)
        implemented.emplace(to_string(static_cast<stage>(s)));
    std::set<std::string> described;
    for (const auto& s : testkit::openapi::instance().root()["components"]["schemas"]["AccessStatus"]["enum"])
        described.insert(s.get<std::string>());
    CHECK(described == implemented);
}

TEST_CASE("every operation of openapi.yaml has an id, a summary and an example of each response")
{
    const auto& api = testkit::openapi::instance();
    std::set<std::string> ids;
    for (const auto& path : api.root()["paths"].items())
        for (const auto& entry : path.value().items()) {
            if (entry.key() == "parameters")
                continue;
            INFO(entry.key() << " " << path.key());
            const auto& operation = entry.value();
            CHECK(ids.insert(operation.at("operationId").get<std::string>()).second);
            CHECK_FALSE(operation.at("summary").get<std::string>().empty());
            for (const auto& response : operation["responses"].items()) {
                if (!response.value().contains("content"))
                    continue;
                for (const auto& content : response.value()["content"].items()) {
                    REQUIRE(content.value().contains("example"));
                    CHECK(
                        api.validate_against_schema(
                               content.value()["schema"], content.value()["example"], response.key())
                            .empty());
                }
            }
        }
}

TEST_CASE("the served API description has the routes of the enabled modules, and no others", "[modules]")
{
    std::vector<slices::module_set> choices(1);
    for (const auto& name : slices::all_modules())
        choices.push_back(slices::with_required({name}));
    for (const auto& chosen : choices) {
        CAPTURE(chosen);
        const slices::scoped_modules modules(chosen);
        const auto text = enabled_api_description(site::built_in_files().at("openapi.yaml"));
        const auto describes = [&](const std::string& path) {
            return text.find("\n  " + path + ":\n") != text.npos;
        };
        CHECK(describes("/v1/courses/{course_id}/team"));
        CHECK(describes("/v1/courses/{course_id}/uploads") == chosen.contains("stage"));
        for (const auto& slice : slices::all())
            for (const auto& route : slices::find(slice.service).routes) {
                CAPTURE(route.path);
                if (route.open_to == slices::audience::tools)
                    CHECK(describes(route.path) == slices::is_enabled(slice.service));
            }
    }
}
