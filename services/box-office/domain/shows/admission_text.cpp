#include "domain/shows/admission_text.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {

using texts::msg;

std::string describe_admission(
    const texts::localizer& tr, bool has_entrance, std::optional<int> recording_days)
{
    if (!recording_days)
        return tr.text(msg("In person, no live stream"));
    return tr.text(has_entrance ? msg("In person and live stream") : msg("Live stream")) + ", " +
           (*recording_days == 0 ? tr.text(msg("no recording"))
                                 : tr.plural(msg("recording available for {n} day"),
                                       msg("recording available for {n} days"), *recording_days));
}

} // namespace coursegate::box_office
