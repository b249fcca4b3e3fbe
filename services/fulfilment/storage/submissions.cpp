#include "storage/submissions.hpp"

#include "events/homework_submitted.hpp"
#include "storage/lease_completion.hpp"
#include "storage/package_rows.hpp"
#include "storage/packages.hpp"
#include "storage/task_lesson_and_reply_links.hpp"

#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/local_dates.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

// Cancelling a submission returns its unit, so submitting and cancelling in a loop needs a limit of its own.
constexpr std::int64_t attempts_per_unit = 3;

constexpr db::statement count_day_submissions{"fulfilment.count_day_submissions",
    "select count(*) as submission_count from fulfilment.tasks where user_id = $1 and package_id = $2 and day = $3::date"};

constexpr db::statement select_items{"fulfilment.select_items", R"(
    select distinct item_id from billing.v_bought_goods where user_id = $1 and (until is null or until > $2))"};

constexpr db::statement select_day{"fulfilment.select_day",
    "select day::text as day, ends_at from fulfilment.quota_days where user_id = $1 and package_id = $2"};

// Locks the row of this buyer and package. The next transaction waits here, and then sees the unit that this
// transaction has used.
constexpr db::statement lock_day{"fulfilment.lock_day", R"(
    insert into fulfilment.quota_days as d (user_id, package_id) values ($1, $2)
    on conflict (user_id, package_id) do update set day = d.day returning day::text as day, ends_at)"};

constexpr db::statement update_day{"fulfilment.update_day",
    "update fulfilment.quota_days set day = $3::date, ends_at = $4 where user_id = $1 and package_id = $2"};

constexpr db::statement select_purchases{"fulfilment.select_purchases", R"(
    select g.order_id, g.since, g.until, used.that_day, used.in_all from billing.v_bought_goods g
    cross join lateral (
      select count(*)::int as in_all, count(*) filter (where t.day = $3::date)::int as that_day from fulfilment.tasks t
      where t.order_id = g.order_id and t.package_id = g.item_id and t.state <> 'cancelled') used
    where g.user_id = $1 and g.item_id = $2)"};

constexpr db::statement insert_task{"fulfilment.insert_task", R"(
    insert into fulfilment.tasks (task_id, package_id, order_id, user_id, day, address, comment, fields, due_at)
    values ($1, $2, $3, $4, $5::date, $6, $7, $8, now() + make_interval(secs => $9)) on conflict (task_id) do nothing
    returning number)"};

constexpr db::statement insert_file{
    "fulfilment.insert_file", "insert into fulfilment.files (task_id, name, content) values ($1, $2, $3)"};

std::optional<buyer_day> read_quota_day(const pqxx::result& found)
{
    if (found.empty() || found[0]["day"].is_null())
        return std::nullopt;
    return buyer_day{db::get<std::string>(found[0], "day"), db::get<base::time_point>(found[0], "ends_at")};
}

buyer_day quota_day_at(
    base::time_point now, const buyer& buyer, const std::optional<buyer_day>& last_used_day)
{
    site::reader reader;
    reader.time_zone = buyer.time_zone;
    const buyer_day today{site::format_iso_date(now, reader), site::recent_day_starts(now, 1, reader).back()};
    const auto last_day_range =
        last_used_day ? site::parse_day_range(last_used_day->date, reader) : std::nullopt;
    return current_quota_day(now, last_used_day, today, last_day_range ? last_day_range->to : today.ends_at);
}

std::vector<purchase> load_purchases(
    db::transaction& tx, const buyer& buyer, const base::uuid& package_id, const buyer_day& day)
{
    std::vector<purchase> out;
    for (const auto& row : tx.exec(select_purchases, buyer.user_id, package_id, day.date))
        out.push_back({db::get<base::uuid>(row, "order_id"), db::get<base::time_point>(row, "since"),
            db::get_optional<base::time_point>(row, "until"), db::get<int>(row, "that_day"),
            db::get<int>(row, "in_all")});
    return out;
}

site::request_error package_not_owned()
{
    return site::not_found("You have not purchased this package.", "package_id");
}

// What the buyer is shown: no unit is left once the attempts are used up.
quota effective_quota(
    db::transaction& tx, const buyer& buyer, const package& package, const buyer_day& day, const quota& quota)
{
    if (quota.left == 0)
        return quota;
    const auto submission_count = db::get<std::int64_t>(
        tx.exec(count_day_submissions, buyer.user_id, package.package_id, day.date)[0], "submission_count");
    return cap_by_attempts_left(quota,
        static_cast<int>(attempts_per_unit * std::max(quota.units_per_day, package.submissions_per_day) -
                         submission_count),
        day);
}

