#include "union_view.hpp"

#include "coursegate/db/schema_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::slices {

namespace {

// The view's comment stores the query that the view was built from.
constexpr db::statement select_view_comment{
    "slices.select_view_comment", "select coalesce(obj_description($1::regclass, 'pg_class'), '') as query"};
constexpr db::statement find_missing{"slices.find_missing", R"(
    select array(select name from unnest($2::text[]) with ordinality n (name, place)
      where not exists (select from pg_attribute where attrelid = to_regclass($1) and attname = name and not attisdropped)
      order by place) as missing)"};

std::string empty_select_sql(const extension_point& point)
{
    std::string out = "select null::text as slice";
    for (const auto& c : point.columns)
        out += fmt::format(R"(, null::{} as "{}")", c.type, c.name);
    return out + " where false";
}

std::string extension_select_sql(db::transaction& tx, const extension_point& point, const extension& part)
{
    std::vector<std::string> names;
    for (const auto& c : point.columns)
        names.push_back(c.name);
    auto missing = db::get<std::vector<std::string>>(tx.exec(find_missing, part.view, names)[0], "missing");
    auto out = fmt::format("select '{}'::text as slice", part.service);
    for (const auto& c : point.columns) {
        const bool is_omitted = c.is_optional && std::erase(missing, c.name) > 0;
        out += fmt::format(R"(, {}::{} as "{}")", is_omitted ? "null" : '"' + c.name + '"', c.type, c.name);
    }
    if (!missing.empty())
        throw std::runtime_error(
            fmt::format("services/{}/slice.json extends {} with {}, which does not exist or lacks {}",
                part.service, point.view, part.view, fmt::join(missing, ", ")));
    return out + " from " + part.view;
}

std::string union_select_sql(
    db::transaction& tx, const extension_point& point, const std::vector<extension>& parts)
{
    std::string out;
    for (const auto& part : parts)
        out += (out.empty() ? "" : " union all ") + extension_select_sql(tx, point, part);
    return out.empty() ? empty_select_sql(point) : out;
}

void call_on_change(db::transaction& tx, const extension_point& point, std::vector<std::string> services)
{
    for (const auto& s : all())
        services.push_back(s.service);
    const auto sql = fmt::format("select {}($1)", point.on_change);
    tx.exec(db::statement{"slices.on_change", sql, db::plan_each_call}, services);
}

} // namespace

db::migration extension_point_migration(const extension_point& point)
{
    auto body = fmt::format("if to_regclass('{0}') is null then create view {0} as {1}; end if;\n",
        point.view, empty_select_sql(point));
    for (const auto& column : point.columns)
        if (column.is_optional)
            body += fmt::format(R"(
    if not exists (select from pg_attribute where attrelid = to_regclass('{0}') and attname = '{1}') then
      execute format('create or replace view {0} as select *, null::{2} as "{1}" from (%s) previous',
        rtrim(pg_get_viewdef(to_regclass('{0}')), ';'));
    end if;)",
                point.view, column.name, column.type);
    const auto dot = point.view.find('.');
    return {point.view.substr(0, dot),
        fmt::format("{}{}", db::migration::repeatable_prefix, point.view.substr(dot + 1)),
        fmt::format("do $$ begin {} end $$", body)};
}

std::vector<extension> extensions_of(const extension_point& point)
{
    std::vector<extension> out;
    for (const auto& s : enabled_slices())
        for (const auto& part : s.extensions)
            if (part.point == point.view)
                out.push_back(part);
    return out;
}

void replace_union_view(
    db::transaction& tx, const extension_point& point, const std::vector<extension>& parts)
{
    const auto query = union_select_sql(tx, point, parts);
    if (db::get<std::string>(tx.exec(select_view_comment, point.view)[0], "query") == query)
        return;
    std::vector<std::string> services;
    for (const auto& part : parts)
        services.push_back(part.service);
    db::set_short_lock_timeout(tx);
    tx.exec_script(fmt::format(
        "create or replace view {0} as {1}; comment on view {0} is $sql${1}$sql$", point.view, query));
    // From here on no transaction reads the old view, and every transaction that had read it has committed.
    if (!point.on_change.empty())
        call_on_change(tx, point, services);
    log::info("extension view rebuilt",
        {{"view", point.view}, {"slices", fmt::format("{}", fmt::join(services, ", "))}});
}

} // namespace coursegate::slices
