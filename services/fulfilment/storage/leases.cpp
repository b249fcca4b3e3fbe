#include "storage/leases.hpp"

#include "storage/lease_ends.hpp"
#include "storage/packages.hpp"
#include "storage/task_rows.hpp"
#include "storage/workers.hpp"

#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::fulfilment {
namespace {

constexpr db::statement select_packages_with_work{"fulfilment.packages_with_work", R"(
    select p.package_id from fulfilment.packages p
    cross join lateral (select free_at from fulfilment.tasks t
      where t.package_id = p.package_id and t.state = 'waiting' and t.free_at <= now() and ($4::uuid is null or t.task_id = $4)
      order by free_at limit 1) oldest
    where ($1::bigint[] is null or p.course_id = any ($1)) and ($2::uuid is null or p.package_id = $2)
      and ($3 = '' or p.category = $3)
    order by oldest.free_at)"};

constexpr db::statement take_tasks{"fulfilment.lease", R"(
    with free as (
      select task_id from fulfilment.tasks
      where package_id = $1 and state = 'waiting' and free_at <= now() and ($5::uuid is null or task_id = $5)
      order by free_at limit $2 for no key update skip locked),
    t as (
      update fulfilment.tasks t set state = 'leased', token = nextval('fulfilment.lease_tokens'), leased_at = now(),
        leased_until = now() + make_interval(secs => (select lease_seconds from fulfilment.packages where package_id = $1)),
        worker_id = $3, begun = $4
      where t.task_id = any (array(select task_id from free)) returning t.*)
    select t.*, p.course_id, p.title, p.category, coalesce(f.name, '') as file, coalesce(l.said, '') as said,
      coalesce(w.name, '') as worker, o.lesson_id, o.lesson_title, o.reply_to
    from t join fulfilment.packages p using (package_id) left join fulfilment.files f using (task_id)
    left join fulfilment.task_topics o using (task_id)
    left join fulfilment.lease_ends l on l.token = t.token left join fulfilment.workers w on w.worker_id = t.worker_id
    order by t.free_at, t.number)"};

constexpr db::statement select_next_free{"fulfilment.next_free", R"(
    select min(next.free_at) as at from fulfilment.packages p
    cross join lateral (select free_at from fulfilment.tasks t
      where t.package_id = p.package_id and t.state = 'waiting' and t.free_at > now() order by free_at limit 1) next)"};

constexpr db::statement extend_lease{"fulfilment.extend", R"(
    update fulfilment.tasks t set leased_until = now() + make_interval(secs => p.lease_seconds), begun = true
    from fulfilment.packages p where t.task_id = $1 and p.package_id = t.package_id returning t.leased_until as at)"};

// The result replaces the record that the lease ran out.
constexpr db::statement resume_lease{"fulfilment.resume_lease", R"(
    with ran_out as (delete from fulfilment.lease_ends
      where token = $1 and task_id = $2 and worker_id = $3 and outcome = 'expired' returning task_id)
    update fulfilment.tasks set state = 'leased', ended_at = null where task_id = (select task_id from ran_out))"};

constexpr db::statement select_same_end{"fulfilment.same_lease_end", R"(
    select from fulfilment.lease_ends where token = $1 and task_id = $2 and worker_id = $3 and outcome = $4 and said = $5)"};

constexpr db::statement select_expired{"fulfilment.expired", R"(
    select task_id from fulfilment.tasks where state = 'leased' and leased_until <= now()
    order by leased_until limit $1 for no key update skip locked)"};

constexpr db::statement select_next_expiry{
    "fulfilment.next_expiry", "select min(leased_until) as at from fulfilment.tasks where state = 'leased'"};

std::string outcome_of(lease_word w)
{
    return w == lease_word::done ? "done" : "failed";
}

task_news news_of(const lease_report& r, const locked_task& t)
{
    switch (r.word) {
    case lease_word::extended:
        return task_news::extended;
    case lease_word::done:
        return task_news::done;
    case lease_word::failed:
        return after_failure(t);
    case lease_word::hopeless:
        break;
    }
    return task_news::given_up;
}

bool may_touch(const lease_report& r, const locked_task& t)
{
    return !r.courses || std::find(r.courses->begin(), r.courses->end(), t.course_id) != r.courses->end();
}

bool has_lease(const lease_report& r, const locked_task& t)
{
    return t.state == task_state::leased && t.token == r.token && t.worker_id == r.worker_id;
}

// Finished work is taken after its lease has run out, as long as no later lease exists. The task's row is
// locked, so either this result or a later lease wins, never both.
void resume_for_late_result(db::transaction& tx, const lease_report& r, locked_task& t)
{
    const auto resumed = after(t.state, task_news::resumed);
    if (r.word == lease_word::done && resumed && t.token == r.token &&
        tx.exec(resume_lease, r.token, r.task_id, r.worker_id).affected_rows() > 0)
        t.state = *resumed;
}

// A report that finds no lease either repeats the report that ended the lease, or is refused.
lease_answer answer_late_report(db::transaction& tx, const lease_report& r, const locked_task& t)
{
    if (r.word != lease_word::extended &&
        !tx.exec(select_same_end, r.token, r.task_id, r.worker_id, outcome_of(r.word), r.said).empty())
        return lease_answer::repeated;
    site::write_audit(tx, service, r.by, "task.refuse_result", target_of(t.course_id, t.number),
        {{"state", to_string(t.state)}, {"token", t.token}},
        {{"said", outcome_of(r.word)}, {"token", r.token}});
    return has_ended(t.state) ? lease_answer::ended : lease_answer::lost;
}

std::optional<base::time_point> read_time(const pqxx::result& rows)
{
    return db::get_optional<base::time_point>(rows[0], "at");
}

} // namespace

