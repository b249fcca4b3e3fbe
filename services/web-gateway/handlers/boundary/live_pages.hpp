// The pages that people look at in this process, each with its stream: who is told that something of theirs has
// changed. What changes for one student is told at once. What changes for a whole course is told page by page,
// because every page that hears it asks for its part again.
#pragma once

#include "storage/student/live_pages.hpp"

#include "coursegate/async/batcher.hpp"
#include "coursegate/async/signal.hpp"

#include <chrono>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

namespace coursegate::web_gateway {

// Lives on one executor, longer than every request.
class live_pages
{
public:
    // Of one person; the oldest gives way to the next.
    static constexpr std::size_t most_per_person = 10;
    // Within this time all pages look again, or come back after a restart.
    static constexpr std::chrono::seconds longest_spread{25};
    // Between two turns of those that wait.
    static constexpr std::chrono::milliseconds turn{100};

    class page;

    live_pages(async::executor ex, db::pool& db);
    ~live_pages();

    // Somebody's page, told of everything from now on; it leaves with its last owner. `session_id` is nil for
    // a program. `age`: how many seconds ago what it shows was asked for; what has changed since is news.
    // Throws base::dependency_down.
    async::task<std::shared_ptr<page>> enter(base::uuid user_id, base::uuid session_id, std::int64_t age);
    // Reads once more whose page it is (the account was linked, or the student enrolled somewhere), and what it may have missed.
    async::task<void> meet(std::shared_ptr<page> p);

    std::size_t count() const { return by_user_.size(); }
    async::signal& first_came() { return first_came_; }

    // Something has happened: to a student, known by either id, or to a course.
    void tell(const std::optional<base::uuid>& user_id, const std::optional<std::int64_t>& stepik_user_id,
        const std::optional<std::int64_t>& course_id, std::string_view event_type);
    // Nobody has told them of anything until now. In turns, too.
    void meet_everybody();
    bool somebody_waits() const { return !waiting_.empty(); }
    void next_turn();

    std::vector<base::uuid> sessions() const;
    void end(const std::vector<base::uuid>& sessions);
    std::vector<std::int64_t> stepik_users() const; // who looks, each once

    // Within what time a page whose stream breaks is to come back, by how many there are.
    std::chrono::milliseconds spread() const;

private:
    struct newcomer;
    void wait(page& p);

    async::executor executor_;
    async::signal first_came_;
    async::batcher<std::shared_ptr<newcomer>> newcomers_;
    std::multimap<base::uuid, page*> by_user_; // of each the oldest first
    std::multimap<std::int64_t, page*> by_stepik_user_;
    std::set<page*> unknown_;                 // whatever happens may be about them
    std::deque<std::weak_ptr<page>> waiting_; // for their turn
};

class live_pages::page : public std::enable_shared_from_this<page>
{
public:
    page(live_pages& all, const base::uuid& user, const base::uuid& session);
    ~page();
    page(const page&) = delete;

    const base::uuid user_id;
    const base::uuid session_id;

    enum class ending
    {
        none,
        session, // it is over
        newer,   // this person has opened enough others
    };

    std::chrono::steady_clock::time_point shown_at{}; // when what it shows was asked for

    // What its stream has to do; `rung` is set with each change of it.
    bool has_news = false;
    bool is_to_meet = false; // again
    ending over = ending::none;
    async::signal rung;
    std::function<void()> when_over{}; // for a stream that waits for something else than `rung`

private:
    friend class live_pages;
    void learn(reader_facts facts);
    void forget_ids();
    void ring();
    void ring(ending how);

    live_pages& all_;
    std::optional<std::int64_t> stepik_user_id_;
    std::vector<std::int64_t> courses_;
    bool waits_ = false;
    bool may_lack_news_ = false;
};

} // namespace coursegate::web_gateway
