#include "storage/accounts/owner_proofs.hpp"

#include "storage/accounts/way_in_notices.hpp"
#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

// now() is the transaction's start, so the comparison means "proved in this transaction".
constexpr db::statement select_owner{"accounts.owner_just_proved", R"(
    select s.created_at as since, case when s.signed_in_by in ('mini_app', 'bot_link') then 'telegram' else s.signed_in_by end
      as came_by from accounts.users u join accounts.sessions s on s.session_id = $2 and s.user_id = u.id
    where u.id = $1 and u.stepik_proved_at = now() and accounts.acts_as_author(u.created_by)
      and exists (select from catalog.courses c where not exists (select from accounts.user_roles r
        where 'user/' || r.user_id = u.created_by and r.course_id = c.course_id)))"};

constexpr db::statement end_google{"accounts.end_others_google", R"(
    update accounts.users u set google_sub = null, google_email = '', changed_at = now()
    where id = $1 and google_sub is not null and not exists (select from accounts.audit_log a
      where a.target = 'user/' || u.id and a.what = 'identity.link' and a.after->>'way' = 'google' and a.at >= $2))"};

constexpr db::statement end_telegram{"accounts.end_others_telegram", R"(
    update accounts.users u set telegram_id = null, telegram_username = '', telegram_proved_at = null, changed_at = now()
    where id = $1 and telegram_id is not null and not exists (select from accounts.audit_log a
      where a.target = 'user/' || u.id and a.what = 'identity.link' and a.after->>'way' = 'telegram' and a.at >= $2))"};

constexpr db::statement end_password{"accounts.end_others_password",
    "delete from accounts.password_hashes where user_id = $1 and set_at < $2"};

constexpr db::statement end_keys{
    "accounts.end_others_keys", "delete from accounts.api_keys where user_id = $1 and created_at < $2"};

constexpr db::statement end_sessions{
    "accounts.end_others_sessions", "delete from accounts.sessions where user_id = $1 and session_id <> $2"};

constexpr db::statement end_links{"accounts.end_others_links", R"(
    with invitations as (delete from accounts.telegram_links where user_id = $1),
      passwords as (delete from accounts.password_links where user_id = $1)
    delete from accounts.sign_in_links where user_id = $1)"};

} // namespace

void end_ways_of_others(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const base::uuid& session_id)
{
    const auto owner = tx.exec(select_owner, user_id, session_id);
    if (owner.empty())
        return;
    const auto since = db::get<base::time_point>(owner[0], "since");
    const auto came_by = db::get<std::string>(owner[0], "came_by");
    auto ended = nlohmann::json::array();
    const auto end = [&](const char* way, const db::statement& s) {
        if (came_by != way && tx.exec(s, user_id, since).affected_rows() > 0)
            ended.push_back(way);
    };
    end("google", end_google);
    end("telegram", end_telegram);
    end("password", end_password);
    end("api_keys", end_keys);
    tx.exec(end_links, user_id);
    const auto sessions = tx.exec(end_sessions, user_id, session_id).affected_rows();
    if (!ended.empty())
        tell_of_way_in(tx, user_id, way_in::changed,
            texts::say(
                "You came by Stepik: ways into your account that were set before, perhaps by others, have ended"));
    if (!ended.empty() || sessions > 0)
        write_audit(tx, by, "identity.claim", name_in_log(user_id), nullptr,
            {{"way", "stepik"}, {"ended", ended}, {"sessions_ended", sessions}});
}

} // namespace coursegate::web_gateway
