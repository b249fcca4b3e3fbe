#include "coursegate/mail/queue.hpp"

#include "budget.hpp"

#include "coursegate/base/backoff.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/log/log.hpp"
#include "coursegate/metrics/metrics.hpp"

#include <stdexcept>
#include <type_traits>

namespace coursegate::mail {

BOOST_DESCRIBE_STRUCT(queued_email, (), (kind, user_id, language, subject, until, attempt_count))

namespace {

// Column: accounts.mail_queue.state.
BOOST_DEFINE_ENUM_CLASS(email_state, waiting, sending, sent, failed, unconfirmed)

constexpr const char* topic = "mail_queue";

// A delayed email counts as written when it becomes due: its date and its day of attempts begin then.
// An email waits for the budget for three days at most.
constexpr db::statement insert_email{"mail.insert_email", R"(
    insert into mail_queue (email_id, kind, user_id, email, language, subject, body, secret_ciphertext, until, due_at, created_at,
      mailbox_id, source, requester)
    select $1, $2, $3, $4, $5, $6, $7, $8, coalesce($9, case when $12::text is not null then due + interval '3 days' end),
      due, due, $11, $12, nullif($14::text, '')
    from greatest($10, now()) due where not $13::boolean on conflict do nothing)"};

// $1: only first attempts.
// An email that has expired is claimed without the budget, only to end it. The minute allows for the daemon's clock.
constexpr db::statement take_due{"mail.take_due", R"(
    update mail_queue set attempt_count = attempt_count + 1, due_at = now() + interval '2 minutes', state = 'sending',
      unconfirmed_at = case when state = 'sending' then coalesce(unconfirmed_at, now()) else unconfirmed_at end
    where email_id = (select email_id from mail_queue where state in ('waiting', 'sending') and due_at <= now()
        and (attempt_count = 0 or not $1::boolean)
        and (source is null or quota_charged_at is not null or not $1 and until < now() - interval '1 minute')
      order by due_at limit 1 for update skip locked)
    returning email_id, kind, user_id, email, language, subject, body, coalesce(secret_ciphertext, '') as secret_ciphertext,
      until, attempt_count, created_at)"};

constexpr db::statement mark_sent{"mail.mark_sent", R"(
    update mail_queue set state = 'sent', problem = '', failure_cause = 'none', attempted_at = now()
    where email_id = $1 and state = 'sending' returning state)"};

// An email fails when its next attempt could be more than a day after its first. One that ends without an attempt,
// as by expiry, keeps the server's last reply.
constexpr db::statement mark_failed{"mail.mark_failed", R"(
    update mail_queue set problem = case when $4::text = 'none' and failure_cause <> 'none' then problem else $3 end,
      failure_cause = coalesce(nullif($4, 'none'), failure_cause),
      attempted_at = case when $4 = 'none' then attempted_at else now() end,
      state = case when $2 = 'refused' or until <= now() or case when held_at is null then created_at
            else quota_charged_at end < now() - interval '23 hours 30 minutes' then 'failed'
        when $2 = 'unknown' and unconfirmed_at is not null then 'unconfirmed' else 'waiting' end,
      unconfirmed_at = case when $2 = 'unknown' then coalesce(unconfirmed_at, now()) else unconfirmed_at end,
      due_at = least(until, now() + make_interval(secs => least(1800, 5 * power(2, least(attempt_count, 12)))))
    where email_id = $1 and state = 'sending' returning state)"};

// Only the exact address has bounced: a server that knows no +tags still knows the mailbox.
constexpr db::statement insert_bounce{"mail.insert_bounce", R"(
    insert into mail_bounces (user_id, address_hash)
    select user_id, md5(lower(email)) from accounts.v_emails where lower(email) = lower($1) order by user_id
    on conflict (user_id) do update set address_hash = excluded.address_hash, bounced_at = now())"};

constexpr db::statement delete_old_bounces{"mail.delete_old_bounces", R"(
    delete from mail_bounces b where not exists (select from accounts.v_emails e
      where e.user_id = b.user_id and md5(lower(e.email)) = b.address_hash))"};

constexpr db::statement clear_text{"mail.clear_text",
    "update mail_queue set email = '', subject = '', body = '', secret_ciphertext = null where email_id = $1"};

constexpr db::statement delete_old{"mail.delete_old", R"(
    delete from mail_queue where created_at < now() - interval '1 day'
      and coalesce(quota_charged_at < now() - interval '1 day', true) and ($1 or state not in ('waiting', 'sending')))"};

constexpr db::statement select_branding{
    "mail.select_branding", "select nullif(name, '') as name, accent from catalog.v_school"};

constexpr db::due_condition email_is_due{std::chrono::seconds(2),
    "(select min(due_at) from mail_queue where state in ('waiting', 'sending')) <= now()"};

constexpr std::chrono::seconds server_retry_delay{5};
// A longer wait would keep the daemon from stopping in time.
constexpr std::chrono::seconds database_retry_timeout{15};
constexpr std::chrono::hours purge_interval{1};

// Retries while the database restarts: only this process knows the email's outcome, and if the outcome were lost the
// email would be sent again.
template <class Body>
async::task<std::invoke_result_t<Body, db::transaction&>> transact_with_retry(db::pool& db, Body body)
{
    const auto until = std::chrono::steady_clock::now() + database_retry_timeout;
    base::backoff pause;
    while (true) {
        try {
            co_return co_await db.transact(body);
        }
        catch (const base::dependency_down&) {
            if (std::chrono::steady_clock::now() > until)
                throw;
        }
        co_await async::sleep_for(pause.next());
    }
}

std::optional<email_message> compose_email(
    db::transaction& tx, const queue_hooks& hooks, const queued_email& email)
{
    auto out = hooks.render ? hooks.render(tx, email) : to_email_message(email);
    if (!out)
        return out;
    out->id = base::to_string(email.id);
    out->at = email.written_at;
    out->language = email.language;
    for (const auto& row : tx.exec(select_branding)) {
        out->school = db::get_optional<std::string>(row, "name").value_or(out->school);
        out->accent = db::get<std::string>(row, "accent");
    }
    return out;
}

metrics::counter& tries_counter(outcome try_outcome)
{
    return metrics::get_counter("coursegate_emails_total",
        "Attempts to send an email to the SMTP server, by outcome",
        {{"outcome", std::string(to_string(try_outcome))}});
}

} // namespace

void enqueue(db::transaction& tx, const queued_email& email)
{
    const auto ciphertext =
        email.secret_ciphertext.empty() ? db::param(nullptr) : db::bytea_param(email.secret_ciphertext);
    const auto budget = decide_budget(tx, email);
    tx.exec(insert_email, email.id, email.kind, email.user_id, email.to, email.language, email.subject,
        email.text, ciphertext, email.until, email.not_before, budget.mailbox_id, budget.source,
        budget.is_dropped, email.source);
    tx.wake_after_commit(topic);
}

std::optional<queued_email> claim_due_email(db::transaction& tx, int daily_budget)
{
    auto rows = tx.exec(take_due, /*only_first_attempts=*/true);
    if (rows.empty() && charge_next_email(tx, daily_budget))
        rows = tx.exec(take_due, /*only_first_attempts=*/true);
    if (rows.empty())
        rows = tx.exec(take_due, /*only_first_attempts=*/false);
    if (rows.empty())
        return std::nullopt;
    const auto& row = rows[0];
    auto out = db::read<queued_email>(row);
    out.id = db::get<base::uuid>(row, "email_id");
    out.to = db::get<std::string>(row, "email");
    out.text = db::get<std::string>(row, "body");
    out.secret_ciphertext = db::get_bytes(row, "secret_ciphertext");
    out.written_at = db::get<base::time_point>(row, "created_at");
    return out;
}

email_message to_email_message(const queued_email& email)
{
    email_message out;
    out.to = email.to;
    out.subject = email.subject;
    out.text = email.text;
    return out;
}

queue::queue(async::executor ex, db::pool& db, std::optional<settings> server, queue_hooks hooks)
    : db_(db), server_(std::move(server)), hooks_(std::move(hooks)),
      smtp_thread_({"post", /*threads=*/1, /*queue=*/4}), loop_(ex, "emails", [this] { return send_next(); })
{
    db.on_commit(topic, loop_.waker());
    if (server_)
        db.wake_when(email_is_due, loop_.waker());
    // Create the counters at 0, so that the first failure shows as an increase.
    for (const auto try_outcome : {outcome::accepted, outcome::refused, outcome::later, outcome::unknown})
        tries_counter(try_outcome);
    held_emails_counter();
}

async::task<void> queue::start()
{
    co_await smtp_thread_.start();
    co_await loop_.start();
}

async::task<void> queue::stop()
{
    co_await loop_.stop();
    co_await smtp_thread_.stop();
}

async::task<std::chrono::microseconds> queue::send_next()
{
    if (const auto now = std::chrono::steady_clock::now(); now >= next_purge_at_) {
        co_await db_.transact([this](db::transaction& tx) {
            tx.exec(delete_old, !server_.has_value());
            tx.exec(delete_old_bounces);
        });
        next_purge_at_ = now + purge_interval;
    }
    if (!server_)
        co_return std::chrono::duration_cast<std::chrono::microseconds>(purge_interval);
    if (const auto left = paused_until_ - std::chrono::steady_clock::now(); left.count() > 0)
        co_return std::chrono::ceil<std::chrono::microseconds>(left);
    auto due = co_await db_.transact(
        [this](db::transaction& tx) { return claim_due_email(tx, server_->daily_budget); });
    if (!due)
        co_return db::fallback_interval;
    const auto send_result = co_await deliver(*due);
    tries_counter(send_result.outcome).increment();
    co_await record_result(*due, send_result);
    const bool is_away = send_result.code == 0 && send_result.cause == failure_cause::sender;
    if (is_away)
        paused_until_ = std::chrono::steady_clock::now() + server_retry_delay;
    co_return std::chrono::seconds(0);
}

async::task<result> queue::deliver(queued_email& email)
{
    result send_result;
    send_result.outcome = outcome::refused;
    if (email.until && *email.until < base::now()) {
        send_result.reason = "the email expired before it was sent";
        co_return send_result;
    }
    try {
        const auto text =
            co_await db_.transact([&](db::transaction& tx) { return compose_email(tx, hooks_, email); });
        if (!text) {
            send_result.reason = "the email is no longer needed";
            co_return send_result;
        }
        email.to = text->to;
        auto work = [server = *server_, text = *text] { return send(server, text); };
        send_result = co_await smtp_thread_.run(std::move(work));
    }
    catch (const base::dependency_down&) {
        throw;
    }
    catch (const std::invalid_argument& e) { // an address that no mail server would take
        send_result.reason = e.what();
    }
    catch (const std::exception& error) { // this email must not block the others
        log::error(
            "could not render email", {{"email_id", base::to_string(email.id)}, {"error", error.what()}});
        send_result.outcome = outcome::later;
        send_result.cause = failure_cause::message;
        send_result.reason = "the email could not be rendered";
    }
    co_return send_result;
}

async::task<void> queue::record_result(const queued_email& email, const result& send_result)
{
    std::function<void()> after_commit;
    const auto state = co_await transact_with_retry(db_, [&](db::transaction& tx) {
        after_commit = nullptr;
        const auto rows = send_result.outcome == outcome::accepted
                              ? tx.exec(mark_sent, email.id)
                              : tx.exec(mark_failed, email.id, to_string(send_result.outcome),
                                    send_result.reason, to_string(send_result.cause));
        // No row: this attempt's claim expired, and another attempt has finished the email.
        const auto out = db::get_first<email_state>(rows, "state");
        if (!out || out == email_state::waiting)
            return out;
        tx.exec(clear_text, email.id);
        if (send_result.outcome == outcome::refused && send_result.cause == failure_cause::address)
            tx.exec(insert_bounce, email.to);
        if (hooks_.on_finished)
            after_commit = hooks_.on_finished(tx, email,
                out == email_state::sent          ? final_status::sent
                : out == email_state::unconfirmed ? final_status::unconfirmed
                                                  : final_status::failed);
        return out;
    });
    if (after_commit)
        after_commit();
    if (send_result.outcome != outcome::accepted)
        log::warning("could not send email to the SMTP server",
            {{"email_id", base::to_string(email.id)}, {"kind", email.kind}, {"detail", send_result.reason},
                {"cause", std::string(to_string(send_result.cause))},
                {"state", std::string(state ? base::name_of(*state) : "")}});
}

} // namespace coursegate::mail
