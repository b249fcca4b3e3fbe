#include "domain/check_in/entrance.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <algorithm>

namespace coursegate::box_office {

using texts::msg;

std::string validate_new_entrance(std::string_view title, const std::vector<entrance>& others)
{
    auto name = site::validate_line(title, "title", 60, 1);
    if (std::ranges::any_of(others, [&](const entrance& other) {
            return other.title == name && other.state != entrance_state::ended;
        }))
        throw site::invalid("title",
            input::error_message{
                std::string(msg(
                    "An entrance with this name already exists. Use a unique name to identify it in the report.")),
                {}});
    if (std::ssize(others) >= max_entrances)
        throw site::limit_reached("title",
            {std::string(msg("An event can have up to {max} entrances. Several phones can share one link.")),
                {{"max", std::to_string(max_entrances)}}});
    return name;
}

} // namespace coursegate::box_office
