#include "storage/accounts/merges.hpp"
#include "storage/accounts/former_stepik_links.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/roles.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/teams.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"
#include "storage/help/questions.hpp"
#include "storage/student_scope.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <optional>
#include <utility>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement lock_merged_users{"accounts.lock_merged_users",
    "select id from accounts.users where id in ($1, $2) and deleted_at is null order by id for update"};

constexpr db::statement select_credentials{"accounts.select_credentials", R"(
    select email, email_verified_at, email_sign_in_disabled_at, has_duplicate_email, stepik_user_id,
      stepik_verified_at is not null as is_stepik_verified, stepik_id_scope_course_ids, telegram_id,
      telegram_username, telegram_verified_at is not null as is_telegram_verified, google_sub, google_email, phone,
      accounts.has_signed_in(id) as has_signed_in, accounts.acts_as_author(created_by) as is_created_by_author,
      array(select r.course_id from accounts.user_roles r where 'user/' || r.user_id = u.created_by and r.role = 'author') as creator_course_ids,
      exists (select from accounts.second_factors f where f.user_id = u.id and f.confirmed_at is not null) as has_factor,
      (select hash from accounts.password_hashes p where p.user_id = u.id) as password_hash,
      (select count(*) from accounts.sessions s where s.user_id = u.id and s.expires_at > now())::int as sessions
    from accounts.users u where id = $1)"};

// Only for the preview. Lessons that were bought, given or won are moved by the slice that owns the entitlement.
constexpr db::statement select_lesson_changes{"accounts.select_lesson_changes", R"(
    with decided as (select distinct on (course_id, lesson_id) * from accounts.v_manual_requests
        where user_id in ($1, $2) and undone_at is null order by course_id, lesson_id, requested_at desc),
      locked as (select * from decided where kind = 'revoke'),
      unlocked as (select user_id, course_id, lesson_id from access.v_grants
          where user_id in ($1, $2) and revoked_by is null and state <> 'revoked' and (entitled_by is null or user_id = $1)
        union select user_id, course_id, lesson_id from decided where kind = 'grant')
    select (select count(*)::int from locked where user_id = $2) as lessons_locked,
      (select count(*)::int from (select course_id, lesson_id from unlocked where user_id = $2
        except select course_id, lesson_id from unlocked where user_id = $1
        except select course_id, lesson_id from locked) gained) as lessons_unlocked)"};

// Of two decisions about a lesson, the later one then wins.
constexpr db::statement move_manual_requests{"accounts.move_manual_requests",
    "update accounts.requests set user_id = $1 where user_id = $2 and kind in ('grant', 'revoke', 'reset')"};

// A NULL parameter means that the value does not move.
constexpr db::statement move_credentials{"accounts.move_credentials", R"(
    update accounts.users set email = coalesce($2, email),
      email_verified_at = case when $2::text is null then email_verified_at else $14 end,
      email_sign_in_disabled_at = case when $2::text is null then email_sign_in_disabled_at else $15 end,
      has_duplicate_email = case when $2::text is null then has_duplicate_email else $16 end,
      pending_stepik_user_id = case when $3::bigint is null then pending_stepik_user_id end,
      stepik_user_id = coalesce($3::bigint, stepik_user_id),
      stepik_verified_at = case when $3::bigint is null then stepik_verified_at when $4::boolean then now() end,
      stepik_id_scope_course_ids = case when $3::bigint is null then stepik_id_scope_course_ids else $12::bigint[] end,
      telegram_id = coalesce($5::bigint, telegram_id),
      telegram_verified_at = case when $5::bigint is null then telegram_verified_at when $13::boolean then now() end,
      telegram_username = case when $5::bigint is null then telegram_username else $6 end,
      google_sub = coalesce($7, google_sub),
      google_email = case when $7::text is null then google_email else $8 end,
      phone = coalesce($9, phone),
      first_name = case when first_name || last_name = '' then $10 else first_name end,
      last_name = case when first_name || last_name = '' then $11 else last_name end, updated_at = now()
    where id = $1)"};

