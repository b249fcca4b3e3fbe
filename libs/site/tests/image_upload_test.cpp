#include "coursegate/async/task_group.hpp"
#include "coursegate/site/image_upload.hpp"
#include "coursegate/site/multipart.hpp"
#include "coursegate/testkit/run.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;

TEST_CASE("a user's many images delay another user by one image")
{
    const auto dot = images::encode_png({1, 1, {0, 0, 0, 255}}, images::poster_limits);
    const auto mallory = base::new_uuid();
    std::string finished;
    const auto upload = [&](char name) -> async::task<void> {
        const auto user = name == 'm' ? mallory : base::new_uuid();
        co_await site::reencode_image(user, {"poster", images::poster_limits}, dot);
        finished += name;
    };
    boost::asio::io_context loop;
    testkit::run(loop, [&]() -> async::task<void> {
        async::task_group uploads(loop.get_executor());
        for (const char name : std::string("mmmma"))
            uploads.spawn("upload", [&upload, name] { return upload(name); });
        co_await uploads.close(/*cancel=*/false);
    });
    CHECK(finished == "mammm");
}

TEST_CASE("the large body limit of an image route is for the image alone")
{
    const auto read = [](const std::string& other) {
        http::request request;
        request.body = R"({"poster": "YWJj", "other": )" + other + "}";
        boost::asio::io_context loop;
        return testkit::run(loop, [&] { return site::read_image_body({}, request, "poster"); }).file;
    };
    std::string values;
    for (int i = 0; i < 30'000; ++i)
        values += "{},";
    CHECK(read(std::string(100'000, ' ') + "1") == "abc");
    CHECK_THROWS_WITH(read("[" + values + "{}]"), Catch::Contains("too much data"));

    const auto body =
        "--x\r\nContent-Disposition: form-data; name=title\r\n\r\n" + std::string(7 << 20, 'a') + "\r\n--x--";
    CHECK_THROWS_WITH(site::multipart::parse("multipart/form-data; boundary=x", body).text("title"),
        Catch::Contains("too much text"));
}

TEST_CASE("a large image in JSON may have escapes, and must be in its own field")
{
    const auto read = [](const std::string& field, const std::string& ending) {
        http::request request;
        request.body = R"({"title": "a \" and a \\", ")" + field + R"(": ")" + std::string(1 << 20, 'A') +
                       ending + "\"}";
        boost::asio::io_context loop;
        return testkit::run(loop, [&] { return site::read_image_body({}, request, "poster"); }).file;
    };
    const auto file = read("poster", R"(\/\u002B/+)");
    CHECK((file == std::string(3 << 18, '\0') + "\xFF\xEF\xFE"));
    CHECK_THROWS_WITH(read("poster", "AAA\\u0141"), Catch::Contains("Base64"));
    CHECK_THROWS_WITH(read("other", ""), Catch::Contains("too much data"));
}
