#include "joined_view.hpp"

#include "coursegate/db/table_changes.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/log/log.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace coursegate::slices {

namespace {

constexpr int most_joins = 120; // a second apart

// The view's comment stores the query that the view was built from.
constexpr db::statement find_joined{
    "slices.joined_of", "select coalesce(obj_description($1::regclass, 'pg_class'), '') as joined"};
constexpr db::statement find_missing{"slices.missing_columns", R"(
    select array(select name from unnest($2::text[]) name where not exists (select from pg_attribute
      where attrelid = to_regclass($1) and attname = name and not attisdropped)) as missing)"};

constexpr db::statement find_later_columns{"slices.later_columns", R"(
    select attname::text as name, format_type(atttypid, atttypmod) as type from pg_attribute
    where attrelid = $1::regclass and attnum > 0 and attname <> all($2::text[]) order by attnum)"};

// With a null `p`: the columns without any row.
std::string rows_of(const joined_view& sum, const joined_part* p)
{
    const auto& first = sum.named_after;
    std::string out = fmt::format(
        "select {}::{} as {}", p ? "'" + p->name + "'" : std::string("null"), first.type, first.name);
    for (const auto& c : sum.columns)
        out += fmt::format(", {}::{} as {}", p ? c.name : "null", c.type, c.name);
    return out + (p ? " from " + p->view : " where false");
}

std::string sum_of(const joined_view& sum, const std::vector<joined_part>& parts)
{
    std::string out;
    for (const auto& p : parts)
        out += (out.empty() ? "" : " union all ") + rows_of(sum, &p);
    return out.empty() ? rows_of(sum, nullptr) : out;
}

std::vector<std::string> names_of(const joined_view& sum)
{
    std::vector<std::string> out;
    for (const auto& c : sum.columns)
        out.push_back(c.name);
    return out;
}

// Keeps the columns that a later version added, because a view can't lose a column while others read it. The
// parts have those columns, too: the later version required them.
joined_view with_later_columns(db::transaction& tx, joined_view sum)
{
    auto known = names_of(sum);
    known.push_back(sum.named_after.name);
    for (const auto& c : tx.exec(find_later_columns, sum.view, known))
        sum.columns.push_back({db::get<std::string>(c, "name"), db::get<std::string>(c, "type")});
    return sum;
}

void must_have_columns(db::transaction& tx, const joined_view& sum, const joined_part& p)
{
    const auto missing =
        db::get<std::vector<std::string>>(tx.exec(find_missing, p.view, names_of(sum))[0], "missing");
    if (!missing.empty())
        throw std::runtime_error(
            fmt::format("services/{}/slice.json: {} names {}, which does not exist or lacks {}", p.service,
                sum.member, p.view, fmt::join(missing, ", ")));
}

void join_once(db::transaction& tx, const joined_view& sum, const std::vector<joined_part>& parts,
    const std::function<void(db::transaction&)>& then)
{
    const auto text = sum_of(sum, parts);
    if (db::get<std::string>(tx.exec(find_joined, sum.view)[0], "joined") == text)
        return;
    const auto whole = with_later_columns(tx, sum);
    for (const auto& p : parts)
        must_have_columns(tx, whole, p);
    db::wait_briefly_for_locks(tx);
    tx.exec_script(fmt::format("create or replace view {} as {}", sum.view, sum_of(whole, parts)));
    tx.exec_script(fmt::format("comment on view {} is $sum${}$sum$", sum.view, text));
    // From here on no transaction reads the old view, and every transaction that had read it has committed.
    if (then)
        then(tx);
    std::vector<std::string> services;
    for (const auto& p : parts)
        services.push_back(p.service);
    log::info("views joined", {{"view", sum.view}, {"slices", fmt::format("{}", fmt::join(services, ", "))}});
}

} // namespace

void join_view(db::session& owner, const joined_view& sum, const std::vector<joined_part>& parts,
    const std::function<void(db::transaction&)>& then)
{
    db::change_tables(
        owner, sum.view, most_joins, [&](db::transaction& tx) { join_once(tx, sum, parts, then); });
}

} // namespace coursegate::slices