// Also updates the accounts that were merged into the source account before.
constexpr db::statement record_merged{
    "accounts.record_merged", "update accounts.users set merged_into = $2 where id = $1 or merged_into = $1"};

constexpr db::statement move_password{
    "accounts.move_password", "insert into accounts.password_hashes (user_id, hash) values ($1, $2)"};

constexpr db::statement record_own_plays{"accounts.record_own_plays",
    "update accounts.lesson_views set plays_of_kept_account = play_count, plays_of_merged_account = 0 where user_id = $1"};

constexpr db::statement merge_lesson_views{"accounts.merge_lesson_views", R"(
    insert into accounts.lesson_views as w (course_id, lesson_id, user_id, first_at, last_at, play_count, plays_of_merged_account)
    select course_id, lesson_id, $1, first_at, last_at, play_count, play_count from accounts.lesson_views where user_id = $2
    on conflict (course_id, lesson_id, user_id) do update set first_at = least(w.first_at, excluded.first_at),
      last_at = greatest(w.last_at, excluded.last_at), play_count = w.play_count + excluded.play_count, plays_of_merged_account = excluded.play_count)"};

constexpr db::statement merge_playback_positions{"accounts.merge_playback_positions", R"(
    insert into accounts.playback_positions as w (user_id, course_id, lesson_id, part, position, length, played_seconds, ended_at, first_at, last_at)
    select $1, course_id, lesson_id, part, position, length, played_seconds, ended_at, first_at, last_at from accounts.playback_positions
    where user_id = $2
    on conflict (user_id, course_id, lesson_id, part) do update set played_seconds = w.played_seconds + excluded.played_seconds,
      position = case when excluded.last_at > w.last_at then excluded.position else w.position end,
      length = case when excluded.last_at > w.last_at then excluded.length else w.length end,
      ended_at = least(w.ended_at, excluded.ended_at), first_at = least(w.first_at, excluded.first_at),
      last_at = greatest(w.last_at, excluded.last_at))"};

// The later choice counts, so a consent that was withdrawn does not come back with the orders of the other account.
constexpr db::statement move_offers_choice{"accounts.move_offers_choice", R"(
    update accounts.users s set marketing_consent_text = l.marketing_consent_text, marketing_consent_changed_at = l.marketing_consent_changed_at
    from accounts.users l where s.id = $1 and l.id = $2
      and l.marketing_consent_changed_at > coalesce(s.marketing_consent_changed_at, '-infinity'))"};

constexpr db::statement move_language{"accounts.move_language", R"(
    update accounts.users s set locale = l.locale, is_locale_known = true, is_locale_chosen = true
    from accounts.users l where s.id = $1 and l.id = $2
      and l.is_locale_chosen and not s.is_locale_chosen and accounts.has_signed_in($2))"};

// disable_email_sign_in() mutes an address that an author entered. That was not the person's choice.
constexpr db::statement move_notification_settings{"accounts.move_notification_settings", R"(
    update accounts.users s set notify_by_telegram = l.notify_by_telegram,
      notify_by_email = l.notify_by_email or (l.email_sign_in_disabled_at is not null and accounts.acts_as_author(l.created_by)),
      muted_topics = l.muted_topics, quiet_from = l.quiet_from, quiet_to = l.quiet_to
    from accounts.users l where s.id = $1 and l.id = $2
      and s.notify_by_telegram and s.notify_by_email and s.muted_topics = '{}' and s.quiet_from is null
    returning s.quiet_from is not null as has_quiet_hours)"};

// $3: quiet hours have moved, and need their time zone.
constexpr db::statement move_time_zone{"accounts.move_time_zone", R"(
    update accounts.users s set time_zone = l.time_zone, is_time_zone_known = true
    from accounts.users l where s.id = $1 and l.id = $2 and l.is_time_zone_known and ($3 or not s.is_time_zone_known))"};

