#include "kept_plans.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace coursegate::db {
namespace {

bool has_parameters(const std::vector<std::string>& constants)
{
    return std::ranges::any_of(constants, [](const std::string& constant) { return constant.empty(); });
}

// The length of the string, quoted name or comment with which `sql` begins, or else 1.
std::size_t verbatim_length(std::string_view sql)
{
    if (sql.starts_with("$$") || sql.starts_with("/*"))
        throw std::logic_error("a statement with a kept plan cannot have dollar quotes or block comments");
    const char last = sql.starts_with("--") ? '\n' : sql.front();
    if (!sql.starts_with("--") && last != '\'' && last != '"')
        return 1;
    return std::min(sql.find(last, 1), sql.size() - 1) + 1;
}

// The cast gives each value the type that the parameter has in the original statement.
std::string substitute_constants(
    std::string_view sql, const std::vector<std::string>& constants, const std::vector<std::string>& types)
{
    std::string out;
    while (!sql.empty()) {
        std::size_t number = 0;
        auto length = verbatim_length(sql);
        if (sql.front() == '$')
            length = static_cast<std::size_t>(
                std::from_chars(sql.data() + 1, sql.data() + sql.size(), number).ptr - sql.data());
        if (number > 0 && !constants.at(number - 1).empty())
            out += fmt::format("({}::{})", constants[number - 1], types.at(number - 1));
        else
            out += sql.substr(0, length);
        sql.remove_prefix(length);
    }
    return out;
}

} // namespace

pqxx::result kept_plans::execute(pqxx::transaction_base& work, const statement& query,
    const std::vector<param>& params, std::string& deferred)
{
    std::vector<std::string> arguments, constants;
    for (const auto& p : params) {
        arguments.push_back(p.text() ? work.quote(*p.text()) : "null");
        const bool is_constant = !p.text() || (query.plan.constants >> arguments.size() & 1) != 0;
        constants.push_back(is_constant ? arguments.back() : "");
    }
    const auto found = std::ranges::find_if(
        plans_, [&](const plan& p) { return p.statement_name == query.name && p.constants == constants; });
    const bool is_new = found == plans_.end();
    if (is_new)
        prepare(work, query, constants);
    else
        plans_.splice(plans_.begin(), plans_, found);

    const auto began = std::chrono::steady_clock::now();
    const auto& name = plans_.front().prepared_name;
    pqxx::result out;
    if (has_parameters(constants)) {
        out = work.exec(fmt::format("set local plan_cache_mode = force_generic_plan; execute {}({})", name,
            fmt::join(arguments, ", ")));
        deferred += "reset plan_cache_mode;";
    }
    else
        out = work.exec("execute " + name);
    if (!is_new && std::chrono::steady_clock::now() - began >= slow_)
        deallocate(work, plans_.begin());
    return out;
}

const std::vector<std::string>& kept_plans::parameter_types(
    pqxx::transaction_base& work, const statement& query)
{
    if (const auto known = types_.find(query.name); known != types_.end())
        return known->second;
    // With the modifier -1, a cast to `character` or `bit` does not cut a value to the length 1.
    constexpr auto describe =
        "prepare {0} as {1}\n; select array(select format_type(t, -1) from unnest(parameter_types) t)"
        " as types from pg_prepared_statements where name = '{0}'";
    const auto name = new_name();
    auto types = get<std::vector<std::string>>(work.exec(fmt::format(describe, name, query.sql))[0], "types");
    work.exec("deallocate " + name);
    return types_.emplace(query.name, std::move(types)).first->second;
}

void kept_plans::prepare(
    pqxx::transaction_base& work, const statement& query, std::vector<std::string> constants)
{
    const auto& types = parameter_types(work, query);
    if (types.size() != constants.size())
        throw std::logic_error(fmt::format("{} takes {} parameters", query.name, types.size()));
    if (plans_.size() == max_plans)
        deallocate(work, std::prev(plans_.end()));
    const auto name = new_name();
    const auto signature = has_parameters(constants) ? fmt::format("({})", fmt::join(types, ", ")) : "";
    work.exec(fmt::format(
        "prepare {}{} as {}", name, signature, substitute_constants(query.sql, constants, types)));
    plans_.push_front({std::string(query.name), std::move(constants), name});
}

void kept_plans::deallocate(pqxx::transaction_base& work, std::list<plan>::iterator which)
{
    work.exec("deallocate " + which->prepared_name);
    plans_.erase(which);
}

std::string kept_plans::new_name()
{
    return fmt::format("kept_plan_{}", ++last_number_);
}

} // namespace coursegate::db
