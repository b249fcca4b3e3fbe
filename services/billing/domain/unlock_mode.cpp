#include "domain/unlock_mode.hpp"

#include "coursegate/site/choice.hpp"

namespace coursegate::billing {

unlock_mode validate_unlock_mode(std::string_view name, const std::string& field)
{
    return site::validate_choice_among<unlock_mode>(
        name, field, {unlock_mode::immediate, unlock_mode::on_progress});
}

std::string unlock_mode_text(const texts::localizer& tr, unlock_mode mode)
{
    switch (mode) {
    case unlock_mode::immediate:
        return tr.text(texts::msg("All videos unlock immediately."));
    case unlock_mode::on_progress:
        return tr.text(texts::msg("Videos unlock one by one as lessons are passed on Stepik."));
    case unlock_mode::mixed:
        return tr.text(texts::msg(
            "Some courses unlock immediately. In the others, videos unlock as lessons are passed on "
            "Stepik."));
    case unlock_mode::no_videos:
        break;
    }
    return {};
}

} // namespace coursegate::billing
