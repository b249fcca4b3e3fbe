// What an import's pages, its CSV and the API say of a table of students and of its rows.
#pragma once

#include "domain/people/student_table.hpp"
#include "storage/people/imports.hpp"

#include "coursegate/site/pages.hpp"

#include <nlohmann/json_fwd.hpp>

#include <string>
#include <vector>

namespace coursegate::web_gateway {

std::string path_of_import(const base::uuid& id);

struct import_words : voice
{
    import_words(const pages& p, reader who) : voice(p.words(), who), pages_(p) {}

    std::string rows(std::int64_t n) const;
    std::string reason(const row_fault& f) const;
    std::string outcome(const import_row& r) const;
    // What is wrong with the table as a whole.
    std::string sentence(const input::table_fault& f) const;
    std::string separator(const std::string& mark) const;
    // Why somebody's progress is not watched yet, and what helps.
    std::string at_stepik(const std::string& state) const;
    nlohmann::json line(const import_view& i) const;
    nlohmann::json table(const std::vector<import_row>& list) const;

private:
    std::string brought(const import_row& r) const;

    const pages& pages_;
};

} // namespace coursegate::web_gateway
