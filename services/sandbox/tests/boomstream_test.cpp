#include "tests/sandbox_fixture.hpp"

#include <catch2/catch.hpp>

#include <set>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;
using json = nlohmann::ordered_json;

namespace {

json add_buyer_body(const std::string& hash = "123456789", const std::string& code = "SBXGROUP")
{
    return {{"code", code}, {"media", "V1859688"}, {"email", "a@example.org"}, {"name", "Анна"},
        {"notification", 0}, {"hash", hash}, {"access_expire", "2100-12-12 23:59:59"}};
}

const std::string plain_query = "code=SBXGROUP&media=V1859688&email=a%40example.org";

} // namespace

TEST_CASE("addbuyer by POST, JSON and Bearer returns the recorded fields and is idempotent")
{
    sandbox_fixture sandbox;
    const auto first = sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    REQUIRE(first.status == 200);
    CHECK(first.value["Status"] == "Success");
    CHECK(first.value["Hash"] == "123456789");
    CHECK(first.value["Email"] == "a@example.org");
    CHECK(first.value["Recovery"] == 20);
    CHECK(first.value["Period"].is_number_integer());
    CHECK(first.value["DatePurchase"] == "2026-01-02 06:04:05"); // Moscow
    CHECK(first.value["AccessExpirationDate"] == "2100-12-12 23:59:59");
    CHECK(first.value["Version"] == "1.2");
    CHECK(first.value["Versions"].size() == 3);
    CHECK(first.value["RequestURI"] == "/api/ppv/addbuyer");
    const auto again = sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    CHECK(again.value["Hash"] == "123456789");
    CHECK(sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value["Items"].size() == 1);
    const auto ledger = sandbox.call_control("GET", "ledger").value["buyers"];
    REQUIRE(ledger.size() == 1);
    CHECK(ledger[0]["created"] == 1);
    CHECK(ledger[0]["refreshed"] == 1);
    CHECK(ledger[0]["end"] == "2100-12-12 23:59:59");
    CHECK(ledger[0]["end_utc"] == "2100-12-12T20:59:59.000000Z");
}

TEST_CASE("GET with the key in the query returns XML, and echoes the key")
{
    sandbox_fixture sandbox;
    const auto response = sandbox.send("GET", "/api/ppv/addbuyer?apikey=sandbox-key&" + plain_query);
    REQUIRE(response.status == 200);
    CHECK(response.headers.get("Content-Type")->starts_with("text/xml"));
    CHECK(response.body.contains("<Response>"));
    CHECK(response.body.contains("<Items><Item><Hash>"));
    CHECK(response.body.contains("<Status>Success</Status><Version>1.0</Version>"));
    CHECK(response.body.contains("<RequestURI>/api/ppv/addbuyer?apikey=sandbox-key&amp;code=SBXGROUP"));
    const auto list = sandbox.send("GET", "/api/ppv/listbuyers?apikey=sandbox-key&code=SBXGROUP");
    CHECK(list.body.contains("<Items><Item><Email>a@example.org</Email><Phone/><Hash>"));
    CHECK(list.body.contains(
        "<AccessStartDate/><Recovery>20</Recovery><DatePurchase>2026-01-02 06:04:05</DatePurchase>"
        "<IsManual>1</IsManual></Item></Items>"));
    const auto as_json = sandbox.send("GET", "/api/ppv/listbuyers?format=json&ver=1.1&code=SBXGROUP", {},
        {{"Authorization", "Bearer sandbox-key"}});
    CHECK(as_json.value["Items"][0]["Recovery"] == "20"); // a text here
    CHECK(as_json.value["Version"] == "1.1");
    CHECK_FALSE(as_json.value.contains("RequestURI"));
}

