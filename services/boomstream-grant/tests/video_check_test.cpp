#include "domain/video_check.hpp"

#include <catch2/catch.hpp>

using coursegate::boomstream_grant::status_from;
using coursegate::courses::video_status;

TEST_CASE("only an explicit answer changes the status of a video")
{
    CHECK_FALSE(status_from({}));
    CHECK_FALSE(status_from({.exists = true}));
    CHECK_FALSE(status_from({.is_listed = false}));
    CHECK_FALSE(status_from({.exists = true, .is_listed = false, .is_list_empty = true}));
    CHECK(status_from({.exists = false, .is_listed = true}) == video_status::missing);
    CHECK(status_from({.is_listed = true}) == video_status::ready);
    CHECK(status_from({.is_processed = false, .is_listed = true}) == video_status::processing);
    CHECK(status_from({.exists = true, .is_listed = false}) == video_status::not_in_subscription);
    CHECK(status_from({.exists = true, .is_listed = false, .is_list_empty = true, .is_rejected = true}) ==
          video_status::not_in_subscription);
}
