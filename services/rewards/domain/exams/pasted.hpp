// Reads the questions that an author pastes or uploads, and recognises their format.
#pragma once

#include "domain/exams/gift_format.hpp"
#include "domain/exams/question_check.hpp"

#include "coursegate/input/sentence.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace coursegate::rewards {

inline constexpr std::size_t most_pasted_lines = 10'000;

struct pasted
{
    std::string format{};        // "gift", "lines" or "table"
    std::vector<draft> drafts{}; // checked, but not compared with an exam
    std::string heading{};       // of a table

    // The text of the drafts that have a fault, to be mended and pasted again. Empty if there are none.
    std::string rest() const;
};

// An uploaded file in any encoding as UTF-8 text. A workbook or a Word document is refused.
input::understood<std::string> text_of_upload(std::string_view bytes);

// `text` is UTF-8. It is refused as a whole if it has no question at all, far more than an exam can have, or more
// than most_pasted_lines.
input::understood<pasted> read_pasted(std::string_view text, const truth_words& words = {});

} // namespace coursegate::rewards
