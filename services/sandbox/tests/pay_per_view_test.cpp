#include "domain/boomstream/moscow_time.hpp"
#include "domain/boomstream/pay_per_view.hpp"
#include "tests/sample.hpp"

#include <catch2/catch.hpp>

using namespace coursegate;
using namespace coursegate::sandbox;
using namespace std::chrono_literals;

namespace {

struct ppv_fixture
{
    ppv_fixture()
    {
        for (const auto* code : {"VIDEOAAA", "VIDEOBBB"}) {
            media_item video;
            video.code = code;
            video.title = code;
            project.add_media(video);
        }
        subscription group;
        group.code = "GROUP001";
        group.kind = subscription_kind::group;
        group.media = {"VIDEOAAA", "VIDEOBBB"};
        group.activation = 2;
        project.add_subscription(group);
        subscription single;
        single.code = "SINGLE01";
        single.media = {"VIDEOAAA", "VIDEOBBB"};
        project.add_subscription(single);
    }

    base::result<sandbox::project::added> add_buyer(const std::string& code, const std::string& hash,
        std::optional<std::string> end = {}, bool reuse = false)
    {
        buyer_request request;
        request.subscription = code;
        request.media = "VIDEOAAA";
        request.email = "a@example.org";
        request.hash = hash;
        request.access_expire = std::move(end);
        return project.add_buyer(request, now, random, reuse);
    }

    base::time_point now = base::parse_iso8601("2026-01-02T03:04:05Z").value();
    seeded_random random;
    sandbox::project project{"key", "test"};
};

} // namespace

TEST_CASE("addbuyer is idempotent by subscription and hash")
{
    ppv_fixture fixture;
    const auto first = fixture.add_buyer("GROUP001", "123456789", "2026-12-31");
    REQUIRE(first.has_value());
    CHECK(first->is_new);
    CHECK(first->buyer->recovery == 2);
    CHECK(format_moscow_time(first->buyer->expires_at) == "2026-12-31 23:59:59");
    const auto second = fixture.add_buyer("GROUP001", "123456789", "2027-01-01 10:00:00");
    REQUIRE(second.has_value());
    CHECK_FALSE(second->is_new);
    CHECK(second->buyer->created == 1);
    CHECK(second->buyer->refreshed == 1);
    CHECK(format_moscow_time(second->buyer->expires_at) == "2027-01-01 10:00:00");
    CHECK(fixture.project.find_subscription("GROUP001")->buyers.size() == 1);
    CHECK(fixture.add_buyer("SINGLE01", "123456789")->is_new); // another subscription, another buyer
}

TEST_CASE("without a hash each call makes a buyer with nine digits, unless emails are reused")
{
    ppv_fixture fixture;
    const auto first = fixture.add_buyer("GROUP001", "");
    const auto second = fixture.add_buyer("GROUP001", "");
    CHECK(first->buyer->hash.size() == 9);
    CHECK(first->buyer->hash != second->buyer->hash);
    const auto third = fixture.add_buyer("GROUP001", "", {}, true);
    CHECK(third->buyer->hash == first->buyer->hash);
}

TEST_CASE(
    "a new hash for an email that is there makes a second buyer, replaces the old hash, or is not taken")
{
    ppv_fixture fixture;
    REQUIRE(fixture.add_buyer("GROUP001", "111111111").has_value());
    buyer_request request;
    request.subscription = "GROUP001";
    request.media = "VIDEOAAA";
    request.email = "a@example.org";
    request.hash = "222222222";
    const auto add = [&](same_email_handling rule) {
        return fixture.project.add_buyer(request, fixture.now, fixture.random, false, rule);
    };
    const auto tried = [&](const char* hash) {
        return fixture.project.check_playback("VIDEOAAA", hash, "", fixture.now, /*spend=*/false);
    };
    CHECK(add(same_email_handling::kept)->buyer->hash == "111111111");
    CHECK(tried("222222222") == playback_result::wrong_code);
    CHECK(add(same_email_handling::replaced)->buyer->hash == "222222222");
    CHECK(tried("111111111") == playback_result::wrong_code);
    request.hash = "333333333";
    CHECK(add(same_email_handling::second)->is_new);
    CHECK(tried("222222222") == playback_result::plays);
    CHECK(tried("333333333") == playback_result::plays);
}

TEST_CASE("a deleted buyer is gone for everybody and may come back")
{
    ppv_fixture fixture;
    REQUIRE(fixture.add_buyer("GROUP001", "123456789").has_value());
    REQUIRE(fixture.project.delete_buyer("GROUP001", "123456789", fixture.now).has_value());
    CHECK(fixture.project.delete_buyer("GROUP001", "123456789", fixture.now).error().code ==
          ppv_errc::unknown_buyer);
    CHECK(fixture.project.check_playback("VIDEOAAA", "123456789", "", fixture.now, /*spend=*/false) ==
          playback_result::wrong_code);
    const auto back = fixture.add_buyer("GROUP001", "123456789");
    CHECK(back->is_new);
    CHECK(back->buyer->created == 2);
    CHECK(back->buyer->deleted == 1);
}

