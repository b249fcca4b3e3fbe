#include "coursegate/courses/certificate_view.hpp"

#include <string_view>

namespace coursegate::courses {

std::optional<certificate_view> make_certificate_view(
    const texts::localizer& tr, const std::optional<course_certificate>& certificate)
{
    using texts::say;
    if (!certificate)
        return std::nullopt;
    const auto make_view = [&](std::string_view sentence, std::string_view action) {
        return certificate_view{certificate->state, tr.text(sentence), tr.text(action), certificate->path};
    };
    if (certificate->state == award_state::issued)
        return make_view(say("Your certificate is ready."), say("View your certificate"));
    if (certificate->state == award_state::withdrawn)
        return make_view(say("Your certificate has been revoked."), say("See why"));
    if (certificate->missing == "exam")
        return make_view(say("Pass the exam to get your certificate."), say("Go to exam"));
    if (certificate->missing == "purchase")
        return make_view(
            say("You have earned a certificate, which is sold separately."), say("Get certificate"));
    if (certificate->missing == "name")
        return make_view(say("Enter the name to show on your certificate."), say("Get certificate"));
    return make_view(say("This course offers a certificate."), say("View requirements"));
}

} // namespace coursegate::courses