constexpr db::statement move_blocked_senders{"accounts.move_blocked_senders", R"(
    insert into accounts.blocked_senders (user_id, sender, refused_at)
    select $1, sender, refused_at from accounts.blocked_senders where user_id = $2 on conflict do nothing)"};

constexpr db::statement move_contact_notes{
    "accounts.move_contact_notes", "update accounts.contact_notes set user_id = $1 where user_id = $2"};

// Merging is no way around an access expiry. Of two ends the later one counts.
constexpr db::statement move_student_expiries{"accounts.move_student_expiries", R"(
    insert into accounts.student_expiries as e (user_id, course_id, access_until)
    select $1, course_id, access_until from accounts.student_expiries where user_id = $2
    on conflict (user_id, course_id) do update set access_until = greatest(e.access_until, excluded.access_until))"};

constexpr db::statement move_course_closures{"accounts.move_course_closures", R"(
    insert into accounts.course_closures (user_id, course_id, message_to_student, closed_at)
    select $1, course_id, message_to_student, closed_at from accounts.course_closures where user_id = $2 on conflict do nothing)"};

// Otherwise the target account would inherit again what staff have lifted in the source account.
constexpr db::statement move_inheritances{"accounts.move_inheritances",
    "update accounts.former_identities set inherited_by = $1 where inherited_by = $2"};

struct account_credentials
{
    std::optional<std::string> email{};
    std::optional<base::time_point> email_verified_at{};
    std::optional<base::time_point> email_sign_in_disabled_at{};
    bool has_duplicate_email = false;
    std::optional<std::int64_t> stepik{};
    bool is_stepik_verified = false;
    std::optional<std::vector<std::int64_t>> stepik_id_scope_course_ids{}; // where an unverified ID counts
    std::optional<std::int64_t> telegram{};
    bool is_telegram_verified = false;
    std::string telegram_username;
    std::optional<std::string> google{};
    std::string google_email;
    std::optional<std::string> phone{};
    std::optional<std::string> password{};
    int sessions = 0;
    bool has_signed_in = false;
    bool is_created_by_author = false; // an author created the account
    std::vector<std::int64_t> creator_course_ids{};
    bool has_factor = false;
};
BOOST_DESCRIBE_STRUCT(account_credentials, (),
    (email, email_verified_at, email_sign_in_disabled_at, has_duplicate_email, is_stepik_verified,
        stepik_id_scope_course_ids, is_telegram_verified, telegram_username, google_email, phone, sessions,
        has_signed_in, is_created_by_author, creator_course_ids, has_factor))

account_credentials load_credentials(db::transaction& tx, const base::uuid& id)
{
    const auto row = tx.exec(select_credentials, id)[0];
    auto out = db::read<account_credentials>(row);
    if (is_placeholder_email(*out.email))
        out.email.reset();
    out.stepik = db::get_optional<std::int64_t>(row, "stepik_user_id");
    out.telegram = db::get_optional<std::int64_t>(row, "telegram_id");
    out.google = db::get_optional<std::string>(row, "google_sub");
    out.password = db::get_optional<std::string>(row, "password_hash");
    return out;
}

// Decides for each value whether it moves or is dropped, records that in the plan, and leaves only moving values in
// the source's credentials.
class field_merger
{
public:
    explicit field_merger(merge_plan& plan) : plan_(plan) {}

    template <class T>
    void move_or_drop(merge_field field, const std::optional<T>& target_value, std::optional<T>& source_value,
        bool is_replaceable = false)
    {
        if (!source_value)
            return;
        const bool moves = !target_value || is_replaceable;
        (moves ? plan_.merged_fields : plan_.dropped_fields).push_back(field);
        if (!moves)
            source_value.reset();
    }

private:
    merge_plan& plan_;
};

template <class T>
void drop_method(merge_plan& plan, merge_field field, std::optional<T>& method)
{
    if (std::exchange(method, std::nullopt))
        plan.dropped_fields.push_back(field);
}

