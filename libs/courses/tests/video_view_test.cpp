#include "coursegate/courses/video_view.hpp"

#include <catch2/catch.hpp>

using namespace coursegate::courses;

namespace {

access_trail lesson_of_two_parts()
{
    access_trail trail;
    for (int part = 1; part <= 2; ++part) {
        auto& video = trail.media.emplace_back();
        video.part = part;
        video.seconds = 600 * part;
        video.poster = "/posters/" + std::to_string(part);
    }
    return trail;
}

} // namespace

TEST_CASE("a video resumes in the part that was not watched to the end")
{
    auto trail = lesson_of_two_parts();
    auto view = make_video_view(trail, /*is_open=*/true);
    CHECK((view.part == 1 && view.position == 0 && view.seconds == 1800 && view.poster == "/posters/1"));

    trail.watching = {
        {.part = 1, .position = 0, .to_the_end = true}, {.part = 2, .position = 760, .to_the_end = false}};
    view = make_video_view(trail, /*is_open=*/true);
    CHECK((view.part == 2 && view.position == 760 && view.poster == "/posters/2" && !view.is_watched));

    trail.watching[1] = {.part = 2, .position = 0, .to_the_end = true};
    view = make_video_view(trail, /*is_open=*/true);
    CHECK((view.part == 1 && view.position == 0 && view.is_watched)); // a watched video starts again
}

TEST_CASE("a video resumes in the part that was seen last, also on a second viewing")
{
    auto lesson = lesson_of_two_parts();
    const coursegate::base::time_point later(std::chrono::hours(1));
    lesson.watching = {
        {.part = 2, .position = 84, .to_the_end = false, .last_at = later}}; // the first part was skipped
    CHECK(make_video_view(lesson, /*is_open=*/true).part == 2);

    lesson.watching = {{.part = 1, .position = 0, .to_the_end = true},
        {.part = 2, .position = 84, .to_the_end = true, .last_at = later}};
    const auto video = make_video_view(lesson, /*is_open=*/true);
    CHECK((video.part == 2 && video.position == 84 && video.elapsed == 684 && video.is_watched));

    lesson.watching = {{.part = 1, .position = 0, .to_the_end = true, .last_at = later},
        {.part = 2, .position = 0, .to_the_end = true}};
    CHECK(make_video_view(lesson, /*is_open=*/true).part == 2);
}

TEST_CASE("a locked lesson shows no poster, and a partly known duration is omitted")
{
    auto t = lesson_of_two_parts();
    t.media[1].seconds.reset();
    const auto v = make_video_view(t, /*is_open=*/false);
    CHECK(v.poster.empty());
    CHECK(v.seconds == 0);
    CHECK_FALSE(make_video_view(access_trail(), /*is_open=*/true).is_watched);
}

TEST_CASE("a video position is formatted as in a player")
{
    CHECK(format_video_time(45) == "0:45");
    CHECK(format_video_time(760) == "12:40");
    CHECK(format_video_time(3725) == "1:02:05");
}
