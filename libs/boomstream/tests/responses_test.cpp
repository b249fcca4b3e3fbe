#include "coursegate/boomstream/boomstream_responses.hpp"

#include "coursegate/boomstream/moscow_time.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::boomstream;

namespace {

const base::secret key{"KEY-0123456789"};
const base::secret code{"012345678"};
const base::secret no_code;

answers::raw_response make_raw_response(int status, std::string_view body)
{
    answers::raw_response response;
    response.status = status;
    response.body = body;
    return response;
}

call_result<granted> parse_as_grant(int status, std::string_view body)
{
    const answers::redacted_secrets secrets{key, code};
    return answers::parse_grant(make_raw_response(status, body), secrets);
}

call_result<void> parse_as_revoke(int status, std::string_view body)
{
    const answers::redacted_secrets secrets{key, code};
    return answers::parse_revoke(make_raw_response(status, body), secrets);
}

call_result<std::vector<listed_buyer>> parse_as_buyer_list(int status, std::string_view body)
{
    const answers::redacted_secrets secrets{key, no_code};
    return answers::parse_buyer_list(make_raw_response(status, body), secrets);
}

template <class T>
std::string outcome_of(const call_result<T>& result)
{
    return result.has_value() ? "ok" : std::string(to_string(result.error().code));
}

} // namespace

TEST_CASE("a grant succeeds only when the response confirms it")
{
    struct row
    {
        const char* name;
        int status;
        const char* body;
        const char* outcome;
    };
    const row table[]{
        {"success", 200, R"({"Hash":"012345678","Status":"Success","Version":"1.2"})", "ok"},
        {"success without a hash", 200, R"({"Status":"Success"})", "ok"},
        {"no Status, but our hash", 200, R"({"Hash":"012345678"})", "ok"},
        {"hash with hyphens", 200, R"({"Hash":"012-345-678"})", "ok"},
        {"hash as a number, its leading zero lost", 200, R"({"Hash":12345678})", "ok"},
        {"hash deeper", 200, R"({"Items":{"Item":{"Hash":"012345678"}},"Status":"Success"})", "ok"},
        {"other spelling", 200, R"({"hash":"012345678","status":"success"})", "ok"},
        {"byte order mark", 200, "\xEF\xBB\xBF{\"Status\":\"Success\"}", "ok"},
        {"another hash", 200, R"({"Hash":"999999999","Status":"Success"})", "other_code"},
        {"neither Status nor hash", 200, R"({"Version":"1.2"})", "unknown"},
        {"unknown Status", 200, R"({"Status":"Maybe"})", "unknown"},
        {"failed", 200, R"({"Status":"Failed","Message":"Try later"})", "rejected"},
        {"failed without words", 200, R"({"Status":"Failed"})", "rejected"},
        {"wrong key", 200, R"({"Status":"Failed","Message":"Invalid API key"})", "misconfigured"},
        {"wrong key, other words", 200, R"({"Status":"Failed","Message":"Application not found"})",
            "misconfigured"},
        {"empty", 200, "", "unknown"},
        {"blank", 200, " \r\n", "unknown"},
        {"HTML", 200, "<html><body>Oops</body></html>", "unknown"},
        {"XML", 200, "<?xml version=\"1.0\"?><Response><Status>Success</Status></Response>", "unknown"},
        {"cut", 200, R"({"Hash":"01234)", "unknown"},
        {"no object", 200, "[1,2]", "unknown"},
        {"a word", 200, "true", "unknown"},
        {"401", 401, R"({"Status":"Failed","Message":"Unauthorized"})", "misconfigured"},
        {"403 page", 403, "<html>", "misconfigured"},
        {"404 page", 404, "<html>", "rejected"},
        {"400", 400, R"({"Status":"Failed","Message":"email is wrong"})", "rejected"},
        {"redirect", 302, "", "rejected"},
        {"429", 429, "", "busy"},
        {"500", 500, R"({"Status":"Failed","Message":"Invalid API key"})", "unknown"},
        {"502 page", 502, "<html><h1>Bad Gateway</h1></html>", "unknown"},
        {"timeout of a gateway", 504, "", "unknown"},
    };
    for (const auto& r : table) {
        CAPTURE(r.name);
        CHECK(outcome_of(parse_as_grant(r.status, r.body)) == r.outcome);
    }
}

