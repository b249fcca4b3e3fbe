#include "storage/student_account_lookup.hpp"

#include "coursegate/db/rows.hpp"

namespace coursegate::telegram_bot {

BOOST_DESCRIBE_STRUCT(student, (), (user_id, telegram_id, is_locked))

namespace {

// One statement reads the account, its language and its permissions.
constexpr db::statement select_by_telegram{"students.select_by_telegram", R"(
    select s.user_id, s.telegram_id, s.locale, s.time_zone, r.*
    from accounts.v_students s, telegram.rights_with_teams(s.user_id) r
    where s.telegram_id = $1 and not telegram.is_blank(s.user_id))"};

constexpr db::statement select_by_id{"students.select_by_id", R"(
    select s.user_id, coalesce(s.telegram_id, 0) as telegram_id,
      s.locale, s.time_zone, r.*
    from accounts.v_students s, telegram.rights_with_teams(s.user_id) r where s.user_id = $1)"};

constexpr db::statement select_finisher{"students.select_finisher", R"(
    select user_id from accounts.v_students where stepik_user_id = $2 and not exists (
      select lesson_id from learning.v_structure where course_id = $1 and gradable_steps > 0 and not is_removed
      except select lesson_id from learning.v_lesson_state where course_id = $1 and stepik_user_id = $2 and passed))"};

constexpr db::statement upsert_language{"students.upsert_language",
    "insert into telegram_users (telegram_id, language) values ($1, $2)"
    " on conflict (telegram_id) do update set language = excluded.language, updated_at = now()"};

std::optional<student> read_student_row(const pqxx::result& rows)
{
    if (rows.empty())
        return std::nullopt;
    const auto& row = rows[0];
    auto out = db::read<student>(row);
    out.locale.language = db::get<std::string>(row, "locale");
    out.locale.time_zone = db::get<std::string>(row, "time_zone");
    if (const auto roles = db::get_optional<std::vector<std::string>>(row, "roles"))
        out.roles.insert(roles->begin(), roles->end());
    if (const auto courses = db::get_optional<std::vector<std::int64_t>>(row, "authors_of"))
        out.authors_of.insert(courses->begin(), courses->end());
    out.teams = site::parse_team_rights(db::get<std::vector<std::string>>(row, "teams"));
    return out;
}

} // namespace

std::optional<student> find_student_by_telegram(db::transaction& tx, std::int64_t telegram_id)
{
    return read_student_row(tx.exec(select_by_telegram, telegram_id));
}

std::optional<student> find_student_by_id(db::transaction& tx, const base::uuid& user_id)
{
    return read_student_row(tx.exec(select_by_id, user_id));
}

std::optional<base::uuid> find_user_if_completed(
    db::transaction& tx, std::int64_t course_id, std::int64_t stepik_user_id)
{
    const auto rows = tx.exec(select_finisher, course_id, stepik_user_id);
    return rows.empty() ? std::nullopt : std::optional(db::get<base::uuid>(rows[0], "user_id"));
}

void save_language(db::transaction& tx, std::int64_t telegram_id, const std::string& language)
{
    tx.exec(upsert_language, telegram_id, language);
}

} // namespace coursegate::telegram_bot