TEST_CASE(
    "without a hash a buyer gets nine digits, and the same email a second buyer unless the setting is off")
{
    sandbox_fixture sandbox;
    auto body = add_buyer_body();
    body.erase("hash");
    const auto hash = sandbox.call_boomstream("ppv/addbuyer", body).value["Hash"].get<std::string>();
    CHECK(hash.size() == 9);
    CHECK(hash.find_first_not_of("0123456789") == std::string::npos);
    CHECK(sandbox.call_boomstream("ppv/addbuyer", body).value["Hash"] != hash);
    sandbox.call_control("PUT", "settings", {{"duplicate_buyers", false}});
    CHECK(sandbox.call_boomstream("ppv/addbuyer", body).value["Hash"] == hash);
    CHECK(sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value["Items"].size() == 2);
}

TEST_CASE("every error is HTTP 200 with Status Failed and a message")
{
    sandbox_fixture sandbox;
    const auto message = [](const sandbox_fixture::test_response& response) {
        CHECK(response.status == 200);
        CHECK(response.value["Status"] == "Failed");
        return response.value["Message"].get<std::string>();
    };
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", add_buyer_body(), "wrong")) == "Invalid API key");
    CHECK(message(sandbox.send("GET", "/api/ppv/listbuyers?apikey=wrong&format=json&code=SBXGROUP")) ==
          "Application not found");
    CHECK(message(sandbox.send("GET", "/api/ppv/listbuyers?format=json&code=SBXGROUP")) == "Unauthorized");
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", add_buyer_body("1", "NOTTHERE"))) ==
          "Subscription not found");
    auto body = add_buyer_body();
    body["media"] = "NOTTHERE";
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", body)) == "Media not found");
    body.erase("media");
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", body)) == "Missing required parameter: media");
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", {{"media", "V1859688"}})) ==
          "Missing required parameter: code");
    body = add_buyer_body();
    body["access_expire"] = "soon";
    CHECK(message(sandbox.call_boomstream("ppv/addbuyer", body)) == "Invalid parameter value: access_expire");
    CHECK(message(sandbox.call_boomstream("ppv/nonsense", json::object())) == "Method not found");
    CHECK(message(sandbox.call_boomstream("playlist/list", json::object())) == "Method not found");
    CHECK(message(sandbox.call_boomstream("ppv/deletebuyer", {{"code", "SBXGROUP"}, {"hash", "1"}})) ==
          "Buyer not found");
    CHECK(message(sandbox.call_boomstream("media/info", {{"code", "NOTTHERE"}})) == "Media not found");
    CHECK(message(sandbox.send("POST", "/api/ppv/list", "not json",
              {{"Authorization", "Bearer sandbox-key"}})) == "Invalid JSON");
    // An explicit key wins over a good header.
    CHECK(message(sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}, {"apikey", "wrong"}})) ==
          "Invalid API key");
    sandbox.call_control("PUT", "settings", {{"api_key_ok", false}});
    CHECK(message(sandbox.call_boomstream("ppv/list", json::object())) == "Invalid API key");
    CHECK(sandbox.call_control("GET", "ledger").value["buyers"].empty());
}

TEST_CASE("updatebuyer changes the expiry and the activations, deletebuyer ends it")
{
    sandbox_fixture sandbox;
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    const auto updated = sandbox.call_boomstream("ppv/updatebuyer",
        {{"code", "SBXGROUP"}, {"hash", "123456789"}, {"access_expire", "2027-01-01"}, {"activation", 3}});
    CHECK(updated.value["AccessExpirationDate"] == "2027-01-01 23:59:59");
    CHECK(updated.value["Recovery"] == 3);
    const auto deleted =
        sandbox.call_boomstream("ppv/deletebuyer", {{"code", "SBXGROUP"}, {"hash", "123456789"}});
    CHECK(deleted.value["Status"] == "Success");
    CHECK_FALSE(sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value.contains("Items"));
    CHECK(sandbox.call_control("GET", "ledger").value["buyers"][0]["live"] == false);
}

