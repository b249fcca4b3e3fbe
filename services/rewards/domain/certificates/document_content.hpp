// The content of one version of a certificate. The page, the PDF and the signed credential are all made from it, so
// they can't differ.
//
// The date is the holder's day. The document stores the time zone, so a later move does not change the date.
#pragma once

#include "coursegate/base/clock.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace coursegate::rewards {

struct finished_course
{
    std::int64_t course_id = 0;
    std::string title;
    int lessons = 0; // with graded steps; the holder passed all of them
};

struct passed_exam
{
    std::string title;
    int percent = 0; // of correct answers
    int pass_percent = 0;
};

struct certificate_document
{
    std::string code;
    int version = 1;
    std::string language; // "ru"
    std::string school;
    std::string name; // the holder's
    std::string text; // "has successfully completed"
    std::string title;
    std::vector<finished_course> courses;
    std::optional<passed_exam> exam{};
    base::time_point date{}; // when the last requirement was met
    std::string signer;
    std::string signer_role;
    std::optional<std::string> signature{}; // the key of a row in rewards.signature_pictures
    // The holder's at the first issue; it decides the day of `date` for every reader.
    std::string time_zone = "UTC";
};

} // namespace coursegate::rewards
