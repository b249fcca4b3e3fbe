#include "storage/accounts/profile.hpp"
#include "storage/catalog/key_owners.hpp"

#include "storage/accounts/api_keys.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/second_factors.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/audit_log.hpp"
#include "storage/help/questions.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/slices/enabled_modules.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(user_profile, (), (first_name, last_name, time_zone))

namespace {

constexpr db::statement select_profile{"accounts.select_profile",
    "select first_name, last_name, locale, time_zone from accounts.users where id = $1 and deleted_at is "
    "null"};

constexpr db::statement update_profile{"accounts.update_profile", R"(
    update accounts.users set first_name = $2, last_name = $3, locale = $4, time_zone = $5, updated_at = now(),
      is_locale_chosen = is_locale_chosen or locale <> $4,
      is_locale_known = is_locale_known or locale <> $4, is_time_zone_known = is_time_zone_known or time_zone <> $5
    where id = $1)"};

constexpr db::statement select_language{
    "accounts.select_language", "select locale from accounts.users where id = $1 for update"};

constexpr db::statement update_language{"accounts.update_language",
    "update accounts.users set locale = $2, is_locale_known = true, is_locale_chosen = true,"
    " updated_at = now() where id = $1"};

constexpr db::statement select_notifications{"accounts.select_notifications", R"(
    select notify_by_telegram, notify_by_email, muted_topics, to_char(quiet_from, 'HH24:MI') as quiet_from,
      to_char(quiet_to, 'HH24:MI') as quiet_to, marketing_consent_text is not null as wants_offers,
      array(select distinct seller from accounts.v_offer_consents o
        where o.user_id = $1 and o.given_at > coalesce(marketing_consent_changed_at, '-infinity') order by 1) as sellers
    from accounts.users where id = $1)"};

constexpr db::statement update_offers{"accounts.update_offers",
    "update accounts.users set marketing_consent_text = $2, marketing_consent_changed_at = now() where id = $1"};

constexpr db::statement lock_user{
    "accounts.lock_user", "select 1 from accounts.users where id = $1 for update"};

constexpr db::statement update_notifications{"accounts.update_notifications",
    "update accounts.users set notify_by_telegram = $2, notify_by_email = $3, quiet_from = $4::time,"
    " quiet_to = $5::time, muted_topics = $6::text[], updated_at = now() where id = $1"};

// $2, $3: the other slices and their keys in the file, even if they have no data. The actions of other people are
// listed without their names and without their internal notes. The range from "user/<id>/" to "user/<id>0" is a prefix
// search that can use the index: '0' is the character after '/'.
constexpr db::statement select_personal_data{"accounts.select_personal_data", R"(
    with me as (select * from accounts.users where id = $1)
    select jsonb_pretty((select coalesce(jsonb_object_agg(p.part, (select coalesce(jsonb_agg(d.data), '[]')
            from accounts.v_personal_data d where d.slice = p.slice and d.user_id = $1)), '{}')
          from unnest($2::text[], $3::text[]) as p (slice, part)) || jsonb_build_object(
        'made_at', now(),
          'user', (select jsonb_build_object('id', id, 'email', case when email not like '%.invalid' then email end, 'first_name', first_name, 'last_name',
              last_name,
              'stepik_user_id', coalesce(stepik_user_id, pending_stepik_user_id), 'email_verified_at', email_verified_at, 'telegram_id', telegram_id, 'google_sub', google_sub,
              'telegram_username', telegram_username, 'google_email', google_email, 'phone', phone,
              'language', locale,
              'time_zone', time_zone, 'has_password',
              exists (select 1 from accounts.password_hashes where user_id = $1), 'has_second_factor',
              exists (select 1 from accounts.second_factors where user_id = $1 and confirmed_at is not null),
              'created_at', created_at,
              'updated_at', updated_at) from me),
          'notifications', (select jsonb_build_object('by_telegram', notify_by_telegram, 'by_email', notify_by_email,
              'muted_topics', muted_topics,
              'quiet_from', quiet_from, 'quiet_to', quiet_to, 'marketing_consent_text', marketing_consent_text,
              'marketing_consent_changed_at', marketing_consent_changed_at, 'offers_consents_in_orders', (select
                coalesce(jsonb_agg(to_jsonb(o) - 'user_id' - 'slice'), '[]') from accounts.v_offer_consents o where o.user_id = $1)) from me),
          'roles', (select coalesce(jsonb_agg(jsonb_build_object('role', role, 'course_id', course_id,
                  'given_at', given_at)), '[]') from accounts.user_roles where user_id = $1 and role <> 'member'),
          'teams', (select coalesce(jsonb_agg(jsonb_build_object('course_id', course_id, 'permissions', permissions)), '[]')
            from accounts.v_team_members where user_id = $1),
          'sessions', (select coalesce(jsonb_agg(jsonb_build_object('signed_in_by', signed_in_by,
                  'created_at', created_at, 'last_seen_at', last_seen_at, 'expires_at', expires_at,
                  'user_agent', user_agent, 'address', address)), '[]') from accounts.sessions
          where user_id = $1),'api_keys',
          (select coalesce(jsonb_agg(jsonb_build_object('name', name, 'hint', hint, 'scopes', scopes,
                  'created_at', created_at, 'expires_at', expires_at, 'last_used_at', last_used_at)), '[]')
          from accounts.api_keys where user_id = $1),
          'enrollments', (select coalesce(jsonb_agg(to_jsonb(e)), '[]') from learning.v_enrollments e
          join me on me.stepik_user_id = e.stepik_user_id
            and (me.stepik_id_scope_course_ids is null or e.course_id = any (me.stepik_id_scope_course_ids))),
          'progress', (select coalesce(jsonb_agg(to_jsonb(s)), '[]') from learning.v_lesson_state s
          join me on me.stepik_user_id = s.stepik_user_id
            and (me.stepik_id_scope_course_ids is null or s.course_id = any (me.stepik_id_scope_course_ids))),
          'grants', (select coalesce(jsonb_agg(to_jsonb(g) - 'buyer_ref' - 'revoked_by' - 'revoke_reason'), '[]')
          from access.v_grants g where g.user_id = $1),
          'unlocks', (select coalesce(jsonb_agg(distinct to_jsonb(k) - 'user_id'), '[]') from accounts.v_unlocks k where k.user_id = $1),
          'notifications_sent', (select coalesce(jsonb_agg(to_jsonb(n) - 'user_id'), '[]') from telegram.v_notifications n
          where n.user_id = $1),
          'blocked_senders', (select coalesce(jsonb_agg(jsonb_build_object('course', sender, 'blocked_at', refused_at)), '[]')
          from accounts.blocked_senders where user_id = $1 and sender like 'course/%'),
          'ends_of_access', (select coalesce(jsonb_agg(to_jsonb(e) - 'user_id'), '[]') from accounts.student_expiries e
          where e.user_id = $1),
          'closed_courses', (select coalesce(jsonb_agg(to_jsonb(k) - 'user_id'), '[]') from accounts.course_closures k
          where k.user_id = $1),
          'questions', (select coalesce(jsonb_agg(jsonb_build_object('question_id', question_id, 'course_id', q.course_id,
                  'lesson_id', q.lesson_id, 'homework_number', q.homework_number,
                  'is_answer', m.is_answer, 'text', m.text, 'written_at', m.written_at) order by question_id, m.ordinal), '[]')
          from accounts.questions q join accounts.question_messages m using (question_id) where q.user_id = $1),
          'staff_notes', (select coalesce(jsonb_agg(jsonb_build_object('course_id', course_id, 'text', text,
                  'written_at', written_at) order by written_at), '[]') from accounts.contact_notes where user_id = $1
            and not exists (select from accounts.v_delegated_sessions where session_id = $4)),
          'watched', (select coalesce(jsonb_agg(to_jsonb(w) - 'user_id'), '[]') from accounts.lesson_views w
          where w.user_id = $1),
          'watching', (select coalesce(jsonb_agg(to_jsonb(w) - 'user_id'), '[]') from accounts.playback_positions w
          where w.user_id = $1),
          'playback_attempts', (select coalesce(jsonb_agg(to_jsonb(a) - 'user_id'), '[]') from accounts.playback_attempts a
          where a.user_id = $1),
          'requests', (select coalesce(jsonb_agg(jsonb_build_object('request_id', request_id, 'kind', kind,
                  'course_id', course_id, 'lesson_id', lesson_id, 'requested_at', requested_at)), '[]')
          from accounts.requests where user_id = $1),
          'audit', (select coalesce(jsonb_agg(jsonb_build_object('at', at, 'action', action, 'target', target,
                  'before', case when is_own then before end, 'after', case when is_own then after end, 'reason', case when a.actor = 'user/' || $1::text then reason end,
                  'by_yourself', a.actor = 'user/' || $1::text,
                  'address', case when a.actor = 'user/' || $1::text then address end) order by id), '[]')
          from accounts.audit_log a
          -- what staff did to others has these others in it
          cross join lateral (select a.target = 'user/' || $1::text or a.target like 'user/' || $1::text || '/%' as is_own) o
          where a.actor = 'user/' || $1::text or a.target = 'user/' || $1::text
            or (a.target ~>=~ ('user/' || $1::text || '/') and a.target ~<~ ('user/' || $1::text || '0')))
    )) as personal_data)"};

constexpr db::statement select_for_deletion{"accounts.select_for_deletion",
    "select from accounts.users where id = $1 and deleted_at is null for update"};

constexpr db::statement count_lessons_of_account{"accounts.count_lessons_of_account",
    "select count(distinct (course_id, lesson_id))::int as lessons from access.v_grants"
    " where user_id = $1 and state <> 'revoked'"};

constexpr db::statement anonymize_user{"accounts.anonymize_user", R"(
    update accounts.users set email = 'deleted-' || id || '@deleted.invalid', first_name = '', last_name = '',
      boom_code_version = boom_code_version + 1, initial_code_hmac = null,
      initial_code_expires_at = null, telegram_verified_at = null, stepik_id_scope_course_ids = null, stepik_user_id = null,
      stepik_verified_at = null, buyer_email = null, telegram_id = null, google_sub = null, phone = null, telegram_username = '', google_email = '',
      email_verified_at = null, email_last_verified_at = null, guest_course_ids = null,
      email_sign_in_disabled_at = null, has_duplicate_email = false, pending_stepik_user_id = null,
      locale = 'ru', time_zone = 'UTC',
      notify_by_telegram = false, notify_by_email = false, quiet_from = null, quiet_to = null, marketing_consent_text = null,
      muted_topics = '{}', updated_at = now(), deleted_at = now() where id = $1)"};

// Text that is stored permanently must not name a person who has left.
constexpr db::statement select_mentions_user{"accounts.select_mentions_user", R"(
    select from accounts.users, unnest(array[email, first_name, last_name, phone]) as name,
      regexp_split_to_table(lower(name collate "und-x-icu"), '\s+') as word
    where id = $1 and length(word) > 2 and word in (select btrim(said, '.-')
      from regexp_split_to_table(lower($2 collate "und-x-icu"), '[^[:alnum:]@._+-]+') as said) limit 1)"};

// The rows stay, so that an import still reports how many it had. If an author created the account, only that author's
// rows and rows with a verified email or Stepik ID are emptied: another author's row with the same values may be about
// somebody else.
constexpr db::statement anonymize_import_rows{"accounts.anonymize_import_rows", R"(
    update accounts.import_rows r set email = '', first_name = '', last_name = '', phone = null, code_ciphertext = null,
      telegram_id = null, google_sub = null,
      outcome = case when r.outcome in ('new', 'fills') then 'known' else r.outcome end
    from accounts.users u, accounts.imports i where u.id = $1 and i.import_id = r.import_id
      and (lower(r.email) = lower(u.email) or r.phone = u.phone or r.stepik_user_id = u.stepik_user_id)
      and (u.created_by = 'user/' || i.user_id or not accounts.acts_as_author(u.created_by)
        or (u.email_verified_at is not null and lower(r.email) = lower(u.email))
        or (u.stepik_verified_at is not null and r.stepik_user_id = u.stepik_user_id)))"};

// Events hold reasons and messages to the student.
constexpr db::statement delete_events{"accounts.delete_events",
    "delete from accounts.event_log where user_id = any"
    " (array(select id from accounts.users where id = $1 or merged_into = $1))"}; // merged accounts, too

constexpr db::statement record_left_chat{"accounts.record_left_chat", R"(
    insert into accounts.unlinked_chats (telegram_id) select telegram_id from accounts.users
    where id = $1 and telegram_verified_at is not null on conflict (telegram_id) do update set left_at = now())"};

constexpr db::statement delete_unlinked_chats{"accounts.delete_unlinked_chats",
    "delete from accounts.unlinked_chats where telegram_id in (select telegram_id from accounts.unlinked_chats"
    " where left_at < now() - interval '1 day' limit $1)"};

constexpr db::statement delete_app_sign_ins{
    "accounts.delete_app_sign_ins", "delete from accounts.mini_app_sign_ins where user_id = $1"};

constexpr db::statement delete_roles{
    "accounts.delete_roles", "delete from accounts.user_roles where user_id = $1"};

constexpr db::statement delete_imports{
    "accounts.delete_imports", "delete from accounts.imports where user_id = $1"};

constexpr db::statement delete_email_links{
    "accounts.delete_email_links", "delete from accounts.email_links where user_id = $1"};

constexpr db::statement delete_stepik_matches{
    "accounts.delete_stepik_matches", "delete from accounts.stepik_matches where user_id = $1"};

constexpr db::statement delete_emails{
    "accounts.delete_emails", "delete from accounts.mail_queue where user_id = $1"};

constexpr db::statement delete_lesson_views_of_user{
    "accounts.delete_lesson_views_of_user", "delete from accounts.lesson_views where user_id = $1"};

constexpr db::statement delete_blocked_senders{
    "accounts.delete_blocked_senders", "delete from accounts.blocked_senders where user_id = $1"};

constexpr db::statement delete_student_expiries{
    "accounts.delete_student_expiries", "delete from accounts.student_expiries where user_id = $1"};

constexpr db::statement erase_course_closures{
    "accounts.erase_course_closures", "delete from accounts.course_closures where user_id = $1"};

constexpr db::statement erase_contact_notes{
    "accounts.erase_contact_notes", "delete from accounts.contact_notes where user_id = $1"};

constexpr db::statement delete_attempts_of_user{
    "accounts.delete_attempts_of_user", "delete from accounts.playback_attempts where user_id = $1"};

constexpr db::statement delete_playback_positions_of_user{"accounts.delete_playback_positions_of_user",
    "delete from accounts.playback_positions where user_id = $1"};

// A lock or a reset keeps its Stepik ID while another account has that ID, or the lesson would return there. So the
// erasure of that account also clears the rows of those that were erased before it.
constexpr db::statement anonymize_requests{"accounts.anonymize_requests", R"(
    update accounts.requests r set reason = '', message_to_student = null, stepik_user_id = (
      select stepik_user_id from accounts.v_stepik_links l
      where l.stepik_user_id = r.stepik_user_id and l.user_id <> $1 and r.kind in ('revoke', 'reset') limit 1)
    where request_id = any (array(
      select request_id from accounts.requests where user_id = $1
      union all select request_id from accounts.v_stepik_links l join accounts.v_manual_requests q using (stepik_user_id)
        join accounts.users u on u.id = q.user_id where l.user_id = $1 and u.deleted_at is not null)))"};

// The audit rows stay, but lose their details about the person and the person's addresses. That includes the
// address of a row by an identity provider (`sign-in/google`), which is the person's own. No database login
// may change the log; only this function does, and only for deleted accounts.
constexpr db::statement anonymize_audit{
    "accounts.anonymize_audit", "select accounts.erase_user_from_audit_log($1)"};

nlohmann::json audit_json(const user_profile& profile)
{
    return {{"first_name", profile.first_name}, {"last_name", profile.last_name},
        {"locale", profile.language}, {"time_zone", profile.time_zone}};
}

nlohmann::json audit_json(const notification_settings& settings)
{
    const auto quiet = settings.quiet_from
                           ? nlohmann::json(*settings.quiet_from + "-" + settings.quiet_to.value_or(""))
                           : nlohmann::json();
    return {{"by_telegram", settings.by_telegram}, {"by_email", settings.by_email}, {"quiet", quiet},
        {"offers", settings.wants_offers}, {"muted_topics", settings.muted_topics}};
}

} // namespace