TEST_CASE("lists come in three shapes, by setting or in turn")
{
    sandbox_fixture sandbox;
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    const auto items = [&] {
        return sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value["Items"];
    };
    CHECK(items().is_array());
    sandbox.call_control("PUT", "settings", {{"list_shape", "item_list"}});
    CHECK(items()["Item"].is_array());
    sandbox.call_control("PUT", "settings", {{"list_shape", "item_object"}});
    CHECK(items()["Item"]["Hash"] == "123456789");
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_body("987654321"));
    CHECK(items()["Item"].size() == 2); // only one item can be an object
    sandbox.call_boomstream("ppv/deletebuyer", {{"code", "SBXGROUP"}, {"hash", "987654321"}});
    sandbox.call_control("PUT", "settings", {{"list_shape", "rotating"}});
    std::set<std::string> shapes;
    for (int i = 0; i < 3; ++i) {
        const auto listed = items();
        shapes.insert(listed.is_array() ? "array" : listed["Item"].is_array() ? "list" : "object");
    }
    CHECK(shapes.size() == 3);
    CHECK(sandbox.call_boomstream("ppv/info", add_buyer_body()).value["Items"]["Item"]["Activation"] == "20");
}

TEST_CASE("ppv/info requires a media code, and a setting makes new buyers begin without devices")
{
    sandbox_fixture sandbox;
    CHECK(sandbox.call_boomstream("ppv/info", {{"code", "SBXGROUP"}}).value["Message"] ==
          "Parameter media is required");
    sandbox.call_control("PUT", "settings", {{"buyers_begin_without_devices", true}});
    CHECK(sandbox.call_boomstream("ppv/addbuyer", add_buyer_body()).value["Recovery"] == 0);
}

TEST_CASE("Status may be missing on success, and numbers may all be texts")
{
    sandbox_fixture sandbox;
    sandbox.call_control("PUT", "settings", {{"omit_status", true}, {"numbers", "strings"}});
    const auto added = sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    CHECK_FALSE(added.value.contains("Status"));
    CHECK(added.value["Recovery"] == "20");
    CHECK(
        sandbox.call_boomstream("ppv/addbuyer", add_buyer_body("1", "NOTTHERE")).value["Status"] == "Failed");
}

TEST_CASE("subscriptions are made, filled and listed; media are described")
{
    sandbox_fixture sandbox;
    const auto created =
        sandbox.call_boomstream("ppv/create", {{"name", "Блок 1"}, {"subscription_type", "password"},
                                                  {"type", "group"}, {"period", 90}, {"activation", 5}});
    REQUIRE(created.value["Status"] == "Success");
    const auto code = created.value["Code"].get<std::string>();
    CHECK(code.size() == 8);
    CHECK(sandbox.call_boomstream("ppv/create", {{"name", "x"}, {"subscription_type", "password"}})
              .value["Message"] == "Missing required parameter: period");
    CHECK(sandbox.call_boomstream("ppv/addmedia", {{"code", code}, {"media", "V1859688"}}).value["Status"] ==
          "Success");
    CHECK(sandbox.call_boomstream("ppv/addmedia", {{"code", code}, {"media", "NOTTHERE"}}).value["Status"] ==
          "Failed");
    const auto listed = sandbox.call_boomstream("ppv/listmedia", {{"code", code}}).value["Medias"];
    REQUIRE(listed.size() == 1);
    CHECK(listed[0]["Width"] == "1920");
    CHECK(listed[0]["Duration"].is_number_integer());
    CHECK_FALSE(listed[0].contains("PublishKey")); // 1.2
    const auto before = sandbox.send("GET", "/api/ppv/listmedia?apikey=sandbox-key&format=json&code=" + code);
    CHECK(before.value["Medias"][0].contains("PublishKey"));
    const auto added = sandbox.call_boomstream(
        "ppv/addbuyer", {{"code", code}, {"media", "V1859688"}, {"email", "b@example.org"}});
    CHECK(added.value["Period"] == 90);
    CHECK(added.value["Recovery"] == 5);
    CHECK(sandbox.call_boomstream("ppv/update", {{"code", code}, {"activation", 9}}).value["Status"] ==
          "Success");
    sandbox.call_control("PUT", "settings", {{"info_needs_buyer", false}});
    CHECK(sandbox.call_boomstream("ppv/info", {{"code", code}}).value["Items"]["Item"]["Activation"] == "9");
    CHECK(sandbox.call_boomstream("ppv/listbuyers", {{"code", code}}).value["Items"].size() == 1);
    CHECK(
        sandbox.call_boomstream("ppv/deletemedia", {{"code", code}, {"media", "V1859688"}}).value["Status"] ==
        "Success");
    CHECK(sandbox.call_boomstream("ppv/list", json::object()).value["Items"].size() == 55);
    CHECK(sandbox.call_boomstream("ppv/delete", {{"code", code}}).value["Status"] == "Success");
    CHECK(sandbox.call_boomstream("ppv/list", json::object()).value["Items"].size() == 54);

    const auto bulk = sandbox.call_boomstream(
        "media/bulkinfo", {{"code", json::array({"V1859688", "NOTTHERE", "V1852228"})}});
    REQUIRE(bulk.value["Items"].size() == 2);
    CHECK(bulk.value["Items"][1]["Title"] == "Добро пожаловать");
    CHECK(
        sandbox
            .send("GET", "/api/media/bulkinfo?apikey=sandbox-key&format=json&code[]=V1859688&code[]=V1852228")
            .value["Items"]
            .size() == 2);
    CHECK(sandbox.call_boomstream("media/info", {{"code", "V1859688"}}).value["PlayerLink"] ==
          "https://play.boomstream.com/V1859688");
}

