// The view model of a lesson's video: poster, duration and resume position.
#pragma once

#include "coursegate/courses/access_trail.hpp"

#include <string>

namespace coursegate::courses {

// Describes all parts of a lesson together, except for the fields that refer to `part`.
struct video_view
{
    std::string poster;      // URL of the poster of `part` on our site; empty: none, or the lesson is closed
    int seconds = 0;         // how long it is; 0: not known
    int part = 1;            // what to watch: where the student has stopped, or the one that comes next
    int position = 0;        // seconds into `part`, where the student was last; 0: from the beginning
    bool is_watched = false; // all parts, to the end
    int elapsed = 0;         // `position` plus the length of the earlier parts
};

video_view make_video_view(const access_trail& trail, bool is_open);

// "0:45", "12:40", "1:02:05": the same in every language.
std::string format_video_time(int seconds);

} // namespace coursegate::courses
