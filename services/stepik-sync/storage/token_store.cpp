#include "storage/token_store.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/events/notification_requested.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/texts/catalogue.hpp"

namespace coursegate::stepik_sync {

BOOST_DESCRIBE_STRUCT(stored_tokens, (), (stepik_user_id, connection_id, refresh_count, is_expiring))

namespace {

// $1 and $2 are a range of ids. A student who connects again may have enrolled since the last lookup, so their lookups
// become due.
constexpr db::statement insert_connections{"learning.insert_connections", R"(
    with adopted as (
      insert into student_tokens as t (stepik_user_id, connection_id, connected_at)
      select stepik_user_id, connection_id, connected_at
      from accounts.v_stepik_tokens g
      where stepik_user_id between $1::bigint and $2::bigint
        and not exists (
          select from student_tokens k
          where k.stepik_user_id = g.stepik_user_id and k.connection_id = g.connection_id)
      order by stepik_user_id
      on conflict (stepik_user_id) do update
      set connection_id = excluded.connection_id,
          connected_at = excluded.connected_at,
          refresh_count = 0,
          access_token_ciphertext = null,
          refresh_token_ciphertext = null,
          expires_at = null,
          refresh_claimed_until = null,
          lost_at = null
      where t.connected_at < excluded.connected_at
      returning stepik_user_id)
    update lookups l
    set due_at = now(),
        not_found_count = 0
    from adopted a, v_token_courses c
    where l.course_id = c.course_id and l.stepik_user_id = a.stepik_user_id)"};

constexpr db::statement select_tokens{"learning.select_tokens", R"(
    select stepik_user_id, connection_id, t.refresh_count,
      coalesce(t.access_token_ciphertext, g.access_token_ciphertext) as access_token_ciphertext,
      coalesce(t.refresh_token_ciphertext, g.refresh_token_ciphertext) as refresh_token_ciphertext,
      coalesce(t.expires_at, g.expires_at) < now() + interval '1 minute' as is_expiring
    from student_tokens t
    join accounts.v_stepik_tokens g using (stepik_user_id, connection_id)
    where stepik_user_id = $1::bigint and t.lost_at is null)"};

constexpr db::statement claim_tokens{"learning.claim_tokens", R"(
    update student_tokens
    set refresh_claimed_until = now() + interval '1 minute'
    where stepik_user_id = $1
      and connection_id = $2
      and refresh_count = $3
      and lost_at is null
      and coalesce(refresh_claimed_until <= now(), true))"};

constexpr db::statement release_tokens{"learning.release_tokens", R"(
    update student_tokens
    set refresh_claimed_until = now() + $4::bigint * interval '1 second'
    where stepik_user_id = $1 and connection_id = $2 and refresh_count = $3)"};

// Clears lost_at: if this instance's claim expired, another instance may have sent the spent refresh token, been
// rejected, and marked the connection as lost.
// $1 student, $2 connection, $3 refreshes before this one, $4 access token, $5 refresh token, $6 seconds
// until the access token expires
constexpr db::statement replace_tokens{"learning.replace_tokens", R"(
    update student_tokens
    set refresh_count = refresh_count + 1,
        access_token_ciphertext = $4,
        refresh_token_ciphertext = $5,
        expires_at = now() + $6::bigint * interval '1 second',
        refresh_claimed_until = null,
        lost_at = null
    where stepik_user_id = $1 and connection_id = $2 and refresh_count = $3)"};

// Returns the account and one of its courses, if any course depends on the tokens.
constexpr db::statement discard_tokens{"learning.discard_tokens", R"(
    with lost as (
      update student_tokens
      set lost_at = now(),
          access_token_ciphertext = null,
          refresh_token_ciphertext = null
      where stepik_user_id = $1 and connection_id = $2 and refresh_count = $3 and lost_at is null
      returning stepik_user_id, connection_id)
    select g.user_id, e.course_id
    from lost
    join accounts.v_stepik_tokens g using (stepik_user_id, connection_id)
    join enrollments e using (stepik_user_id)
    join v_token_courses c using (course_id)
    where e.left_at is null and not e.is_teacher
      and not exists (
        select from accounts.v_course_closures k
        where k.user_id = g.user_id and k.course_id = e.course_id)
    order by e.last_viewed desc nulls last, e.course_id
    limit 1)"};

constexpr db::statement delete_tokens{"learning.delete_tokens", R"(
    delete from student_tokens t
    where not exists (
      select from accounts.v_stepik_tokens g
      where g.stepik_user_id = t.stepik_user_id))"};

constexpr const char* refreshed_table = "learning.student_tokens";
constexpr const char* sign_in_table = "accounts.stepik_connections";

} // namespace

void register_new_connections(db::transaction& tx, std::optional<std::int64_t> stepik_user_id)
{
    tx.exec(insert_connections, stepik_user_id.value_or(0), stepik_user_id.value_or(INT64_MAX));
}

async::task<std::optional<stored_tokens>> token_store::find(std::int64_t stepik_user_id)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        register_new_connections(tx, stepik_user_id);
        const auto rows = tx.exec(select_tokens, stepik_user_id);
        auto out = db::read_first<stored_tokens>(rows);
        if (!out)
            return out;
        const auto id = std::to_string(stepik_user_id);
        const char* const table = out->refresh_count > 0 ? refreshed_table : sign_in_table;
        const auto decrypt = [&](const char* column) {
            const auto ciphertext = db::get_bytes(rows[0], column);
            const auto token = keys_.decrypt({table, column, id}, ciphertext);
            out->is_unreadable |= !token.has_value() && !ciphertext.empty();
            return token.has_value() ? *token : base::secret();
        };
        out->access = decrypt("access_token_ciphertext");
        out->refresh = decrypt("refresh_token_ciphertext");
        return out;
    });
}

