#include "handlers/lock_maker.hpp"

#include "coursegate/log/log.hpp"
#include "domain/grants.hpp"
#include "storage/activations.hpp"

#include <algorithm>

namespace coursegate::boomstream_grant {
namespace {

// Nobody knows whether 0 activations means "no limit" at Boomstream, so visitors get a number that a day does
// not use up.
constexpr int visitors_activations = 1'000'000;
constexpr int fewest_for_visitors = 1000;
constexpr int refusals_until_told = 3;
constexpr std::size_t longest_title = 120; // bytes

// Ends an attempt.
struct stopped_attempt
{
    std::string problem; // as in access.locks; empty: see `why`
    refusal why;
};

[[noreturn]] void stop_attempt(std::string problem, refusal why = {})
{
    throw stopped_attempt{std::move(problem), std::move(why)};
}

template <class T>
T taken(answer<T> a)
{
    if (!a.has_value())
        stop_attempt({}, a.error());
    if constexpr (!std::is_void_v<T>)
        return std::move(*a);
}

std::string mark_of(const lock_work& w)
{
    return (w.is_for_visitors ? "CG-free-" : "CG-") + std::to_string(w.course_id) + "-" + w.boom_media;
}

// The title is for the author, who sees the name at Boomstream.
std::string name_of(const lock_work& w)
{
    auto end = std::min(w.title.size(), longest_title);
    while (end < w.title.size() && (static_cast<unsigned char>(w.title[end]) & 0xC0) == 0x80)
        --end; // not in the middle of a character
    return mark_of(w) + " " + w.title.substr(0, end);
}

std::optional<std::string> code_in(const std::vector<listed_subscription>& all, const lock_work& w)
{
    const auto mark = mark_of(w);
    for (const auto& s : all)
        if (s.name.starts_with(mark))
            return s.code;
    return std::nullopt;
}

// A students' lock limits devices as the author's subscription does.
new_subscription subscription_for(const lock_work& w, const std::vector<listed_subscription>& all)
{
    new_subscription out;
    out.name = name_of(w);
    out.activations = w.is_for_visitors ? visitors_activations : usual_activations;
    for (const auto& s : all)
        if (!w.is_for_visitors && s.code == w.students_code) {
            out.activations = s.activations.value_or(out.activations);
            out.bans_devices = s.bans_devices;
        }
    return out;
}

} // namespace

lock_maker::lock_maker(db::pool& db, const base::keyring& keys, video_provider& provider, permits wait,
    std::chrono::milliseconds claim, lock_work w)
    : db_(db), keys_(keys), provider_(provider), wait_(std::move(wait)), claim_(claim), work_(std::move(w))
{}

async::task<std::optional<refusal>> lock_maker::run()
{
    std::optional<stopped_attempt> stopped;
    try {
        co_await reach_goal();
    }
    catch (const stopped_attempt& s) {
        stopped = s;
    }
    permit_.reset();
    if (!stopped) {
        auto note = [this](db::transaction& tx) { note_lock_ready(tx, work_, left_former_); };
        co_await db_.transact(note);
        co_return std::nullopt;
    }
    auto problem = stopped->problem;
    const auto why = stopped->why;
    log::warning("a lock is not ready", {{"course_id", work_.course_id}, {"lock_id", work_.lock_id},
                                            {"problem", problem}, {"message", why.message}});
    if (problem.empty() && why.code != outcome::rejected && why.code != outcome::other_code)
        co_return why; // the claim runs out, and the next attempt reads what has happened
    if (problem.empty() && (why.needs_person || work_.failures + 1 >= refusals_until_told))
        problem = "refused";
    std::optional<std::chrono::milliseconds> again;
    if (problem.empty())
        again = wait_after_refusal(work_.failures + 1, 0);
    else if (problem != "not_listed" && problem != "one_subscription") // to repeat these would do harm
        again = std::chrono::hours(1);
    auto note = [&](db::transaction& tx) { note_lock_failed(tx, work_, problem, why.message, again); };
    co_await db_.transact(note);
    co_return why;
}

async::task<void> lock_maker::reach_goal()
{
    if (work_.is_wanted && (!work_.is_ready || work_.is_for_visitors))
        co_await find_or_create();
    if (work_.is_wanted && !work_.is_ready) {
        co_await put_video_in();
        if (work_.is_first)
            co_await try_buyer();
    }
    if (!work_.is_for_visitors || !work_.subscription_code)
        co_return;
    // An attempt that was cut off may have taken the video from the students before the author unticked the lesson.
    if (!work_.is_wanted && !work_.is_ready && work_.students_code) {
        const bool has_stayed = co_await holds_video(*work_.students_code);
        if (!has_stayed)
            co_await add_video(*work_.students_code);
    }
    co_await renew_visitors();
}

async::task<void> lock_maker::find_or_create()
{
    auto all = co_await list_subscriptions();
    const auto known = work_.subscription_code;
    if (std::any_of(all.begin(), all.end(), [&](const listed_subscription& s) { return s.code == known; }))
        co_return;
    work_.is_ready = false; // it is new, or somebody has deleted it at Boomstream
    work_.subscription_code = code_in(all, work_);
    if (!work_.subscription_code) {
        auto wanted = subscription_for(work_, all);
        co_await turn();
        auto made = co_await provider_.create(work_.api_key, std::move(wanted));
        work_.subscription_code = taken(std::move(made));
        // The list is all that prevents a second subscription after a lost answer, so the first lock tests it.
        if (work_.is_first || work_.is_for_visitors || work_.subscription_code->empty()) {
            all = co_await list_subscriptions();
            work_.subscription_code = code_in(all, work_);
        }
        if (!work_.subscription_code)
            stop_attempt("not_listed");
    }
    auto note = [this](db::transaction& tx) { note_lock_made(tx, work_); };
    co_await db_.transact(note);
}

// Nobody knows whether a video may stand in two subscriptions. Boomstream may allow it, refuse it, or take the
// video out of the other subscription.
async::task<void> lock_maker::put_video_in()
{
    const auto own = *work_.subscription_code;
    bool is_there = co_await holds_video(own);
    if (!is_there)
        co_await add_video(own);
    if (work_.students_code) {
        const auto other = *work_.students_code;
        const bool has_stayed = co_await holds_video(other);
        left_former_ = !has_stayed && !work_.is_for_visitors;
        if (!has_stayed && work_.is_for_visitors) {
            co_await add_video(other); // the students need it more
            is_there = co_await holds_video(own);
            if (!is_there)
                stop_attempt("one_subscription");
        }
    }
    if (!is_there)
        is_there = co_await holds_video(own);
    if (!is_there)
        stop_attempt("video_missing");
}

async::task<void> lock_maker::try_buyer()
{
    std::string hash = "9";
    for (const char byte : keys_.hmac("lock_trial", base::to_string(work_.lock_id)).substr(0, 8))
        hash += static_cast<char>('0' + static_cast<unsigned char>(byte) % 10);
    auto listed = co_await find_buyer(hash);
    if (!listed) {
        auto trial = buyer("trial@coursegate.invalid", hash, base::now() + std::chrono::hours(24));
        co_await turn();
        auto added = co_await provider_.grant(std::move(trial));
        taken(std::move(added));
        listed = co_await find_buyer(hash);
    }
    if (!listed)
        stop_attempt("buyer_missing");
    co_await delete_buyer(hash);
}

async::task<void> lock_maker::renew_visitors()
{
    for (const auto& b : work_.visitors) {
        if (b.is_over) {
            co_await delete_buyer(b.hash);
            continue;
        }
        auto visitors = buyer("visitors-" + b.day + "@coursegate.invalid", b.hash, b.ends_at);
        visitors.activations = visitors_activations;
        auto listed = co_await find_buyer(b.hash);
        if (!listed) {
            auto copy = visitors;
            co_await turn();
            auto added = co_await provider_.grant(std::move(copy));
            taken(std::move(added));
            listed = co_await find_buyer(b.hash);
        }
        if (listed && listed->activations_left.value_or(visitors_activations) < fewest_for_visitors) {
            co_await turn();
            auto renewed = co_await provider_.extend(std::move(visitors));
            taken(std::move(renewed));
            listed = co_await find_buyer(b.hash);
        }
        if (!listed)
            stop_attempt("buyer_missing");
        if (listed->activations_left.value_or(visitors_activations) < fewest_for_visitors)
            stop_attempt("devices_limited");
    }
}

async::task<std::vector<listed_subscription>> lock_maker::list_subscriptions()
{
    co_await turn();
    auto all = co_await provider_.subscriptions(work_.api_key);
    co_return taken(std::move(all));
}

async::task<bool> lock_maker::holds_video(std::string subscription)
{
    co_await turn();
    auto listed = co_await provider_.videos(work_.api_key, std::move(subscription));
    const auto all = taken(std::move(listed));
    const auto is_ours = [this](const video_about& v) { return v.media == work_.boom_media; };
    co_return std::any_of(all.begin(), all.end(), is_ours);
}

async::task<void> lock_maker::add_video(std::string subscription)
{
    co_await turn();
    auto added = co_await provider_.add_video(work_.api_key, std::move(subscription), work_.boom_media);
    taken(std::move(added));
}

async::task<std::optional<listed_buyer>> lock_maker::find_buyer(std::string hash)
{
    co_await turn();
    auto listed = co_await provider_.list(work_.api_key, *work_.subscription_code);
    const auto all = taken(std::move(listed));
    for (const auto& b : all)
        if (b.hash.expose() == hash)
            co_return b;
    co_return std::nullopt;
}

async::task<void> lock_maker::delete_buyer(std::string hash)
{
    base::secret code(std::move(hash));
    co_await turn();
    auto deleted = co_await provider_.revoke(work_.api_key, *work_.subscription_code, std::move(code));
    taken(std::move(deleted));
}

async::task<void> lock_maker::turn()
{
    permit_.reset();
    permit_ = co_await wait_();
    bool is_ours = false;
    auto renew = [this](db::transaction& tx) { return renew_lock(tx, work_, claim_); };
    if (permit_)
        is_ours = co_await db_.transact(renew);
    if (is_ours)
        co_return;
    refusal no;
    no.code = outcome::not_sent;
    no.message = "no call may start now";
    stop_attempt({}, no);
}

access lock_maker::buyer(std::string email, std::string hash, base::time_point ends_at) const
{
    access out;
    out.api_key = work_.api_key;
    out.subscription = *work_.subscription_code;
    out.media = work_.boom_media;
    out.email = std::move(email);
    out.hash = base::secret(std::move(hash));
    out.ends_at = ends_at;
    return out;
}

} // namespace coursegate::boomstream_grant
