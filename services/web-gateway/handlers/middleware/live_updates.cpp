#include "handlers/middleware/live_updates.hpp"

#include "coursegate/metrics/metrics.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr std::size_t min_pages_per_tick = 20;
// How many pages may reconnect per second; each costs a few milliseconds.
constexpr std::size_t pages_per_second = 400;

metrics::gauge& pages_gauge()
{
    static auto& g = metrics::get_gauge("coursegate_live_pages", "Open pages receiving live updates");
    return g;
}

template <class Key>
void remove_from_index(
    std::multimap<Key, live_pages::page*>& from, const Key& key, const live_pages::page* page)
{
    const auto [begin, end] = from.equal_range(key);
    const auto found = std::find_if(begin, end, [&](const auto& entry) { return entry.second == page; });
    if (found != end)
        from.erase(found);
}

} // namespace

live_pages::live_pages(async::executor ex, db::pool& db) : executor_(ex), db_(db), first_subscriber_(ex) {}

async::task<std::shared_ptr<live_pages::page>> live_pages::subscribe(
    base::uuid user_id, base::uuid session_id, std::int64_t age)
{
    auto out = std::make_shared<page>(*this, user_id, session_id);
    out->shown_at = std::chrono::steady_clock::now() - std::chrono::seconds(age);
    out->may_be_stale_ = age > 0;
    co_await resync(out);
    co_return out;
}

// While the query runs, the page is notified of every event, so no change is lost between the query and the
// first event.
async::task<void> live_pages::resync(std::shared_ptr<page> open_page)
{
    unknown_.insert(open_page.get());
    open_page->needs_resync = false;
    std::int64_t age = 0;
    if (std::exchange(open_page->may_be_stale_, false))
        age = std::chrono::ceil<std::chrono::seconds>(std::chrono::steady_clock::now() - open_page->shown_at)
                  .count();
    auto facts = co_await db_.read_once([user_id = open_page->user_id, age](db::transaction& tx) {
        return load_page_subscriber(tx, user_id, age);
    });
    open_page->index_ids(std::move(facts));
}

void live_pages::notify(const std::optional<base::uuid>& user_id,
    const std::optional<std::int64_t>& stepik_user_id, const std::optional<std::int64_t>& course_id,
    std::string_view event_type)
{
    if (!affects_student_pages(event_type))
        return;
    for (auto* p : unknown_)
        p->wake();
    if (!user_id && !stepik_user_id) {
        for (const auto& [id, open_page] : by_user_)
            if (course_id && std::find(open_page->courses_.begin(), open_page->courses_.end(), *course_id) !=
                                 open_page->courses_.end())
                enqueue(*open_page);
        return;
    }
    const bool changes_ids = event_type == "account_linked" || event_type == "student_enrolled";
    const auto wake_pages_of = [changes_ids](const auto& pages, const auto& id) {
        for (auto [it, end] = pages.equal_range(id); it != end; ++it) {
            it->second->needs_resync = it->second->needs_resync || changes_ids;
            it->second->wake();
        }
    };
    if (user_id)
        wake_pages_of(by_user_, *user_id);
    if (stepik_user_id)
        wake_pages_of(by_stepik_user_, *stepik_user_id);
}

void live_pages::resync_all()
{
    for (const auto& [id, p] : by_user_) {
        p->may_be_stale_ = true;
        enqueue(*p);
    }
}

void live_pages::enqueue(page& open_page)
{
    if (!open_page.is_queued_)
        waiting_.push_back(open_page.weak_from_this());
    open_page.is_queued_ = true;
}

void live_pages::wake_next_batch()
{
    const auto ticks = static_cast<std::size_t>(max_refresh_spread / tick_interval);
    for (auto n = std::max(min_pages_per_tick, count() / ticks + 1); n > 0 && !waiting_.empty(); --n) {
        if (const auto open_page = waiting_.front().lock()) {
            open_page->is_queued_ = false;
            if (open_page->may_be_stale_) {
                open_page->needs_resync = true;
                open_page->wakeup.set();
            }
            else
                open_page->wake();
        }
        waiting_.pop_front();
    }
}

std::vector<base::uuid> live_pages::open_session_ids() const
{
    std::vector<base::uuid> out;
    for (const auto& [id, p] : by_user_)
        if (!p->session_id.is_nil())
            out.push_back(p->session_id);
    return out;
}

void live_pages::close_sessions(const std::vector<base::uuid>& sessions)
{
    for (const auto& [id, p] : by_user_)
        if (std::find(sessions.begin(), sessions.end(), p->session_id) != sessions.end())
            p->wake(page::close_reason::session);
}

std::vector<std::int64_t> live_pages::online_stepik_user_ids() const
{
    std::vector<std::int64_t> out;
    for (const auto& [id, p] : by_stepik_user_)
        if (out.empty() || out.back() != id)
            out.push_back(id);
    return out;
}

std::chrono::milliseconds live_pages::reconnect_window() const
{
    const std::chrono::milliseconds needed(1000 * count() / pages_per_second);
    return std::clamp<std::chrono::milliseconds>(needed, std::chrono::seconds(1), max_refresh_spread);
}

live_pages::page::page(live_pages& all, const base::uuid& user, const base::uuid& session)
    : user_id(user), session_id(session), wakeup(all.executor_), registry_(all)
{
    auto& pages = registry_.by_user_;
    std::vector<page*> others;
    for (auto [it, end] = pages.equal_range(user); it != end; ++it)
        if (it->second->closed_by == close_reason::none)
            others.push_back(it->second);
    if (others.size() >= max_pages_per_user)
        others.front()->wake(close_reason::replaced);
    pages.emplace(user, this);
    pages_gauge().set(static_cast<double>(pages.size()));
    if (pages.size() == 1)
        registry_.first_subscriber_.set();
}

live_pages::page::~page()
{
    unindex_ids();
    registry_.unknown_.erase(this);
    remove_from_index(registry_.by_user_, user_id, this);
    pages_gauge().set(static_cast<double>(registry_.by_user_.size()));
}

void live_pages::page::unindex_ids()
{
    if (stepik_user_id_)
        remove_from_index(registry_.by_stepik_user_, *stepik_user_id_, this);
    stepik_user_id_.reset();
}

void live_pages::page::index_ids(page_subscriber facts)
{
    unindex_ids();
    registry_.unknown_.erase(this);
    courses_ = std::move(facts.courses);
    stepik_user_id_ = facts.stepik_user_id;
    if (stepik_user_id_)
        registry_.by_stepik_user_.emplace(*stepik_user_id_, this);
    if (facts.has_news)
        wake();
}

void live_pages::page::wake()
{
    has_changes = true;
    wakeup.set();
}

void live_pages::page::wake(close_reason reason)
{
    closed_by = reason;
    wake();
    if (on_close)
        on_close();
}

} // namespace coursegate::web_gateway
