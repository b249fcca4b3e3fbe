#include "grant_daemon.hpp"

#include "coursegate/db/transaction.hpp"
#include "coursegate/testkit/run.hpp"
#include "handlers/events/on_events.hpp"
#include "storage/calls/due_calls.hpp"
#include "storage/calls/duplicate_email_probes.hpp"
#include "storage/courses/api_key_health.hpp"
#include "storage/courses/secret_encryption.hpp"
#include "storage/videos/video_metadata.hpp"

#include <boost/algorithm/string/replace.hpp>

#include <utility>

namespace coursegate::histories {
namespace {

namespace grants = boomstream_grant;

constexpr int max_rounds = 30;
constexpr int batch_size = 64;
constexpr std::chrono::minutes claim_duration{4}; // ends between two steps of an outage, and never within one

db::settings connection_of_daemon(const school_database& database)
{
    auto out = database.settings_as("boomstream-grant");
    out.connections = 1;
    return out;
}

} // namespace

grant_daemon::grant_daemon(school_database& database, const base::keyring& keys)
    : keys_(keys), session_(connection_of_daemon(database)),
      pool_(loop_.get_executor(), connection_of_daemon(database))
{
    testkit::run(loop_, [this] { return pool_.start(); });
    grants::subscribe(handlers_, loop_.get_executor(), pool_, keys_);
}

grant_daemon::~grant_daemon()
{
    testkit::run(loop_, [this] { return pool_.stop(); });
}

void grant_daemon::pass_time(std::chrono::seconds elapsed)
{
    for (auto& event : queued_)
        event.time -= elapsed;
    settings_.emplace(); // The daemon caches course settings for a minute.
    has_time_passed_ = true;
}

void grant_daemon::crash()
{
    late_responses_.clear();
    settings_.emplace();
}

void grant_daemon::mark_everybody()
{
    session_.transact([](db::transaction& tx) { grants::mark_stale_dirty(tx, {}, batch_size); });
}

void grant_daemon::mark_unfinished_students()
{
    session_.transact(grants::mark_unfinished_dirty);
}

void grant_daemon::work(simulated_boomstream& boomstream)
{
    for (auto& event : std::exchange(queued_, {}))
        deliver(std::move(event));
    // The step is planned while the outcomes of earlier calls are still open.
    if (std::exchange(has_time_passed_, false)) {
        const auto arriving = std::exchange(late_responses_, {});
        run_until_idle(boomstream);
        if (!arriving.empty())
            save(arriving);
        run_timers();
    }
    check_keys(boomstream);
    inspect_project(boomstream);
    run_until_idle(boomstream);
}

bool grant_daemon::has_work_within(std::chrono::seconds delay)
{
    const auto query = "select " + boost::replace_all_copy(std::string(grants::student_is_due.sql), "now()",
                                       "now() + $1::interval");
    return session_.transact([&](db::transaction& tx) {
        return tx.exec(db::statement{"test.student_is_due", query}, delay.count())[0][0].as<bool>(false);
    });
}

void grant_daemon::recheck_students_within(std::chrono::seconds delay, simulated_boomstream& boomstream)
{
    static constexpr db::statement expedite{
        "test.expedite", "update students set recheck_at = now() where recheck_at <= now() + $1::interval"};
    session_.transact([&](db::transaction& tx) {
        tx.exec(expedite, delay.count());
        grants::mark_due_dirty(tx);
    });
    run_until_idle(boomstream);
}

void grant_daemon::deliver(events::envelope event)
{
    events::message_context context;
    context.envelope = std::move(event);
    for (const auto& queue : handlers_.queues())
        if (const auto* entry = handlers_.find(queue, context.envelope.type, context.envelope.version)) {
            context.queue = queue;
            context.handler = entry->handler_name;
            if (testkit::run(loop_, [&] { return entry->handler(context); }).what() !=
                events::verdict::kind::ack)
                throw std::runtime_error("the daemon has refused " + context.envelope.type);
        }
}

void grant_daemon::run_timers()
{
    std::vector<base::uuid> awaited;
    for (const auto& response : late_responses_)
        awaited.push_back(response.call.buyer_id);
    session_.transact([&](db::transaction& tx) {
        grants::mark_due_dirty(tx);
        grants::count_video_students(tx);
        grants::settle_expired_calls(tx, *settings_, keys_, awaited);
    });
}

void grant_daemon::check_keys(const simulated_boomstream& boomstream)
{
    session_.transact([&](db::transaction& tx) {
        std::set<std::int64_t> good;
        std::map<std::int64_t, std::string> bad;
        for (const auto& course : grants::read_courses(tx)) {
            std::string problem;
            const bool works = boomstream.accepts(grants::decrypt_api_key(keys_, course, problem));
            if (works && !course.key_works)
                good.insert(course.course_id);
            if (!works && course.key_works)
                bad[course.course_id] = "Invalid API key";
        }
        grants::record_api_key_health(tx, good, bad);
    });
}

// The checks of videos and the duplicate email probe get true answers, even in an outage. Other tests make their calls.
void grant_daemon::inspect_project(const simulated_boomstream& boomstream)
{
    session_.transact([&](db::transaction& tx) {
        while (auto due = grants::claim_due_videos(tx, keys_)) {
            for (auto& video : due->videos) {
                video.status = courses::video_status::ready;
                due->is_subscription_known[video.subscription_code] = true;
            }
            grants::save_video_metadata(tx, *due, {});
        }
        while (const auto probe = grants::claim_email_probe(tx, keys_, claim_duration)) {
            grants::save_email_probe_result(tx, *probe, boomstream.allows_duplicate_email());
            grants::release_email_probe(tx, *probe, std::nullopt);
        }
    });
}

void grant_daemon::run_until_idle(simulated_boomstream& boomstream)
{
    for (int round = 0; round < max_rounds; ++round)
        if (!run_round(boomstream, grants::call_priority::fresh) &&
            !run_round(boomstream, grants::call_priority::backfill))
            return;
    throw std::runtime_error("the daemon's work does not end");
}

// Returns whether there was something to do.
bool grant_daemon::run_round(simulated_boomstream& boomstream, grants::call_priority priority)
{
    bool has_students = false;
    auto round = session_.transact([&](db::transaction& tx) {
        if (!grants::has_pending_work(tx, priority))
            return grants::round_result();
        const auto [fresh, backfill] = grants::count_dirty(tx);
        has_students = (priority == grants::call_priority::fresh ? fresh : backfill) > 0;
        return grants::reconcile_round(
            tx, *settings_, keys_, batch_size, {priority, batch_size, claim_duration});
    });
    std::vector<grants::call_outcome> responses;
    for (auto& call : round.claimed.calls) {
        auto& arrivals = boomstream.responds_late_to(call) ? late_responses_ : responses;
        arrivals.push_back(boomstream.respond_to(std::move(call)));
    }
    if (!responses.empty())
        save(responses);
    return has_students || round.claimed.has_more || !round.claimed.calls.empty();
}

void grant_daemon::save(const std::vector<grants::call_outcome>& responses)
{
    session_.transact(
        [&](db::transaction& tx) { grants::settle_calls(tx, *settings_, keys_, responses, {}); });
}

} // namespace coursegate::histories
