#include "storage/storage_quotas.hpp"

#include "storage/lease_completion.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/metrics/metrics.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::fulfilment {
namespace {

// The bytes stored by the buyer $1, in the package $2, by its author, and in total. Files count only if $3 is true;
// octet_length() does not read their content. `of_author` is at least the course's own total, because a course may have
// no author.
constexpr db::statement select_stored_bytes{"fulfilment.select_stored_bytes", R"(
    with stored as (
      select p.course_id, s.* from fulfilment.packages p join (
        select t.package_id, t.user_id, octet_length(f.content)::bigint as bytes
        from fulfilment.files f join fulfilment.tasks t using (task_id) where $3
        union all select package_id, null, bytes from fulfilment.package_storage_usage) s using (package_id)),
    courses as (select course_id, sum(bytes) as bytes from stored group by course_id),
    own as (select course_id from fulfilment.packages where package_id = $2)
    select coalesce(sum(bytes) filter (
        where user_id = any (array(select other_id from accounts.v_same_person where user_id = $1) || $1::uuid)), 0)::bigint as of_buyer,
      coalesce(sum(bytes) filter (where package_id = $2), 0)::bigint as of_package,
      greatest(0, (select bytes from courses join own using (course_id)), (
        select sum(c.bytes) from own join accounts.v_roles a on a.role = 'author' and a.course_id = own.course_id
        join accounts.v_roles r on r.role = 'author' and r.user_id = a.user_id
        join courses c on c.course_id = r.course_id group by a.user_id order by 1 desc limit 1))::bigint as of_author,
      coalesce(sum(bytes), 0)::bigint as of_all
    from stored)"};

constexpr db::statement lock_uploads{
    "fulfilment.lock_uploads", "select pg_advisory_xact_lock(hashtextextended('fulfilment.uploads', 0))"};

// 500 and 200 bytes stand for a row and its index entries, so that empty tasks and results count too.
constexpr db::statement update_text_sizes{"fulfilment.update_text_sizes", R"(
    insert into fulfilment.package_storage_usage as s (package_id, bytes)
    select package_id, sum(bytes) from (
      select package_id, 500 + octet_length(address) + octet_length(comment) + pg_column_size(fields) as bytes
      from fulfilment.tasks
      union all select t.package_id, 200 + octet_length(l.result)
      from fulfilment.lease_results l join fulfilment.tasks t using (task_id)) texts
    group by package_id order by package_id
    on conflict (package_id) do update set bytes = excluded.bytes where s.bytes <> excluded.bytes)"};

constexpr db::statement select_stored_totals{"fulfilment.select_stored_totals", R"(
    select (select coalesce(sum(octet_length(content)), 0) from fulfilment.files)::bigint as files,
      (select coalesce(sum(bytes), 0) from fulfilment.package_storage_usage)::bigint as texts)"};

void check_storage_quota(db::transaction& tx, const storage_limits& limits, const base::uuid& user_id,
    const base::uuid& package_id, bool counts_files, std::int64_t more_bytes)
{
    using texts::msg;
    const auto stored = tx.exec(select_stored_bytes, user_id, package_id, counts_files);
    const auto check = [&](const char* column, std::int64_t limit, std::string_view text) {
        if (db::get<std::int64_t>(stored[0], column) + more_bytes <= limit * bytes_in_mb)
            return;
        const input::error_message message{std::string(text), {{"n", std::to_string(limit)}}};
        site::request_error error(site::error_kind::conflict, slug::storage_full, message.in_english());
        error.set_user_message(message);
        throw error;
    };
    check("of_buyer", limits.buyer,
        msg("You have used all {n} MB of your file storage. Withdraw a pending submission or contact "
            "the author. Files are deleted 90 days after a submission is closed."));
    check("of_package", limits.package,
        msg("This package has reached its {n} MB storage limit. Contact the author, who can ask the "
            "site administrator to raise it."));
    check("of_author", limits.author,
        msg("Packages by this author have reached their {n} MB storage limit. Contact the author, who "
            "can ask the site administrator to raise it."));
    check("of_all", limits.all,
        msg("The site has no storage left for submissions. Try again later or contact the author."));
}

} // namespace

void require_storage_quota(db::transaction& tx, const storage_limits& limits, const base::uuid& user_id,
    const base::uuid& package_id, std::int64_t file_bytes)
{
    check_storage_quota(tx, limits, user_id, package_id, file_bytes > 0, file_bytes);
}

void recheck_storage_quota(db::transaction& tx, const storage_limits& limits, const base::uuid& user_id,
    const base::uuid& package_id)
{
    tx.exec(lock_uploads);
    check_storage_quota(tx, limits, user_id, package_id, /*counts_files=*/true, /*more_bytes=*/0);
}

storage_usage load_storage_usage(db::transaction& tx, const base::uuid& package_id)
{
    const auto stored = tx.exec(select_stored_bytes, base::uuid{}, package_id, true);
    return {db::get<std::int64_t>(stored[0], "of_package"), db::get<std::int64_t>(stored[0], "of_author")};
}

void measure_storage_usage(db::transaction& tx, const storage_limits& limits)
{
    tx.exec(update_text_sizes);
    const auto totals = tx.exec(select_stored_totals);
    for (const char* kind : {"files", "texts"})
        metrics::get_gauge("coursegate_stored_bytes", "Bytes stored by buyers and workers", {{"kind", kind}})
            .set(static_cast<double>(db::get<std::int64_t>(totals[0], kind)));
    metrics::get_gauge("coursegate_stored_limit_bytes", "MAX_STORAGE_MB, in bytes")
        .set(static_cast<double>(limits.all * bytes_in_mb));
}

} // namespace coursegate::fulfilment
