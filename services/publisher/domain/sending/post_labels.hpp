// Labels added to a post, in the post's language. Pure functions, for any thread.
#pragma once

#include "domain/facts/post_facts.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <string>
#include <string_view>

namespace coursegate::publisher {

// The label of the button below every post.
// Empty for a plain post, which has no button.
std::string post_button_label(
    const texts::catalogue& catalogue, std::string_view locale, subject_type subject_kind);

// One line that tells readers what has changed since the post was published with the facts `published`; empty if
// nothing material has. A new price is mentioned only by a post that `shows_price`.
std::string format_change_note(const texts::catalogue& catalogue, std::string_view locale,
    const post_facts& published, const post_facts& current, bool shows_price);

} // namespace coursegate::publisher
