#include "domain/season_passes/pass_texts.hpp"

#include "coursegate/texts/catalogue.hpp"
#include "coursegate/texts/localizer.hpp"

namespace coursegate::box_office {
namespace {

using texts::msg;

texts::localizer author_localizer(const std::string& language)
{
    static const texts::catalogue all;
    return {all, {language, "UTC"}};
}

} // namespace

std::string describe_season_pass(
    const season_pass& season, const std::string& course_title, const std::string& language)
{
    return author_localizer(language).text(
        season.covers == season_scope::course
            ? msg("Includes all ticketed events of the course “{course}”. If capacity is limited, reserve "
                  "your free seat on the event page, subject to availability.")
            : msg("Includes all ticketed events from this seller. If capacity is limited, reserve your free "
                  "seat on the event page, subject to availability."),
        {{"course", course_title}});
}

std::string pass_ticket_type_title(const show& show, const std::string& language)
{
    return author_localizer(language).text(
        show.is_for_course() ? msg("For students") : msg("With season pass"));
}

} // namespace coursegate::box_office
