// A course's certificate as the dashboard and the bot show it. The certificate's own pages belong to the rewards
// module.
#pragma once

#include "coursegate/courses/states.hpp"
#include "coursegate/texts/localizer.hpp"

#include <optional>
#include <string>

namespace coursegate::courses {

// What a student who has earned a certificate may still have to do.
BOOST_DEFINE_ENUM_CLASS(certificate_step, exam, purchase, name)

struct course_certificate
{
    award_state state = award_state::offered;
    std::string path{};                        // the page of the student's next step
    std::optional<certificate_step> missing{}; // the first step that is not done
};

struct certificate_view
{
    award_state state = award_state::offered;
    std::string sentence;
    std::string action;
    std::string path; // on the site, and in the Mini App

    // If so, `action` is the student's next step in the course.
    bool is_reached() const { return state == award_state::earned || state == award_state::issued; }
};

std::optional<certificate_view> make_certificate_view(
    const texts::localizer& tr, const std::optional<course_certificate>& certificate);

} // namespace coursegate::courses