// An author may have added a sign-in method, or the author's own address, to an account that the author
// created. After a merge with an account that the student uses, that would open everything there. So the
// student's own account stays, with only its own sign-in methods.
void prevent_author_takeover(
    merge_plan& plan, const account_credentials& target_credentials, account_credentials& source_credentials)
{
    if (target_credentials.is_created_by_author && source_credentials.has_signed_in) {
        input::error_message message;
        message.text =
            source_credentials.is_created_by_author && target_credentials.has_signed_in
                ? texts::msg(
                      "Both accounts were created by an author and are in use. Ask an admin to merge them.")
                : texts::msg(
                      "This account was created by an author, and the student uses the other one. Merge them "
                      "from the page of the other account.");
        request_error error(error_kind::conflict, slug::forbidden, message.in_english(), "from");
        error.set_user_message(message);
        throw error;
    }
    if (!source_credentials.is_created_by_author || !target_credentials.has_signed_in)
        return;
    drop_method(plan, merge_field::email, source_credentials.email);
    drop_method(plan, merge_field::phone, source_credentials.phone);
    drop_method(plan, merge_field::google, source_credentials.google);
    if (source_credentials.is_telegram_verified)
        drop_method(plan, merge_field::telegram, source_credentials.telegram);
    // The Stepik ID moves as an unverified ID entered by the author: its results count, and it signs nobody in.
    if (std::exchange(source_credentials.is_stepik_verified, false))
        source_credentials.stepik_id_scope_course_ids = source_credentials.creator_course_ids;
}

// The Stepik ID still counts for progress, but signs nobody in.
void keep_only_telegram(merge_plan& plan, account_credentials& source_credentials)
{
    drop_method(plan, merge_field::email, source_credentials.email); // and with it the password
    drop_method(plan, merge_field::phone, source_credentials.phone);
    drop_method(plan, merge_field::google, source_credentials.google);
    if (std::exchange(source_credentials.is_stepik_verified, false))
        plan.dropped_fields.push_back(merge_field::stepik);
}

// What moves is left in `source_credentials`.
void plan_credential_moves(
    merge_plan& plan, const account_credentials& target_credentials, account_credentials& source_credentials)
{
    field_merger merger(plan);
    merger.move_or_drop(merge_field::email, target_credentials.email, source_credentials.email);
    merger.move_or_drop(merge_field::stepik, target_credentials.stepik, source_credentials.stepik,
        !target_credentials.is_stepik_verified && source_credentials.is_stepik_verified);
    merger.move_or_drop(merge_field::telegram, target_credentials.telegram, source_credentials.telegram,
        !target_credentials.is_telegram_verified && source_credentials.is_telegram_verified);
    merger.move_or_drop(merge_field::google, target_credentials.google, source_credentials.google);
    merger.move_or_drop(merge_field::phone, target_credentials.phone, source_credentials.phone);
    // A password moves only with its email, and never if it had a second factor, because the factor does not move.
    if (source_credentials.email && !source_credentials.has_factor)
        merger.move_or_drop(merge_field::password, target_credentials.password, source_credentials.password);
    else if (std::exchange(source_credentials.password, std::nullopt))
        plan.dropped_fields.push_back(merge_field::password);
}

merge_plan build_merge_plan(db::transaction& tx, const base::uuid& target, const base::uuid& source,
    merge_authority authority, account_credentials& source_credentials)
{
    if (target == source)
        throw invalid("from", "An account cannot be merged with itself.");
    if (tx.exec(lock_merged_users, target, source).size() != 2)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "from");
    if (!roles_of(tx, source).empty() || is_in_any_team(tx, source))
        throw request_error(error_kind::conflict, slug::forbidden,
            "The other account has a staff role. Remove the role first, or keep that account instead.",
            "from");
    merge_plan out;
    out.target = *find_user(tx, target);
    out.source = *find_user(tx, source);
    source_credentials = load_credentials(tx, source);
    out.sessions = source_credentials.sessions;
    const auto target_credentials = load_credentials(tx, target);
    if (authority == merge_authority::telegram)
        keep_only_telegram(out, source_credentials);
    if (authority == merge_authority::author)
        prevent_author_takeover(out, target_credentials, source_credentials);
    plan_credential_moves(out, target_credentials, source_credentials);
    const auto changes = tx.exec(select_lesson_changes, target, source)[0];
    out.lessons_unlocked = db::get<int>(changes, "lessons_unlocked");
    out.lessons_locked = db::get<int>(changes, "lessons_locked");
    return out;
}

