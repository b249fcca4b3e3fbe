#include "domain/shows/admission_text.hpp"

#include "coursegate/texts/catalogue.hpp"

namespace coursegate::box_office {

using texts::say;

std::string describe_admission(
    const texts::localizer& tr, bool has_entrance, std::optional<int> recording_days)
{
    if (!recording_days)
        return tr.text(say("In person, no live stream"));
    return tr.text(has_entrance ? say("In person and live stream") : say("Live stream")) + ", " +
           (*recording_days == 0 ? tr.text(say("no recording"))
                                 : tr.plural(say("recording available for {n} day"),
                                       say("recording available for {n} days"), *recording_days));
}

} // namespace coursegate::box_office
