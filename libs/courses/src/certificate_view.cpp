#include "coursegate/courses/certificate_view.hpp"

#include <string_view>

namespace coursegate::courses {

std::optional<certificate_view> make_certificate_view(
    const texts::localizer& tr, const std::optional<course_certificate>& certificate)
{
    using texts::msg;
    if (!certificate)
        return std::nullopt;
    const auto make_view = [&](std::string_view sentence, std::string_view action) {
        return certificate_view{certificate->state, tr.text(sentence), tr.text(action), certificate->path};
    };
    if (certificate->state == award_state::issued)
        return make_view(msg("Your certificate is ready."), msg("View your certificate"));
    if (certificate->state == award_state::withdrawn)
        return make_view(msg("Your certificate has been revoked."), msg("See why"));
    if (certificate->missing == certificate_step::exam)
        return make_view(msg("Pass the exam to get your certificate."), msg("Go to exam"));
    if (certificate->missing == certificate_step::purchase)
        return make_view(
            msg("You have earned a certificate, which is sold separately."), msg("Get certificate"));
    if (certificate->missing == certificate_step::name)
        return make_view(msg("Enter the name to show on your certificate."), msg("Get certificate"));
    return make_view(msg("This course offers a certificate."), msg("View requirements"));
}

} // namespace coursegate::courses
