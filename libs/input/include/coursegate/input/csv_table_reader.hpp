// A table as people upload or paste it, whatever program wrote it.
#pragma once

#include "coursegate/input/error_message.hpp"

#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

namespace coursegate::input {

struct table_row
{
    int line = 0; // where it begins, from 1
    // Without invisible characters and trailing empty cells: a row may have fewer cells than the heading.
    std::vector<std::string> cells;

    // Empty where the row is shorter.
    const std::string& cell(std::size_t column) const;
};

struct table
{
    std::string encoding;        // "UTF-8", "UTF-16", "windows-1251", …
    char separator = 0;          // , ; | or a tab; 0: there is one column
    std::vector<table_row> rows; // no row is empty
};

// The whole table is rejected.
class table_error : public std::runtime_error
{
public:
    explicit table_error(error_message message)
        : std::runtime_error(message.in_english()), message_(std::move(message))
    {}
    const error_message& message() const { return message_; }

private:
    error_message message_;
};

// Detects the encoding and the separator that fit the whole text best; a first line `sep=;` overrides the
// separator. Quotes enclose a cell if the closing quote comes right before the cell's end; otherwise they are
// ordinary characters, so a stray quote does no harm. An invalid byte becomes U+FFFD. Throws table_error for
// more than `max_rows` rows besides a heading; for content after the last column (the first row may have as
// many cells as there may be rows); and for a workbook instead of text.
//
// We have our own parser because libcsv, Debian's only C or C++ library for CSV, neither reports a row's line
// nor accepts what spreadsheets and people write.
table read_table(std::string_view bytes, std::size_t max_rows, std::size_t max_columns = 100);
// Counting empty cells; a wider row can only be an attack.
inline constexpr std::size_t max_row_cells = 20'000;

// True if the cell contained a byte that could not be decoded.
bool has_invalid_bytes(std::string_view cell);

} // namespace coursegate::input
