// The lessons of a course, found by what people call them.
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

    // The lessons that can be meant: none, or several where nobody can tell. Case, blanks, punctuation and ё don't
    // matter, and numbers in front ("1.2 Loops", "Lesson 3: Loops") and the ending of a video's file only where
    // no title is the same without that.
    std::set<std::int64_t> called(std::string_view title) const;

private:
    using index = std::map<std::string, std::set<std::int64_t>>;

    index whole_;
    index unnumbered_; // without what can only be a number in front
    index wordless_;   // without any number in front: of "3 errors", too
};

} // namespace coursegate::web_gateway
