// The words that sending adds to a post, in the post's language. Pure functions, for any thread.
#pragma once

#include "domain/facts/facts.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <string>
#include <string_view>

namespace coursegate::publisher {

// The label of the button below every post.
std::string post_button(const texts::catalogue& words, std::string_view locale);

// One line that tells readers what has changed since the post went out with the facts `first`; empty if nothing
// material has. A new price is told only by a post that `shows_price`.
std::string change_note(const texts::catalogue& words, std::string_view locale, const facts& first,
    const facts& now, bool shows_price);

} // namespace coursegate::publisher