void lock_user_row(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(lock_user, user_id);
}

std::optional<user_profile> load_profile(db::transaction& tx, const base::uuid& user_id)
{
    const auto rows = tx.exec(select_profile, user_id);
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<user_profile>(rows[0]);
    out.language = db::get<std::string>(rows[0], "locale");
    return out;
}

std::vector<std::string> list_sellers_with_consent(db::transaction& tx, const base::uuid& user_id)
{
    for (const auto& r : tx.exec(select_notifications, user_id))
        if (!db::get<bool>(r, "wants_offers"))
            return db::get<std::vector<std::string>>(r, "sellers");
    return {};
}

notification_settings load_notification_settings(db::transaction& tx, const base::uuid& user_id)
{
    notification_settings out;
    for (const auto& row : tx.exec(select_notifications, user_id)) {
        out.by_telegram = db::get<bool>(row, "notify_by_telegram");
        out.by_email = db::get<bool>(row, "notify_by_email");
        out.wants_offers =
            db::get<bool>(row, "wants_offers") || !db::get<std::vector<std::string>>(row, "sellers").empty();
        for (const auto& topic : db::get<std::vector<std::string>>(row, "muted_topics"))
            out.muted_topics.insert(topic);
        out.quiet_from = db::get_optional<std::string>(row, "quiet_from");
        out.quiet_to = db::get_optional<std::string>(row, "quiet_to");
    }
    return out;
}

