// Finds the lessons of a course by their titles, as people write them.
#pragma once

#include "domain/course.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

class lesson_titles
{
public:
    // Lessons that are no longer part of the course have no titles here.
    explicit lesson_titles(const std::vector<lesson>& structure);

    // The lessons that match `title`: none, one, or several if it is ambiguous. Case, blanks, punctuation and
    // ё don't matter. A leading number ("1.2 Loops", "Lesson 3: Loops") and a video file's extension are
    // ignored only if no title matches with them.
    std::set<std::int64_t> find_by_title(std::string_view title) const;

private:
    using index = std::map<std::string, std::set<std::int64_t>>;

    index full_titles_;
    index unnumbered_; // titles without a leading number that is clearly an ordinal
    index digitless_;  // titles without any leading number, even that of "3 errors"
};

} // namespace coursegate::web_gateway
