#include "coursegate/db/bulk_write.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <stdexcept>

namespace coursegate::db {

bulk_write::bulk_write(std::initializer_list<std::reference_wrapper<const statement>> statements)
{
    for (const statement& each : statements)
        rows_.emplace_back(&each, "");
}

void bulk_write::add(const statement& target, const record& row)
{
    const auto found = std::ranges::find(rows_, &target, &decltype(rows_)::value_type::first);
    if (found == rows_.end())
        throw std::logic_error("bulk_write has no statement " + std::string(target.name));
    // Every value is a string, which PostgreSQL reads as it would read a parameter of the column's type.
    auto object = nlohmann::json::object();
    for (const auto& [column, value] : row)
        if (value.text())
            object[column] = *value.text();
    found->second += ',' + object.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::vector<query> bulk_write::queries() const
{
    std::vector<query> filled;
    for (const auto& [target, objects] : rows_)
        if (!objects.empty())
            filled.push_back({*target, {'[' + objects.substr(1) + ']'}});
    return filled;
}

void bulk_write::exec_deferred(transaction& tx) const
{
    for (const auto& filled : queries())
        tx.exec_deferred(filled.source, filled.params.front());
}

} // namespace coursegate::db
