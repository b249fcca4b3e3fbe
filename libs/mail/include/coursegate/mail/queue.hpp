// The queue of emails for the mail server. Emails are rows of the slice's own mail_queue (libs/slices), written in the
// transaction of the change that they report, and sent one by one.
//
//   mail::queue emails{daemon.executor(), database, cfg.mail};
//   mail::enqueue(tx, {.to = "anna@example.org", .subject = "Your ticket", .text = "…"});
//
// After a crash during sending it is unknown whether the server has the email. Two minutes later the email is sent
// again, marked as unsure, under the same Message-ID, so that most mail programs show it only once.
#pragma once

#include "coursegate/async/background_loop.hpp"
#include "coursegate/async/thread_pool.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/mail/mail.hpp"

#include <chrono>
#include <functional>
#include <optional>
#include <string>

namespace coursegate::mail {

struct queued_email
{
    base::uuid id = base::new_uuid();
    std::string kind{};                  // tells queue_hooks what to write and what to do afterwards
    std::optional<base::uuid> user_id{}; // the recipient's account, if any
    std::string to{};                    // an address; empty: queue_hooks::render supplies it
    std::string language{};              // for queue_hooks::render, like the next two fields
    std::string subject{};
    std::string text{};
    std::string secret_ciphertext{}; // data that must not be readable in the table, encrypted by the slice
    std::optional<base::time_point> until{};      // the expiry: after this time the email is not sent
    std::optional<base::time_point> not_before{}; // the first attempt; nullopt: at once
    base::time_point written_at{};                // by the database's clock
    int attempt_count = 0;                        // including the current attempt
    std::string mailbox{}; // input::normalize_mailbox(to), for the budget; empty: `to` itself
    std::string source{};  // who requested it, such as a hash of a network; empty: nobody did
};

// Queues an email, which is sent soon after the commit. Idempotent by the email's id. An email to an unverified address
// may have to wait for the budget (README.md), or is dropped. The caller is not told, as that would reveal accounts.
void enqueue(db::transaction& tx, const queued_email& email);

// Claims the email that has waited longest, for two minutes, which is longer than an attempt may last. Returns nullopt
// if no email is due. Emails that need the budget go after the others, and retries go last.
std::optional<queued_email> claim_due_email(db::transaction& tx, int daily_budget = default_daily_budget);

// Whether the email that `source` has just requested may have to wait, for the budget or for the mail server. It takes
// no address, so that the answer is the same with and without an account.
bool may_be_delayed(
    db::transaction& tx, const std::string& source, const std::string& kind, int daily_budget);

enum class final_status
{
    sent,        // the server has it
    failed,      // refused permanently, still failing after a day, or expired
    unconfirmed, // it may have arrived: the connection broke twice after the text had begun to go out
};

email_message to_email_message(const queued_email& email);

struct queue_hooks
{
    // Composes the email when it is sent. Returns nullopt if the email is no longer wanted. Without this hook the
    // email is sent as it was queued.
    std::function<std::optional<email_message>(db::transaction&, const queued_email&)> render{};
    // Runs in the transaction that records the email's outcome. The returned function is called after the commit.
    std::function<std::function<void()>(db::transaction&, const queued_email&, final_status)> on_finished{};
};

// Safe with any number of instances: each email has one sender at a time. Without `server` nothing is sent. An email
// is deleted a day after it was queued, if it has ended or no server is configured.
class queue final : public async::component
{
public:
    // `db` must outlive the queue.
    queue(async::executor ex, db::pool& db, std::optional<settings> server, queue_hooks hooks = {});

    // Sends the email that has waited longest; returns how long to sleep before the next one.
    async::task<std::chrono::microseconds> send_next();

    std::string_view name() const override { return "emails"; }
    async::task<void> start() override;
    // Waits for a send in progress, at most for the server's deadline.
    async::task<void> stop() override;
    async::health check() const override { return loop_.check(); }

private:
    async::task<result> deliver(queued_email& email); // sets `to` to the address that was tried
    async::task<void> record_result(const queued_email& email, const result& send_result);

    db::pool& db_;
    std::optional<settings> server_;
    queue_hooks hooks_;
    async::thread_pool smtp_thread_;
    std::chrono::steady_clock::time_point paused_until_{}; // after the server did not respond
    async::loop loop_;
    std::chrono::steady_clock::time_point next_purge_at_{};
};

} // namespace coursegate::mail