TEST_CASE("unknown codes and bad dates are rejected")
{
    ppv_fixture fixture;
    CHECK(fixture.add_buyer("NOTTHERE", "1").error().code == ppv_errc::unknown_subscription);
    CHECK(fixture.add_buyer("GROUP001", "1", "2026-13-01").error().code == ppv_errc::bad_value);
    buyer_request request;
    request.subscription = "GROUP001";
    request.media = "NOTTHERE";
    CHECK(fixture.project.add_buyer(request, fixture.now, fixture.random, false).error().code ==
          ppv_errc::unknown_media);
    request.hash = "1";
    CHECK(fixture.project.update_buyer(request, fixture.now).error().code == ppv_errc::unknown_buyer);
    CHECK(fixture.project.find_subscription("GROUP001")->buyers.empty());
}

TEST_CASE("a group opens all its videos, a single subscription only the buyer's own")
{
    ppv_fixture fixture;
    REQUIRE(fixture.add_buyer("SINGLE01", "111222333").has_value());
    CHECK(fixture.project.check_playback("VIDEOAAA", "111222333", "d", fixture.now, /*spend=*/true) ==
          playback_result::plays);
    CHECK(fixture.project.check_playback("VIDEOBBB", "111222333", "d", fixture.now, /*spend=*/true) ==
          playback_result::wrong_code);
    REQUIRE(fixture.add_buyer("GROUP001", "111222333").has_value());
    CHECK(fixture.project.check_playback("VIDEOBBB", "111-222-333", "d", fixture.now, /*spend=*/true) ==
          playback_result::plays);
    CHECK(fixture.project.check_playback("VIDEOBBB", "", "d", fixture.now, /*spend=*/true) ==
          playback_result::no_code);
}

TEST_CASE("each new device spends an activation until none is left, and updatebuyer gives more")
{
    ppv_fixture fixture;
    REQUIRE(fixture.add_buyer("GROUP001", "123456789").has_value());
    const auto watch_on = [&](const char* device) {
        return fixture.project.check_playback("VIDEOAAA", "123456789", device, fixture.now, /*spend=*/true);
    };
    CHECK(watch_on("phone") == playback_result::plays);
    CHECK(watch_on("phone") == playback_result::plays);
    CHECK(watch_on("laptop") == playback_result::plays);
    CHECK(watch_on("tablet") == playback_result::no_activation);
    CHECK(fixture.project.check_playback("VIDEOAAA", "123456789", "tablet", fixture.now, /*spend=*/false) ==
          playback_result::no_activation);
    CHECK(watch_on("phone") == playback_result::plays);
    buyer_request more;
    more.subscription = "GROUP001";
    more.hash = "123456789";
    more.activation = 1;
    const auto updated = fixture.project.update_buyer(more, fixture.now);
    REQUIRE(updated.has_value());
    CHECK((*updated)->recovery == 1);
    CHECK(watch_on("tablet") == playback_result::plays);
}

TEST_CASE("access expires on time, in Moscow time")
{
    ppv_fixture fixture;
    REQUIRE(fixture.add_buyer("GROUP001", "123456789", "2026-01-02 07:00:00").has_value()); // 04:00 UTC
    CHECK(fixture.project.check_playback("VIDEOAAA", "123456789", "d", fixture.now, /*spend=*/true) ==
          playback_result::plays);
    CHECK(fixture.project.check_playback("VIDEOAAA", "123456789", "d", fixture.now + 56min, /*spend=*/true) ==
          playback_result::expired);
    const auto forever = fixture.add_buyer("GROUP001", "123456789", "0000-00-00 00:00:00");
    CHECK_FALSE(forever->buyer->expires_at.has_value());
}

TEST_CASE("Moscow time round-trips")
{
    const auto t = base::parse_iso8601("2025-12-31T21:30:00Z").value();
    CHECK(format_moscow_time(t) == "2026-01-01 00:30:00");
    CHECK(parse_moscow_time("2026-01-01 00:30:00", "").value() == t);
    CHECK(format_moscow_time({}) == "0000-00-00 00:00:00");
    CHECK(parse_moscow_time("2100-12-12 23:59:59", "").value().has_value());
    CHECK(format_moscow_time(parse_moscow_time("2026-02-28", "23:59:59").value()) == "2026-02-28 23:59:59");
    CHECK_FALSE(parse_moscow_time("2026-02-30", "23:59:59").has_value());
    CHECK_FALSE(parse_moscow_time("tomorrow", "23:59:59").has_value());
    CHECK(parse_moscow_time("", "").has_value());
}

TEST_CASE("generated codes have eight characters, and only a nine-digit code loses its hyphens")
{
    CHECK(make_code('V', 1852228, 0) == "V1852228");
    CHECK(make_code('V', 700'000'001, 0).size() == 8);
    CHECK(make_code('V', 1852228, 3).size() == 8);
    CHECK(make_code('V', 1852228, 3) != make_code('V', 1852228, 4));
    CHECK(without_hyphens("123-456-789") == "123456789");
    CHECK(without_hyphens("site|1|VIDEOAAA") == "site|1|VIDEOAAA");
    CHECK(without_hyphens("a12-456-789") == "a12-456-789");
}

TEST_CASE("the sample project has a group and one single subscription per lesson")
{
    const testkit::fake_clock clock;
    world w{clock, sample_data()};
    const auto* const project = w.find_project("sandbox-key");
    REQUIRE(project != nullptr);
    CHECK(project->subscriptions().size() == 54);
    CHECK(project->media().size() == 51);
    REQUIRE(project->find_subscription("SBXGROUP") != nullptr);
    CHECK(project->find_subscription("SBXGROUP")->media.size() == 51);
    CHECK(project->find_subscription("SBXVIDEO")->media.size() == 51);
    CHECK(project->find_subscription("S1859688")->media == std::vector<std::string>{"V1859688"});
}