TEST_CASE("the player plays for a buyer and is restricted for everybody else, always with HTTP 200")
{
    sandbox_fixture sandbox;
    auto r = add_buyer_body();
    r["access_expire"] = "2026-01-02 07:00:00"; // 04:00 UTC
    sandbox.call_boomstream("ppv/addbuyer", r);
    sandbox.call_boomstream(
        "ppv/updatebuyer", {{"code", "SBXGROUP"}, {"hash", "123456789"}, {"activation", 2}});
    const auto open = [&](const std::string& device, const std::string& code = "123456789") {
        const auto response =
            sandbox.send("GET", "/V1855854?id_recovery=" + code, {}, {{"X-Device", device}});
        CHECK(response.status == 200);
        const auto offset = response.body.find("data-state=\"") + 12;
        return response.body.substr(offset, response.body.find('"', offset) - offset);
    };
    CHECK(sandbox.send("GET", "/V1855854").body.contains("data-state=\"no_code\""));
    CHECK(open("phone", "000000000") == "wrong_code");
    CHECK(open("phone") == "plays");
    CHECK(open("phone", "123-456-789") == "plays");
    CHECK(open("laptop") == "plays");
    CHECK(open("tablet") == "no_activation");
    CHECK(sandbox.call_boomstream("ppv/listbuyers", {{"code", "SBXGROUP"}}).value["Items"][0]["Recovery"] ==
          "0");
    sandbox.clock.advance(1h);
    CHECK(open("phone") == "expired");
    CHECK(sandbox.send("GET", "/player.html?code=V1855854").status == 200);
    CHECK(sandbox.send("GET", "/AAAAAAAA").status == 404);
    CHECK(sandbox.send("GET", "/favicon.ico").status == 404);
}

