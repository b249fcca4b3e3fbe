#include "domain/unlock_mode.hpp"

#include "coursegate/base/enum_names.hpp"
#include "coursegate/site/request_error.hpp"

namespace coursegate::billing {
namespace {

constexpr base::enum_names<unlock_mode, 4> unlock_mode_names{
    {{{unlock_mode::no_videos, "no_videos"}, {unlock_mode::immediate, "immediate"},
        {unlock_mode::on_progress, "on_progress"}, {unlock_mode::mixed, "mixed"}}}};

} // namespace

std::string_view to_string(unlock_mode o)
{
    return unlock_mode_names.name_of(o);
}

std::optional<unlock_mode> parse_unlock_mode(std::string_view word)
{
    return unlock_mode_names.find(word);
}

unlock_mode validate_unlock_mode(std::string_view word, const std::string& field)
{
    const auto o = parse_unlock_mode(word);
    if (o != unlock_mode::immediate && o != unlock_mode::on_progress)
        throw site::invalid(field, "The unlock mode must be immediate or on_progress.");
    return *o;
}

std::string unlock_mode_text(const texts::localizer& tr, unlock_mode o)
{
    switch (o) {
    case unlock_mode::immediate:
        return tr.text(texts::say("All videos unlock immediately."));
    case unlock_mode::on_progress:
        return tr.text(texts::say("Videos unlock one by one as lessons are passed on Stepik."));
    case unlock_mode::mixed:
        return tr.text(texts::say(
            "Some courses unlock immediately. In the others, videos unlock as lessons are passed on "
            "Stepik."));
    case unlock_mode::no_videos:
        break;
    }
    return {};
}

} // namespace coursegate::billing