void save_profile(db::transaction& tx, const actor& by, const base::uuid& user_id, const user_profile& params)
{
    lock_user_row(tx, user_id); // so that the second of two concurrent changes sees the first
    const auto before = load_profile(tx, user_id);
    if (!before || audit_json(*before) == audit_json(params))
        return; // the account and its session were just deleted, or nothing differs
    tx.exec(update_profile, user_id, params.first_name, params.last_name, params.language, params.time_zone);
    write_audit(tx, by, "user.change", audit_user_name(user_id), audit_json(*before), audit_json(params));
}

void save_language(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const std::string& language)
{
    const auto rows = tx.exec(select_language, user_id);
    if (rows.empty())
        return; // the account and its session were just deleted
    const auto before = db::get<std::string>(rows[0], "locale");
    if (before == language)
        return;
    tx.exec(update_language, user_id, language);
    write_audit(
        tx, by, "user.change", audit_user_name(user_id), {{"locale", before}}, {{"locale", language}});
}

void save_notification_settings(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const notification_settings& params, const std::string& marketing_consent_text)
{
    lock_user_row(tx, user_id);
    const auto before = load_notification_settings(tx, user_id);
    if (before == params)
        return;
    tx.exec(update_notifications, user_id, params.by_telegram, params.by_email, params.quiet_from,
        params.quiet_to, std::vector(params.muted_topics.begin(), params.muted_topics.end()));
    auto after = audit_json(params);
    if (before.wants_offers != params.wants_offers) {
        tx.exec(update_offers, user_id,
            params.wants_offers ? std::optional(marketing_consent_text) : std::nullopt);
        if (params.wants_offers) // the log keeps the consent text after the consent is withdrawn
            after["marketing_consent_text"] = marketing_consent_text;
    }
    write_audit(tx, by, "user.notifications", audit_user_name(user_id), audit_json(before), after);
}

