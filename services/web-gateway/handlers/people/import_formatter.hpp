// Formats an import and its rows for the pages, the result CSV and the API.
#pragma once

#include "domain/people/import_table.hpp"
#include "storage/people/imports.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::web_gateway {

std::string import_page_path(const base::uuid& id);

struct import_formatter : localizer
{
    import_formatter(const pages& renderer, reader viewer)
        : localizer(renderer.translations(), viewer), pages_(renderer)
    {}

    std::string format_row_count(std::int64_t count) const;
    // Why the row is skipped, or what is left out of it. The row must have an error.
    std::string format_row_note(const import_row& row) const;
    std::string format_outcome(const import_row& row) const;
    // What is wrong with the table as a whole.
    std::string format_table_error(const input::table_error& error) const;
    std::string delimiter_name(const std::string& mark) const;
    // Why a student's progress is not tracked yet, and how to fix it.
    std::string format_stepik_status(std::optional<stepik_link_status> status) const;
    nlohmann::json summary_json(const import_view& upload) const;
    nlohmann::json rows_json(const std::vector<import_row>& list) const;

private:
    std::string format_row_error(const row_error& error) const;
    std::string format_filled_fields(const import_row& row) const;

    const pages& pages_;
};

} // namespace coursegate::web_gateway
