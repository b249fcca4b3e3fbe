// Draws a post's poster. Its words are the values of the post's placeholders, so both say the same.
#pragma once

#include "domain/facts/post_facts.hpp"

#include "coursegate/texts/catalogue.hpp"

#include <string>
#include <string_view>

namespace coursegate::publisher {

// A JPEG of 1280 × 720. Without a readable `image` (a JPEG) the background is plain. Takes about 100 ms: don't call
// it on the event loop.
std::string draw_poster(const texts::catalogue& catalogue, const post_facts& facts, const std::string& locale,
    std::string_view image);

} // namespace coursegate::publisher
