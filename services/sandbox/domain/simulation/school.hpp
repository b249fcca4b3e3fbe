// Courses, people and pictures that replace the recorded sample course. school_file.hpp has the format.
#pragma once

#include "domain/boomstream/sample_videos.hpp"
#include "domain/stepik/course.hpp"
#include "domain/stepik/enrollment.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace coursegate::sandbox {

struct school
{
    struct listed_course
    {
        sandbox::course course;
        std::string project_key;
        bool has_subscriptions = true; // false: its author has only uploaded the videos
    };

    std::string language = "ru";
    std::vector<std::string> first_names, last_names; // for students without a name; empty: Russian ones
    std::vector<person> people;
    std::vector<listed_course> courses;          // empty: the recorded one
    std::map<std::int64_t, std::string> images;  // PNG files, by the id of a course or a lesson
    std::map<std::int64_t, sample_video> videos; // by the id of a lesson

    sample_video video_of(std::int64_t lesson) const
    {
        const auto chosen = videos.find(lesson);
        return chosen != videos.end()
                   ? chosen->second
                   : sample_videos.at(static_cast<std::size_t>(lesson) % sample_videos.size());
    }

    std::string localized(const char* english, const char* russian, const char* ukrainian) const
    {
        return language == "ru" ? russian : language == "uk" ? ukrainian : english;
    }
};

} // namespace coursegate::sandbox
