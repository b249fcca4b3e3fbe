// A position is only valid in the recording in which it was reached. Recordings are told apart by their lengths, so
// that a corrected copy of a video still resumes.
#pragma once

namespace coursegate::courses {

// Lengths are in seconds, and 0 where they are not known. Players and Boomstream's API round them differently.
constexpr bool is_other_recording(int length, int other_length)
{
    constexpr int tolerance = 2;
    return length > 0 && other_length > 0 &&
           (length > other_length + tolerance || other_length > length + tolerance);
}

} // namespace coursegate::courses
