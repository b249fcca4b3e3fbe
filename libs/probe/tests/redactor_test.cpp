#include "coursegate/probe/redactor.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

using namespace coursegate;
using nlohmann::json;

namespace {

json describe_call(
    probe::redactor& redactor, std::string body, std::string url = "https://host.example/api/ppv/list")
{
    http::client_request request;
    request.url = std::move(url);
    http::client_response response;
    response.status = 200;
    response.body = std::move(body);
    return redactor.describe_redacted({request, response, std::chrono::milliseconds(12)});
}

} // namespace

TEST_CASE("a report keeps names, types, lengths and known values, and its placeholders are stable")
{
    probe::redactor redactor;
    CHECK(
        describe_call(redactor,
            R"({"Status": "Success", "RequestURI": "/?apikey=k", "Items": [{"Code": "V1855854", "NewName": 5}, null, 3]})",
            "https://user:password@host.example/V1855854/config?id_recovery=123456789&ver=1.0") ==
        json::parse(R"({
        "method": "GET", "path": "/<id 1>/config", "query": {"id_recovery": "<string 2>", "ver": "1.0"},
        "status": 200, "milliseconds": 12, "response": {"Status": "Success",
            "Items": {"<length>": 3, "<first>": [{"Code": "<string 1>", "NewName": "<integer 3>"}, null]}}})"));
}

TEST_CASE("an id that is used as a key becomes a placeholder")
{
    const std::string key =
        GENERATE("1855603-2", "anna@example.org", "TeRwmuvi", "qWERtyUiopAsd", "Анна", "our-key", "petrova");
    probe::redactor redactor;
    redactor.mark_private("our-key");
    const auto response =
        describe_call(redactor, json{{"results", {{key, true}}}, {"user", "petrova"}}.dump())["response"];
    CHECK(response["results"] == json{{"<key 1>", true}});
}

TEST_CASE("a message keeps only common words, and none that were sent")
{
    probe::redactor redactor;
    redactor.mark_private("password");
    CHECK(describe_call(redactor,
              R"({"Message": "Buyer Anna 123-456-789 not found, key password"})")["response"]["Message"] ==
          "Buyer * * not found, key *");
}

TEST_CASE("a body that is not JSON is described by its size, and deep nesting is cut off")
{
    probe::redactor redactor;
    CHECK(describe_call(redactor, "<a>secret</a>")["response"] == "<13 bytes of HTML or XML>");
    CHECK(describe_call(redactor, R"({"a": "secret)")["response"] == "<13 bytes of text>");
    CHECK(describe_call(redactor, std::string(50'000, '[') + std::string(50'000, ']')).dump().size() < 500);
}