// Call after the new task was inserted, under the lock of lock_day.
void check_attempt_limit(db::transaction& tx, const buyer& buyer, const base::uuid& package_id,
    const buyer_day& day, int submissions_per_day)
{
    const auto limit = attempts_per_unit * submissions_per_day;
    if (db::get<std::int64_t>(tx.exec(count_day_submissions, buyer.user_id, package_id, day.date)[0],
            "submission_count") <= limit)
        return;
    const input::error_message message{
        std::string(texts::msg(
            "You have reached the daily limit of {n} submissions, including cancelled ones. Try again "
            "tomorrow.")),
        {{"n", std::to_string(limit)}}};
    site::request_error error(site::error_kind::conflict, slug::too_many_attempts, message.in_english());
    error.set_user_message(message);
    throw error;
}

void publish_homework_submitted(db::transaction& tx, const site::actor& by, const task& task)
{
    homework_submitted event;
    event.task_id = task.task_id;
    event.number = task.number;
    event.package_id = task.package_id;
    event.title = task.title;
    event.user_id = task.user_id;
    event.course_id = task.course_id;
    outbox::add(tx, service, event, site::cause_of(by));
}

} // namespace

std::optional<owned_package> find_owned_package(
    db::transaction& tx, const buyer& buyer, const base::uuid& package_id, base::time_point now)
{
    auto package = find_package(tx, package_id);
    if (!package)
        return std::nullopt;
    const auto day = quota_day_at(now, buyer, read_quota_day(tx.exec(select_day, buyer.user_id, package_id)));
    auto bought = load_purchases(tx, buyer, package_id, day);
    if (bought.empty())
        return std::nullopt;
    const auto remaining_quota = effective_quota(
        tx, buyer, *package, day, compute_quota(std::move(bought), package->submissions_per_day, now, day));
    return owned_package{std::move(*package), remaining_quota};
}

std::vector<owned_package> list_owned_packages(db::transaction& tx, const buyer& buyer, base::time_point now)
{
    std::vector<owned_package> out;
    for (const auto& r : tx.exec(select_items, buyer.user_id, now))
        if (auto owned = find_owned_package(tx, buyer, db::get<base::uuid>(r, "item_id"), now))
            out.push_back(std::move(*owned));
    const auto end = [](const owned_package& owned) {
        return owned.quota.until.value_or(base::time_point::max());
    };
    std::sort(out.begin(), out.end(), [&](const owned_package& a, const owned_package& b) {
        return std::make_pair(end(a), a.package.package_id) < std::make_pair(end(b), b.package.package_id);
    });
    return out;
}

submission_result create_submission(db::transaction& tx, const site::actor& by, const buyer& buyer,
    const submission_input& params, const storage_limits& limits, base::time_point now)
{
    const auto package = find_package(tx, params.package_id);
    if (!package)
        throw package_not_owned();
    const auto content = validate_input(params.content, *package);
    const auto last_used_day = read_quota_day(tx.exec(lock_day, buyer.user_id, package->package_id));
    const auto day = quota_day_at(now, buyer, last_used_day);
    const auto bought = load_purchases(tx, buyer, package->package_id, day);
    if (bought.empty())
        throw package_not_owned();

    submission_result out;
    out.quota = compute_quota(bought, package->submissions_per_day, now, day);
    bool is_new = false;
    if (out.quota.next_order_id) {
        const auto due =
            package->due ? std::optional(static_cast<double>(package->due->count())) : std::nullopt;
        is_new = !tx.exec(insert_task, params.task_id, package->package_id, *out.quota.next_order_id,
                        buyer.user_id, day.date, content.address, content.comment,
                        nlohmann::json(content.fields).dump(), due)
                      .empty();
    }
    if (is_new) {
        check_attempt_limit(tx, buyer, package->package_id, day,
            std::max(out.quota.units_per_day, package->submissions_per_day));
        // Checked before the file's insert too, because a file that is rolled back has still been written to disk.
        require_storage_quota(tx, limits, buyer.user_id, package->package_id, std::ssize(content.file));
        save_task_topic(tx, params.task_id, buyer.user_id, *package, content);
        if (!content.file_name.empty()) {
            tx.exec(insert_file, params.task_id, content.file_name, db::bytea_param(content.file));
            recheck_storage_quota(tx, limits, buyer.user_id, package->package_id);
        }
        if (!last_used_day || last_used_day->date != day.date || last_used_day->ends_at != day.ends_at)
            tx.exec(update_day, buyer.user_id, package->package_id, day.date, day.ends_at);
        out.quota = effective_quota(tx, buyer, *package, day,
            compute_quota(
                load_purchases(tx, buyer, package->package_id, day), package->submissions_per_day, now, day));
    }
    out.created = find_own_task(tx, buyer.user_id, params.task_id);
    if (is_new) {
        publish_homework_submitted(tx, by, *out.created);
        wake_workers(tx);
    }
    // Nothing was inserted. That is fine for a retry, or if no unit is left. Otherwise the id is taken.
    else if (out.created ? out.created->package_id != package->package_id
                         : out.quota.next_order_id.has_value())
        throw site::request_error(site::error_kind::conflict, site::slug::duplicate,
            "This task_id belongs to another task.", "task_id");
    return out;
}

} // namespace coursegate::fulfilment