TEST_CASE("only the provider's own message marks a grant as needing a manual fix")
{
    CHECK(parse_as_grant(200, R"({"Status":"Failed","Message":"Media not found"})").error().needs_person);
    CHECK_FALSE(
        parse_as_grant(200, R"({"Status":"Failed","Message":"Method not found"})").error().needs_person);
    CHECK_FALSE(
        parse_as_grant(404, R"({"Status":"Failed","Message":"Media not found"})").error().needs_person);
}

TEST_CASE("the end of access is read in Moscow time")
{
    CHECK(parse_as_grant(200, R"({"Status":"Success","AccessExpirationDate":"2100-12-12 23:59:59"})")
              ->ends_at == no_expiry_date());
    CHECK_FALSE(
        parse_as_grant(200, R"({"Status":"Success","AccessExpirationDate":"0000-00-00 00:00:00"})")->ends_at);
    CHECK_FALSE(parse_as_grant(200, R"({"Status":"Success","AccessExpirationDate":""})")->ends_at);
    CHECK_FALSE(parse_as_grant(200, R"({"Status":"Success"})")->ends_at);
}

TEST_CASE("an unparsable expiry date is not treated as no expiry")
{
    for (const auto* end : {R"("soon")", "1735689600", "{}", "true"}) {
        CAPTURE(end);
        const auto date = std::string(R"("AccessExpirationDate":)") + end;
        CHECK(outcome_of(parse_as_grant(200, R"({"Status":"Success",)" + date + "}")) == "unknown");
        CHECK(outcome_of(parse_as_buyer_list(
                  200, R"({"Status":"Success","Items":[{"Hash":"123456789",)" + date + "}]}")) == "unknown");
    }
}

TEST_CASE("the API key and the code are redacted from provider messages")
{
    const auto result = parse_as_grant(200, "{\"Status\":\"Failed\",\"Message\":\"bad request "
                                            "apikey=KEY-0123456789&hash=012345678 or 012-345-678\\n"
                                            "next\"}");
    REQUIRE_FALSE(result.has_value());
    const auto& text = result.error().message;
    CHECK(!text.contains("KEY-0123456789"));
    CHECK(!text.contains("012345678"));
    CHECK(!text.contains("012-345-678"));
    CHECK(!text.contains('\n'));
}

TEST_CASE("a provider message becomes one trimmed line of at most 300 bytes")
{
    const auto cleaned_message = [](const std::string& message) {
        const auto a = parse_as_grant(200, R"({"Status":"Failed","Message":")" + message + "\"}");
        REQUIRE_FALSE(a.has_value());
        return a.error().message;
    };
    const std::string latin(400, 'x');
    CHECK(cleaned_message(latin) == latin.substr(0, 297) + "…");
    CHECK(cleaned_message(latin.substr(0, 300)) == latin.substr(0, 300));
    CHECK(cleaned_message(latin.substr(0, 295) + "  " + latin) == latin.substr(0, 295) + "…");
    std::string cyrillic;
    for (int i = 0; i < 400; ++i)
        cyrillic += "я";
    CHECK(cleaned_message(cyrillic) == cyrillic.substr(0, 296) + "…"); // between characters
    CHECK(cleaned_message(" \\tMedia is closed \\n") == "Media is closed");
    CHECK(cleaned_message("\\u00d1\\u0080") == "Ñ"); // a control character behind it
    CHECK(cleaned_message(" ") == "rejected with no reason given");
    CHECK(cleaned_message("") == "rejected with no reason given");
}

TEST_CASE("deleting a buyer that does not exist succeeds")
{
    CHECK(outcome_of(parse_as_revoke(200, R"({"Status":"Success"})")) == "ok");
    CHECK(outcome_of(parse_as_revoke(200, R"({"Status":"Failed","Message":"Buyer not found"})")) == "ok");
    CHECK(outcome_of(parse_as_revoke(200, R"({"Status":"Failed","Message":"Application not found"})")) ==
          "misconfigured");
    CHECK(outcome_of(parse_as_revoke(200, R"({"Status":"Failed","Message":"No"})")) == "rejected");
    CHECK(outcome_of(parse_as_revoke(200, R"({})")) == "unknown");
    // A wrong URL proves nothing.
    CHECK(outcome_of(parse_as_revoke(404, "<html>not found</html>")) == "rejected");
    CHECK(outcome_of(parse_as_revoke(500, "")) == "unknown");
}