std::string export_personal_data(db::transaction& tx, const base::uuid& user_id, const base::uuid& session_id)
{
    std::vector<std::string> services, parts;
    for (const auto& slice : slices::enabled_slices())
        if (slice.extends("accounts.v_personal_data")) {
            services.push_back(slice.service);
            parts.push_back(slice.schemas.front());
        }
    return db::get<std::string>(
        tx.exec(select_personal_data, user_id, services, parts, session_id)[0], "personal_data");
}

void delete_account(db::transaction& tx, actor by, const base::uuid& user_id)
{
    if (tx.exec(select_for_deletion, user_id).empty())
        return;         // another tab has just deleted it
    by.address.clear(); // do not store the address of a person who leaves
    const bool is_by_others = by.reason.has_value();
    if (!is_by_others)
        by.reason = texts::msg("The account was deleted by its owner.");
    retain_restrictions(tx, user_id);
    tx.exec(record_left_chat, user_id);
    tx.exec(anonymize_import_rows, user_id);
    tx.exec(delete_events, user_id);
    auto closing = by;
    if (is_by_others) // their reason may describe the person
        closing.reason = texts::msg("The account was deleted.");
    const auto gone = anonymize_account(tx, closing, user_id);
    write_audit(tx, by, "user.delete", audit_user_name(user_id), nullptr,
        {{"lessons_locked", gone.lessons}, {"sessions_ended", gone.sessions}});
    publish_account_linked(tx, by, user_id, std::nullopt); // makes every slice forget the person
}

