#include "domain/sending/post_labels.hpp"

#include <algorithm>

namespace coursegate::publisher {

std::string post_button_label(
    const texts::catalogue& catalogue, std::string_view locale, subject_type subject_kind)
{
    return subject_kind == subject_type::none ? "" : catalogue.text(locale, texts::msg("Learn more"));
}

std::string format_change_note(const texts::catalogue& catalogue, std::string_view locale,
    const post_facts& published, const post_facts& current, bool shows_price)
{
    using texts::msg;
    if (current.is_cancelled && !published.is_cancelled)
        return catalogue.text(locale, msg("This event has been cancelled."));
    const auto changes = changed_material_facts(published, current);
    std::string out;
    const auto add = [&](material_fact change, std::string_view sentence) {
        if (std::ranges::find(changes, change) != changes.end())
            out += (out.empty() ? "" : " ") + catalogue.text(locale, sentence);
    };
    add(material_fact::time, msg("The time has changed."));
    add(material_fact::venue, msg("The venue has changed."));
    if (shows_price)
        add(material_fact::price,
            current.prices.empty() ? msg("The sale has ended.") : msg("The price has changed."));
    return out;
}

} // namespace coursegate::publisher
