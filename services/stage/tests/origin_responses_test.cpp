#include "domain/studio/origin_responses.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::stage;

TEST_CASE("origin statistics list each publisher and ignore implausible encoder values", "[studio]")
{
    const auto all = parse_publishers(
        "<rtmp><bw_in>9</bw_in><stream><name>a</name><time>4000</time><bw_in>0</bw_in><bytes_in>500000</bytes_in>"
        "<client><id>6</id></client><client><id>7</id><time>9000</time><publishing/></client><meta><video>"
        "<width>1280</width><height>99999999999</height><frame_rate>1000</frame_rate></video><audio><codec>AAC</codec>"
        "</audio></meta><publishing/></stream><stream><name>b</name><client><id>8</id></client></stream></rtmp>");
    REQUIRE(all.value().size() == 1);
    const auto& publisher = all->front();
    CHECK((publisher.name == "a" && publisher.client_id == 7 && publisher.kbit_per_second == 1000));
    CHECK((publisher.width == 1280 && publisher.height == 0 && publisher.frame_rate == 0));
    CHECK((publisher.video_codec.empty() && publisher.audio_codec == "AAC"));
    CHECK_FALSE(parse_publishers("<html>Welcome to nginx!</html>"));
}

TEST_CASE("segments of an earlier encoder do not affect the keyframe interval", "[studio]")
{
    const auto found =
        parse_segments("#EXTINF:1.000,\n1000.ts\n#EXT-X-DISCONTINUITY\n#EXTINF:5.000,\n3000.ts\n", 2000);
    REQUIRE(found.size() == 1);
    CHECK((found[0].began_ms == 3000 && found[0].seconds == 5 && found[0].follows_break));
}

TEST_CASE("profiles and channels that not every browser plays are noticed", "[studio]")
{
    const auto parse = [](const std::string& track, const std::string& content) {
        return parse_publishers("<rtmp><stream><client><publishing/></client><" + track + ">" + content +
                                "</" + track + "></stream></rtmp>")
            .value()
            .at(0);
    };
    CHECK(parse("video", "<profile></profile>").has_rare_video_profile);
    CHECK_FALSE(parse("video", "<profile>Main</profile>").has_rare_video_profile);
    CHECK_FALSE(parse("video", "<codec>H264</codec>").has_rare_video_profile);
    CHECK(parse("audio", "<profile>Main</profile>").has_rare_audio_format);
    CHECK(parse("audio", "<profile>LC</profile><channels>6</channels>").has_rare_audio_format);
    CHECK_FALSE(parse("audio", "<profile>HE</profile><channels>2</channels>").has_rare_audio_format);
}