worker worker_of(const site::visitor& who, const std::string& name)
{
    worker out;
    out.worker_id = who.api_key_id.value_or(who.user_id);
    if (!who.user_id.is_nil())
        out.user_id = who.user_id;
    out.name = name;
    if (name.empty() && !who.api_key_id) // a person goes by their own name, a program by the name it sends
        out.name = who.first_name + (who.last_name.empty() ? "" : " " + who.last_name);
    if (out.name.empty())
        out.name = who.program;
    return out;
}

std::vector<task> lease_tasks(db::transaction& tx, const wanted_work& what, const lease_wish& wish)
{
    std::vector<task> out;
    for (const auto& p :
        tx.exec(select_packages_with_work, what.courses, what.package_id, what.category, what.task_id))
    {
        const auto room = wish.most - std::ssize(out);
        if (room <= 0)
            break;
        for (const auto& r : tx.exec(take_tasks, db::get<base::uuid>(p, "package_id"), room,
                 wish.who.worker_id, wish.begun, what.task_id))
            out.push_back(read_task(r));
    }
    note_worker(tx, wish.who);
    return out;
}

std::optional<base::time_point> next_free(db::transaction& tx)
{
    return read_time(tx.exec(select_next_free));
}

report_answer report(db::transaction& tx, const lease_report& r)
{
    auto t = lock_task(tx, r.task_id);
    if (!t || !may_touch(r, *t))
        return {};
    resume_for_late_result(tx, r, *t);
    if (!has_lease(r, *t))
        return {answer_late_report(tx, r, *t), t->state};
    const auto news = news_of(r, *t);
    report_answer out{lease_answer::accepted, after(t->state, news).value()};
    if (news == task_news::extended)
        out.leased_until = read_time(tx.exec(extend_lease, r.task_id));
    else
        end_lease(tx, *t, {news, outcome_of(r.word), r.said, r.by});
    note_worker(tx, {r.worker_id, {}, {}});
    return out;
}

int return_expired(db::transaction& tx, int most)
{
    site::actor by;
    by.who = service;
    const auto expired = tx.exec(select_expired, most);
    for (const auto& r : expired) {
        const auto t = lock_task(tx, db::get<base::uuid>(r, "task_id")).value();
        end_lease(tx, t, {after_expiry(t), "expired", "", by});
    }
    return static_cast<int>(expired.size());
}

std::optional<base::time_point> next_expiry(db::transaction& tx)
{
    return read_time(tx.exec(select_next_expiry));
}

} // namespace coursegate::fulfilment