async::task<bool> token_store::claim_refresh(const stored_tokens& tokens)
{
    co_return co_await pool_.transact([&](db::transaction& tx) {
        return tx.exec(claim_tokens, tokens.stepik_user_id, tokens.connection_id, tokens.refresh_count)
                   .affected_rows() > 0;
    });
}

async::task<void> token_store::release_refresh(const stored_tokens& tokens, std::chrono::seconds backoff)
{
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(release_tokens, tokens.stepik_user_id, tokens.connection_id, tokens.refresh_count,
            backoff.count());
    });
}

async::task<void> token_store::save_refreshed(const stored_tokens& tokens, std::chrono::seconds lifetime)
{
    const auto id = std::to_string(tokens.stepik_user_id);
    co_await pool_.transact([&](db::transaction& tx) {
        tx.exec(replace_tokens, tokens.stepik_user_id, tokens.connection_id, tokens.refresh_count,
            db::bytea_param(keys_.encrypt({refreshed_table, "access_token_ciphertext", id}, tokens.access)),
            db::bytea_param(keys_.encrypt({refreshed_table, "refresh_token_ciphertext", id}, tokens.refresh)),
            lifetime.count());
    });
}

async::task<void> token_store::discard_tokens_and_notify(const stored_tokens& tokens)
{
    co_await pool_.transact([&](db::transaction& tx) {
        for (const auto& row :
            tx.exec(discard_tokens, tokens.stepik_user_id, tokens.connection_id, tokens.refresh_count))
        {
            events::notification_requested notification(events::sender::reply(),
                db::get<base::uuid>(row, "user_id"),
                "stepik-connection/" + base::to_string(tokens.connection_id),
                texts::msg("Reconnect your Stepik account"),
                texts::msg(
                    "We can no longer see your progress on Stepik. Your unlocked videos are still available. "
                    "Reconnect Stepik to unlock new ones."));
            notification.course_id = db::get<std::int64_t>(row, "course_id");
            notification.set_link("/connect/stepik", texts::msg("Connect Stepik"));
            outbox::add(tx, "stepik-sync", notification);
        }
    });
}

async::task<void> token_store::delete_unlinked()
{
    co_await pool_.autocommit([](db::transaction& tx) { tx.exec(delete_tokens); });
}

} // namespace coursegate::stepik_sync