TEST_CASE("a video's reported length is that of the file that it plays, which is served in ranges")
{
    sandbox_fixture sandbox;
    std::size_t total_bytes = 0;
    for (const auto& video : sample_videos) {
        const auto path = "/videos/" + std::string(video.name) + ".mp4";
        const auto file = sandbox.send("GET", path).body;
        total_bytes += file.size();
        const auto number_at = [&, header = file.find("mvhd")](
                                   std::size_t offset) { // ISO/IEC 14496-12, 8.2.2
            unsigned out = 0;
            for (const char byte : file.substr(header + offset, 4))
                out = out * 256 + static_cast<unsigned char>(byte);
            return static_cast<int>(out);
        };
        CHECK(number_at(20) / number_at(16) == video.seconds);
        CHECK(file.contains("mp4a")); // it has sound
        const auto part = sandbox.send("GET", path, {}, {{"Range", "bytes=4-7"}});
        CHECK((part.status == 206 && part.body == "ftyp"));
        CHECK(sandbox.send("GET", path, {}, {{"Range", "bytes=100-"}}).body == file.substr(100));
        CHECK(sandbox.send("GET", path, {}, {{"Range", "bytes=9000000-"}}).status == 416);
    }
    CHECK(total_bytes <= 1'500'000);
}

TEST_CASE("the player can refuse other domains, and can depend on its cookie")
{
    sandbox_fixture sandbox;
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    const std::string url = "/V1855854?id_recovery=123456789";
    const auto activations_left = [&] {
        return sandbox.call_control("GET", "ledger").value["buyers"][0]["recovery"];
    };
    sandbox.call_control(
        "PUT", "settings", {{"allowed_domain", "school.example"}, {"player_cookie", "counts_devices"}});
    CHECK(sandbox.send("GET", url).status == 403);
    CHECK(sandbox.send("GET", url, {}, {{"Referer", "https://other.example/"}}).status == 403);
    for (int visit = 0; visit < 2; ++visit)
        CHECK(sandbox.send("GET", url, {}, {{"Referer", "https://school.example/"}}).status == 200);
    CHECK(activations_left() == 18);

    sandbox.call_control("PUT", "settings", {{"allowed_domain", ""}, {"player_cookie", "required"}});
    CHECK(sandbox.send("GET", url + "&exchanged=1").body.contains("data-state=\"no_cookie\""));
    for (int visit = 0; visit < 2; ++visit)
        CHECK(sandbox.send("GET", url, {}, {{"Cookie", "device=555555555"}}).body.contains("<video"));
    CHECK(activations_left() == 17);
}

TEST_CASE("the player's config says whether a code works, and spends an activation only with the setting")
{
    sandbox_fixture sandbox;
    sandbox.call_boomstream("ppv/addbuyer", add_buyer_body());
    const auto config = [&](const std::string& query) {
        return sandbox.send("GET", "/V1855854/config" + query);
    };
    const auto closed = config("");
    CHECK(closed.status == 200);
    CHECK(closed.value["mediaData"].is_null());
    CHECK(closed.value["accessRestricted"]["message"] == "access_restricted");
    const auto open = config("?id_recovery=123456789");
    CHECK(open.value["mediaData"].is_object());
    CHECK(open.value["accessRestricted"].is_null());
    CHECK(open.value["entity"]["title"] == "Переменные");
    CHECK(sandbox.send("GET", "/AAAAAAAA/config").status == 404);
    CHECK(sandbox.call_control("GET", "ledger").value["buyers"][0]["recovery"] == 20);
    sandbox.call_control("PUT", "settings", {{"config_spends_activation", true}});
    config("?id_recovery=123456789");
    config("?id_recovery=123456789");
    CHECK(sandbox.call_control("GET", "ledger").value["buyers"][0]["recovery"] == 19);
}

TEST_CASE("a single subscription opens one lesson only")
{
    sandbox_fixture sandbox;
    auto body = add_buyer_body("123456789", "S1859688");
    sandbox.call_boomstream("ppv/addbuyer", body);
    CHECK(sandbox.send("GET", "/V1859688/config?id_recovery=123456789").value["mediaData"].is_object());
    CHECK(sandbox.send("GET", "/V1855854/config?id_recovery=123456789").value["mediaData"].is_null());
    body["media"] = "V1855854";
    CHECK(sandbox.call_boomstream("ppv/addbuyer", body).value["Message"] == "Media not found");
}