int purge_unlinked_chats(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(delete_unlinked_chats, limit).affected_rows());
}

bool contains_personal_data(db::transaction& tx, const base::uuid& user_id, const std::string& text)
{
    return !tx.exec(select_mentions_user, user_id, text).empty();
}

anonymize_result anonymize_account(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    anonymize_result out;
    tx.exec(anonymize_requests, user_id);
    out.lessons = db::get<int>(tx.exec(count_lessons_of_account, user_id)[0], "lessons");
    out.sessions = end_all_sessions(tx, by, user_id);
    delete_user_team_data(tx, user_id);
    release_authored_courses(tx, user_id, std::nullopt);
    tx.exec(delete_roles, user_id);
    delete_user_api_keys(tx, user_id);
    tx.exec(delete_imports, user_id);
    force_remove_password(tx, user_id);
    remove_second_factor(tx, by, user_id, "second_factor.disable");
    tx.exec(delete_email_links, user_id);
    tx.exec(delete_stepik_matches, user_id);
    tx.exec(delete_emails, user_id);
    tx.exec(delete_app_sign_ins, user_id);
    delete_user_questions(tx, user_id);
    tx.exec(erase_contact_notes, user_id);
    tx.exec(delete_lesson_views_of_user, user_id);
    tx.exec(delete_playback_positions_of_user, user_id);
    tx.exec(delete_attempts_of_user, user_id);
    tx.exec(delete_blocked_senders, user_id);
    tx.exec(delete_student_expiries, user_id);
    tx.exec(erase_course_closures, user_id);
    tx.exec(anonymize_user, user_id);
    tx.exec(anonymize_audit, user_id);
    return out;
}

} // namespace coursegate::web_gateway
