#include "storage/progress_sync_requests.hpp"

#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(sync_status_message, (), (chat_id, message_id, user_id, lesson_id))

namespace {

constexpr db::statement delete_old_checks{"checks.delete_old_checks",
    "delete from progress_checks where request_id in (select request_id from progress_checks"
    "  where recorded_at < now() - interval '2 days' for update skip locked)"};

// Updates an existing row too, to lock it: a response that arrives at this moment waits for this transaction.
constexpr db::statement upsert_requested_check{"checks.upsert_requested_check", R"(
    insert into progress_checks (request_id, course_id) values ($1, $2)
    on conflict (request_id) do update set course_id = excluded.course_id
    returning outcome, newly_passed_lesson_ids)"};

constexpr db::statement insert_message{"checks.insert_message",
    "insert into progress_check_messages (bot, key, request_id, chat_id, message_id, user_id, lesson_id)"
    " values ($1, $2, $3, $4, nullif($5::bigint, 0), $6, nullif($7::bigint, 0)) on conflict do nothing"};

// Serialises two responses for one message, so that the second reports both.
constexpr db::statement lock_messages{"checks.lock_messages", R"(
    select from progress_check_messages where (bot, key) in (select bot, key from progress_check_messages where request_id = $1)
    order by bot, key, request_id for update)"};

constexpr db::statement upsert_result{"checks.upsert_result", R"(
    insert into progress_checks (request_id, course_id, outcome, newly_passed_lesson_ids) values ($1, $2, $3, $4)
    on conflict (request_id) do update set outcome = excluded.outcome, newly_passed_lesson_ids = excluded.newly_passed_lesson_ids)"};

constexpr db::statement select_messages{"checks.select_messages", R"(
    select m.bot, m.key, m.chat_id, coalesce(m.message_id, 0) as message_id, m.user_id,
      coalesce(m.lesson_id, 0) as lesson_id, c.request_id, c.course_id, c.outcome, c.newly_passed_lesson_ids
    from progress_check_messages m join progress_check_messages o using (bot, key) join progress_checks c on c.request_id = o.request_id
    where m.request_id = $1 order by m.bot, m.key, c.course_id)"};

// A lesson counts as newly passed if its pass was seen while the check ran.
constexpr db::statement select_missed{"checks.select_missed", R"(
    select request_id, c.course_id, s.outcome, coalesce((select array_agg(l.lesson_id order by l.lesson_id)
        from learning.v_lesson_state l where l.course_id = s.course_id and l.stepik_user_id = s.stepik_user_id
          and l.passed and l.seen_at between s.requested_at and s.finished_at), '{}') as newly_passed_lesson_ids
    from progress_checks c join learning.v_sync_requests s using (request_id)
    where c.outcome is null and s.finished_at is not null
      and request_id in (select request_id from progress_check_messages where user_id = $1))"};

constexpr db::statement select_navigated_away{"checks.select_navigated_away", R"(
    select exists (select from messages own join messages later on later.bot = own.bot
        and later.chat_id = own.chat_id and later.id > own.id and later.created_at >= own.created_at
        and later.edited_message_id = coalesce(own.message_id, own.edited_message_id)
      where own.bot = $1 and own.key = $2) as has_navigated_away)"};

void read_sync_result(const pqxx::row& row, sync_request& out)
{
    out.outcome = db::get_optional<events::sync_outcome>(row, "outcome");
    out.newly_passed_lesson_ids = db::get<std::vector<std::int64_t>>(row, "newly_passed_lesson_ids");
}

} // namespace

void save_sync_status_message(db::transaction& tx, sync_status_message& status_message)
{
    std::sort(status_message.checks.begin(), status_message.checks.end(),
        [](const sync_request& a, const sync_request& b) { return a.request_id < b.request_id; });
    for (auto& c : status_message.checks) {
        read_sync_result(tx.exec(upsert_requested_check, c.request_id, c.course_id)[0], c);
        tx.exec(insert_message, status_message.bot, status_message.key, c.request_id, status_message.chat_id,
            status_message.message_id, status_message.user_id, status_message.lesson_id);
    }
}

std::vector<sync_status_message> record_sync_result(
    db::transaction& tx, const sync_request& completed_request)
{
    tx.exec(upsert_result, completed_request.request_id, completed_request.course_id,
        completed_request.outcome, completed_request.newly_passed_lesson_ids);
    tx.exec(lock_messages, completed_request.request_id);
    std::vector<sync_status_message> out;
    for (const auto& row : tx.exec(select_messages, completed_request.request_id)) {
        const auto bot = db::get<std::string>(row, "bot");
        const auto key = db::get<std::string>(row, "key");
        if (out.empty() || out.back().bot != bot || out.back().key != key) {
            auto& m = out.emplace_back(db::read<sync_status_message>(row));
            m.bot = bot;
            m.key = key;
        }
        auto& request = out.back().checks.emplace_back();
        request.request_id = db::get<base::uuid>(row, "request_id");
        request.course_id = db::get<std::int64_t>(row, "course_id");
        read_sync_result(row, request);
    }
    return out;
}

std::vector<sync_request> find_missed_sync_results(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<sync_request> out;
    for (const auto& row : tx.exec(select_missed, user_id)) {
        auto& request = out.emplace_back();
        request.request_id = db::get<base::uuid>(row, "request_id");
        request.course_id = db::get<std::int64_t>(row, "course_id");
        read_sync_result(row, request);
    }
    return out;
}

bool has_navigated_away(db::transaction& tx, const sync_status_message& status_message)
{
    return db::get<bool>(
        tx.exec(select_navigated_away, status_message.bot, status_message.key)[0], "has_navigated_away");
}

void purge_sync_requests(db::transaction& tx)
{
    tx.exec(delete_old_checks);
}

} // namespace coursegate::telegram_bot
