// What an approver has to know about a post, saved or not: its facts, and what the rules have found in its texts.
#pragma once

#include "domain/facts/post_facts.hpp"
#include "domain/facts/text_validation.hpp"
#include "storage/editor/posts.hpp"

#include <optional>
#include <string>
#include <vector>

namespace coursegate::publisher {

struct post_review
{
    std::optional<post_facts> current; // nullopt: the subject is gone, and the other members are empty
    // One for each text. A price or date that the author has typed and that contradicts the facts is a warning.
    // Whatever breaks the strict rules in a part that a model wrote is an error.
    std::vector<text_validation> checks;
    std::string facts_digest;    // changes with the title and the material facts
    std::string warnings_digest; // empty: there are no warnings
};

post_review check_post_facts_and_texts(db::transaction& tx, const post& post);

} // namespace coursegate::publisher