TEST_CASE("a list is read in all its shapes")
{
    const auto two =
        R"([{"Hash":"123456789","Email":"a@example.org","Recovery":"20","AccessExpirationDate":"2025-12-31 19:00:10"},
                         {"Hash":23456789,"Recovery":"","AccessExpirationDate":"0000-00-00 00:00:00"}])";
    const auto wrap = [](const std::string& items) {
        return "{\"Items\":" + items + ",\"Status\":\"Success\"}";
    };
    for (const auto& body : {wrap(two), wrap("{\"Item\":" + std::string(two) + "}")}) {
        const auto result = parse_as_buyer_list(200, body);
        REQUIRE(result.has_value());
        REQUIRE(result->size() == 2);
        CHECK((*result)[0].hash.expose() == "123456789");
        CHECK((*result)[0].email == "a@example.org");
        CHECK((*result)[0].activations_left == 20);
        CHECK((*result)[0].ends_at == parse_moscow_time("2025-12-31 19:00:10").value());
        CHECK((*result)[1].hash.expose() == "023456789");
        CHECK_FALSE((*result)[1].activations_left);
        CHECK_FALSE((*result)[1].ends_at);
    }
    const auto one = parse_as_buyer_list(200, wrap(R"({"Item":{"Hash":"123-456-789","Recovery":0}})"));
    REQUIRE(one.has_value());
    REQUIRE(one->size() == 1);
    CHECK((*one)[0].hash.expose() == "123456789");
    CHECK((*one)[0].activations_left == 0);
}

TEST_CASE("an empty list is accepted, and a malformed one is an error")
{
    for (const auto* body : {R"({"Items":[],"Status":"Success"})", R"({"Items":"","Status":"Success"})",
             R"({"Items":null,"Status":"Success"})", R"({"Items":{},"Status":"Success"})", R"({"Items":[]})",
             R"({"Items":{"Item":[]},"Status":"Success"})", R"({"Items":{"Item":""},"Status":"Success"})",
             R"({"Status":"Success"})", R"({"Version":"1.0","Versions":[{"version":"1.0"}]})"})
    {
        CAPTURE(body);
        const auto a = parse_as_buyer_list(200, body);
        REQUIRE(a.has_value());
        CHECK(a->empty());
    }
    for (const auto* body : {"", "<Response/>", "{}", R"({"Items":7,"Status":"Success"})",
             R"({"Items":[{"Hash")", R"({"Version":"1.0","Message":"Try later"})",
             R"({"Buyers":[{"Hash":"123456789"}],"Status":"Success"})",
             R"({"Items":{"Buyer":[{"Hash":"123456789"}]},"Status":"Success"})"})
    {
        CAPTURE(body);
        CHECK(outcome_of(parse_as_buyer_list(200, body)) == "unknown");
    }
    CHECK(outcome_of(parse_as_buyer_list(200, R"({"Status":"Failed","Message":"Subscription not found"})")) ==
          "rejected");
}

TEST_CASE("entries without a code are left out")
{
    const auto result = parse_as_buyer_list(
        200, R"({"Items":[{"Email":"x@example.org"},{"Hash":"123456789"},17],"Status":"Success"})");
    REQUIRE(result.has_value());
    CHECK(result->size() == 1);
}

TEST_CASE("video details are parsed in every response format")
{
    const answers::redacted_secrets secrets{key, no_code};
    const auto parse_details = [&](std::string_view body) {
        return answers::parse_video_details(make_raw_response(200, body), secrets);
    };
    const auto one = R"({"Code":"AbCd1234","Duration":"600","Poster":{"Url":"https://cdn/AbCd1234.jpg"}})";
    for (const auto& body :
        {R"({"Medias":[)" + std::string(one) + "]}", R"({"Medias":{"Item":[)" + std::string(one) + "]}}",
            R"({"Medias":{"Item":)" + std::string(one) + "}}"})
    {
        const auto seen = parse_details(body);
        REQUIRE((seen.has_value() && seen->size() == 1));
        CHECK(seen->front().media == "AbCd1234");
        CHECK(seen->front().seconds == 600);
        CHECK(seen->front().poster_url == "https://cdn/AbCd1234.jpg");
    }
    const auto bare = parse_details(R"({"Medias":[{"Code":"AbCd1234","Duration":0,"Poster":null}]})");
    CHECK((bare->front().poster_url.empty() && !bare->front().seconds));
    CHECK(parse_details(R"({"Medias":""})")->empty());
    CHECK(outcome_of(parse_details(R"({"Status":"Failed","Message":"Invalid API key"})")) == "misconfigured");
    CHECK(parse_details(R"({"Status":"Success"})")->empty());
    CHECK(outcome_of(parse_details(R"({"Status":"Success","Videos":[{"Code":"AbCd1234"}]})")) == "unknown");
}