void move_consents(db::transaction& tx, const base::uuid& target, const base::uuid& source)
{
    tx.exec(move_offers_choice, target, source);
    tx.exec(move_blocked_senders, target, source);
}

} // namespace

void move_settings(db::transaction& tx, const base::uuid& target, const base::uuid& source)
{
    tx.exec(move_language, target, source);
    const auto moved = tx.exec(move_notification_settings, target, source);
    tx.exec(move_time_zone, target, source, !moved.empty() && db::get<bool>(moved[0], "has_quiet_hours"));
    move_consents(tx, target, source);
}

merge_plan plan_merge(
    db::transaction& tx, const base::uuid& target, const base::uuid& source, merge_authority authority)
{
    account_credentials source_credentials;
    return build_merge_plan(tx, target, source, authority, source_credentials);
}

merge_plan merge_accounts(db::transaction& tx, const actor& by, const base::uuid& target_id,
    const base::uuid& source, merge_authority authority)
{
    account_credentials source_credentials;
    auto out = build_merge_plan(tx, target_id, source, authority, source_credentials);
    for (const auto& user_id : {target_id, source}) // notify the previous addresses of both accounts
        queue_security_alert(
            tx, user_id, security_change::changed, texts::msg("Your two accounts were merged"));
    inherit_stepik_links(tx, target_id, source);
    tx.exec(move_manual_requests, target_id, source);
    tx.exec(record_own_plays, target_id);
    tx.exec(merge_lesson_views, target_id, source);
    tx.exec(merge_playback_positions, target_id, source);
    tx.exec(move_student_expiries, target_id, source);
    tx.exec(move_course_closures, target_id, source);
    tx.exec(move_inheritances, target_id, source);
    move_questions(tx, target_id, source);
    tx.exec(move_contact_notes, target_id, source);
    if (authority == merge_authority::author) // the author may have chosen the other settings
        move_consents(tx, target_id, source);
    else
        move_settings(tx, target_id, source);
    auto emptying = by;
    emptying.reason = texts::msg("The account was merged into another account.");
    anonymize_account(tx, emptying, source); // first, to free its IDs for the target account
    tx.exec(record_merged, source, target_id);
    tx.exec(move_credentials, target_id, source_credentials.email, source_credentials.stepik,
        source_credentials.is_stepik_verified, source_credentials.telegram,
        source_credentials.telegram_username, source_credentials.google, source_credentials.google_email,
        source_credentials.phone, out.source.first_name, out.source.last_name,
        source_credentials.stepik_id_scope_course_ids, source_credentials.is_telegram_verified,
        source_credentials.email_verified_at, source_credentials.email_sign_in_disabled_at,
        source_credentials.has_duplicate_email);
    if (source_credentials.password)
        tx.exec(move_password, target_id, *source_credentials.password);
    if (has_permanent_sign_in_method(tx, target_id))
        revoke_access_code(tx, target_id);
    const auto target = audit_user_name(target_id);
    const auto other = audit_user_name(source);
    write_audit(tx, by, "user.merge", target, nullptr,
        {{"from", other}, {"merged_fields", site::json_of(out.merged_fields)}});
    write_audit(tx, by, "user.merge", other, nullptr, {{"into", target}});
    // Mark the target account as used, so that nobody can claim it as if it were new.
    if (source_credentials.has_signed_in)
        write_audit(tx, by, "identity.link", target, nullptr, {{"method", "merge"}, {"subject", other}});
    publish_account_linked(tx, by, source, std::nullopt, target_id);
    publish_account_linked(tx, by, target_id, find_user(tx, target_id)->stepik_user_id);
    return out;
}

} // namespace coursegate::web_gateway
