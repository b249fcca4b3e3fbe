#include "handlers/submission_reader.hpp"

#include "handlers/connection_monitor.hpp"

#include "coursegate/log/log.hpp"

#include <algorithm>

namespace coursegate::stepik_sync {
namespace {

// A whole class may solve one task between two polls. Plain polling finds those beyond this page.
constexpr int max_submission_pages = 10;

// Such a list is useless, because the newest submissions would be on its last page.
bool is_oldest_first(const stepik::list_response<stepik::submission>& page)
{
    return page.has_next && page.items.size() > 1 &&
           std::ranges::is_sorted(page.items, {}, &stepik::submission::id);
}

// A deleted step is polled only until the next sync of the structure. Bad credentials say nothing about the
// submissions, and the author may correct them at any moment.
bool is_temporary(const base::error& error)
{
    return is_transient_error(error) || error.code == stepik_errc::not_found ||
           error.code == stepik_errc::wrong_secret || error.code == stepik_errc::unreadable_key;
}

} // namespace

async::task<base::result<submission_list>> submission_reader::read(const planned_lesson_poll& poll)
{
    const auto app = decrypt_credentials(keys_, poll.course);
    if (!app.has_value())
        co_return app.error();
    submission_list out;
    for (int number = 1; number <= max_submission_pages; ++number) {
        const auto page = co_await stepik_.fetch_submissions(*app, poll.step_id, number);
        if (!page.has_value())
            co_return page.error();
        if (is_oldest_first(*page))
            co_return base::fail(stepik_errc::refused, "the oldest submissions are listed first");
        out.is_complete = number == 1 && !page->has_next;

        std::vector<std::int64_t> new_attempts;
        for (const auto& submission : page->items) {
            if (number == 1)
                out.first_page_ids.push_back(submission.id);
            if (std::ranges::count(poll.submission_ids, submission.id) == 0)
                new_attempts.push_back(submission.attempt_id);
        }
        if (new_attempts.empty())
            break;
        const auto attempts = co_await stepik_.fetch_attempts(*app, new_attempts);
        if (!attempts.has_value())
            co_return attempts.error();
        if (attempts->items.empty())
            co_return base::fail(stepik_errc::refused, "the attempts of other people are hidden");
        for (const auto& attempt : attempts->items)
            out.new_students.push_back(attempt.user);

        const bool may_have_more =
            poll.listed_at && page->has_next && new_attempts.size() == page->items.size();
        if (!may_have_more)
            break;
    }
    co_return out;
}

async::task<bool> submission_reader::read_and_save(const planned_lesson_poll& poll)
{
    const auto list = co_await read(poll);
    const auto code = list.has_value() ? std::error_code() : list.error().code;
    if (code == stepik_errc::rate_limited || code == stepik_errc::busy)
        co_return false; // the lesson stays due
    const bool is_suspended = co_await pool_.transact([&](db::transaction& tx) {
        return list.has_value() ? save_submission_list(tx, poll, *list)
                                : record_failed_lesson_poll(tx, poll, is_temporary(list.error()));
    });
    if (is_suspended)
        log::warning("a course goes back to plain polling",
            {{"course_id", poll.course.course_id},
                {"reason", list.has_value() ? "its submissions miss passes" : list.error().detail}});
    co_return is_suspended;
}

} // namespace coursegate::stepik_sync
