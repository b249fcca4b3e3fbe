#include "storage/accounts/users.hpp"

#include "domain/errors.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/telegram_links.hpp"
#include "storage/accounts/unverified_stepik_ids.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/events/boom_code_rotated.hpp"
#include "coursegate/outbox/outbox.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <map>
#include <stdexcept>

namespace coursegate::web_gateway {

BOOST_DESCRIBE_STRUCT(user, (),
    (id, email, first_name, last_name, stepik_user_id, telegram_id, phone, locale, has_code,
        boom_code_version, created_at, pending_stepik_user_id))

namespace {

// $13: the account may share its email with one that its creator does not see.
constexpr db::statement insert_user{"accounts.insert_user", R"(
    insert into accounts.users (id, email, first_name, last_name, stepik_user_id, locale, created_by, phone,
        is_locale_known, initial_code_hmac, initial_code_expires_at, stepik_id_scope_course_ids, pending_stepik_user_id, has_duplicate_email,
        is_locale_chosen)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, now() + make_interval(days => $11),
      case when $5::bigint is not null then accounts.author_course_scope($7) end, $12,
      $13 and exists (select from accounts.users where lower(email) = lower($2) and not has_duplicate_email), $14)
    on conflict do nothing returning *, deleted_at is null as has_code)"};

constexpr db::statement select_user{
    "accounts.select_user", "select *, deleted_at is null as has_code from accounts.users where id = $1"};

constexpr db::statement select_user_for_change{"accounts.select_user_for_change",
    "select *, deleted_at is null as has_code from accounts.users where id = $1 for update"};

// The caller's own account counts as visible. If nobody has the address, the oldest account's visibility is checked
// instead, so that a missing account takes as long as a hidden one.
// `offset 0` keeps each subquery a lookup of one account (decision 109).
constexpr db::statement select_user_by_email{"accounts.select_user_by_email", R"(
    with checked as materialized (
      select id, $1 or exists (select from accounts.students_in_scope(false, $2, $3) s where s.id = c.id offset 0)
        as is_visible
      from unnest(coalesce((select array_agg(id) from accounts.users where lower(email) = lower($4)),
        array(select id from accounts.users order by id limit 1))) c (id))
    select u.*, deleted_at is null as has_code
    from checked c cross join lateral (select * from accounts.users where id = c.id offset 0) u
    where (is_visible or 'user/' || c.id = $3) and lower(email) = lower($4) and u.id is distinct from $5
    order by has_duplicate_email, email_verified_at is null, u.id limit 1)"};

constexpr db::statement select_scope{"accounts.select_scope",
    "select not accounts.is_only_author($1) as everybody, coalesce(accounts.author_course_scope($1), '{}') as courses"};

constexpr db::statement select_user_by_stepik_id{"accounts.select_user_by_stepik_id",
    "select *, deleted_at is null as has_code from accounts.users where stepik_user_id = $1"};

constexpr db::statement select_user_by_telegram_id{"accounts.select_user_by_telegram_id",
    "select *, deleted_at is null as has_code from accounts.users where telegram_id = $1"};

// $11 as $13 of insert_user. An address entered by staff is unverified, whatever the earlier one was; $12: the owner
// has verified it.
constexpr db::statement update_user{"accounts.update_user", R"(
    update accounts.users u set email = $2, first_name = $3, last_name = $4, stepik_user_id = $5, pending_stepik_user_id = $10,
      email_verified_at = case when lower(email) = lower($2) then email_verified_at when $12 then now() end,
      email_sign_in_disabled_at = case when lower(email) = lower($2) then email_sign_in_disabled_at end,
      has_duplicate_email = case when lower(email) = lower($2) then has_duplicate_email
        else $11 and exists (select from accounts.users o where lower(o.email) = lower($2) and not o.has_duplicate_email) end,
      stepik_verified_at = case when stepik_user_id = $5 then stepik_verified_at end,
      stepik_id_scope_course_ids = case when stepik_user_id = $5 then stepik_id_scope_course_ids
        when $5::bigint is not null then accounts.author_course_scope($9) end,
      is_locale_known = is_locale_known or locale <> $6, is_locale_chosen = is_locale_chosen or locale <> $6, locale = $6,
      telegram_username = case when telegram_id is not distinct from $7 then telegram_username else '' end,
      telegram_verified_at = case when telegram_id = $7 then telegram_verified_at end,
      telegram_id = $7, phone = $8, updated_at = now() where id = $1 returning *, deleted_at is null as has_code)"};

constexpr db::statement select_holder{"accounts.select_holder",
    "select from accounts.users where lower(email) = lower($1) and not has_duplicate_email and id is distinct from $2"};

constexpr db::statement update_code{"accounts.update_code", R"(
    update accounts.users set boom_code_version = boom_code_version + 1, initial_code_hmac = $2, initial_code_expires_at = null,
      updated_at = now() where id = $1 returning *, deleted_at is null as has_code)"};

constexpr db::statement confirm_stepik_id{"accounts.confirm_stepik_id", R"(
    update accounts.users set stepik_id_scope_course_ids = null, updated_at = now()
    where id = $1 and stepik_id_scope_course_ids is not null and not accounts.acts_as_author($2))"};

constexpr db::statement restrict_stepik_id{"accounts.restrict_stepik_id", R"(
    update accounts.users set stepik_id_scope_course_ids = accounts.author_course_scope(created_by)
    where id = $1 and stepik_verified_at is null)"};

constexpr db::statement select_stepik_id_applies{"accounts.select_stepik_id_applies",
    "select 1 from accounts.users where id = $1 and (stepik_id_scope_course_ids is null or $2 = any (stepik_id_scope_course_ids))"};

constexpr db::statement extend_stepik_ids{"accounts.extend_stepik_ids",
    "update accounts.users set stepik_id_scope_course_ids = stepik_id_scope_course_ids || $2::bigint, updated_at = now()"
    " where created_by = 'user/' || $1::uuid and stepik_id_scope_course_ids is not null and $2 <> all (stepik_id_scope_course_ids)"
    " returning id, stepik_user_id"};

// Somebody who signed in with the old code may be the reason for the rotation.
constexpr db::statement end_sessions_by_code{"accounts.end_sessions_by_code",
    "delete from accounts.sessions where user_id = $1 and signed_in_by = 'code'"};

// The code has no leading zero, which spreadsheets would strip.
base::secret generate_access_code()
{
    for (;;)
        if (const auto digits = base::random_digits(9); digits.front() != '0')
            return base::secret(digits);
}

nlohmann::json user_audit_json(const user& account)
{
    return {{"email", account.email}, {"first_name", account.first_name}, {"last_name", account.last_name},
        {"stepik_user_id",
            account.entered_stepik_id() ? nlohmann::json(*account.entered_stepik_id()) : nlohmann::json()},
        {"telegram_id", account.telegram_id ? nlohmann::json(*account.telegram_id) : nlohmann::json()},
        {"phone", account.phone ? nlohmann::json(*account.phone) : nlohmann::json()},
        {"locale", account.locale}, {"boom_code_version", account.boom_code_version}};
}

// Nothing if the person is not handed a code.
std::optional<base::secret> initial_access_code(const new_user& params)
{
    if (!params.is_code_given)
        return std::nullopt;
    return params.first_code ? params.first_code : generate_access_code();
}

db::param access_code_hmac_param(
    const base::keyring& keys, const base::uuid& id, const std::optional<base::secret>& code)
{
    return code ? db::param(db::bytea_param(access_code_hmac(keys, id, *code))) : db::param(nullptr);
}

request_error duplicate_field_error(const std::string& field)
{
    static const std::map<std::string, std::string> sentences{
        {"email", "Another user has this email address."},
        {"stepik_user_id", "Another user is linked to this Stepik account."},
        {"telegram_id", "Another user is linked to this Telegram account."},
    };
    return request_error(error_kind::conflict, slug::duplicate, sentences.at(field), field);
}

std::optional<user> find_visible_user(db::transaction& tx, const student_scope& scope,
    const std::string& email, const std::optional<base::uuid>& other_than)
{
    return db::read_first<user>(
        tx.exec(select_user_by_email, scope.everybody, scope.courses, scope.creator, email, other_than));
}

// Refuses an address only for an account that the writer sees; to its owner, only for an account that holds it.
// Returns whether the address may be shared with an account that the writer does not see.
bool check_email_conflict(db::transaction& tx, const actor& by, const std::string& email, bool is_verified,
    const std::optional<base::uuid>& own_user_id)
{
    if (is_verified) {
        if (!tx.exec(select_holder, email, own_user_id).empty())
            throw duplicate_field_error("email");
        return false;
    }
    const auto row = tx.exec(select_scope, by.name())[0];
    const student_scope scope{
        db::get<bool>(row, "everybody"), db::get<std::vector<std::int64_t>>(row, "courses"), by.name()};
    if (find_visible_user(tx, scope, email, own_user_id))
        throw duplicate_field_error("email");
    return !scope.everybody;
}

// Sets the ID in `account` as active or as pending. Throws for a duplicate.
void assign_stepik_id(
    db::transaction& tx, const actor& by, user& account, const std::optional<std::int64_t>& id)
{
    account.stepik_user_id = account.pending_stepik_user_id = std::nullopt;
    if (!id)
        return;
    const auto status = classify_stepik_ids(tx, by.name(), {*id}, account.id).at(*id);
    if (status == stepik_id_status::duplicate)
        throw duplicate_field_error("stepik_user_id");
    (status == stepik_id_status::pending ? account.pending_stepik_user_id : account.stepik_user_id) = id;
}

// When an admin enters the ID that an author had entered, the admin confirms it.
void confirm_unverified_stepik_id(
    db::transaction& tx, const actor& by, const base::uuid& id, std::int64_t stepik_user_id)
{
    if (tx.exec(confirm_stepik_id, id, by.name()).affected_rows() == 0)
        return;
    write_audit(tx, by, "user.change", audit_user_name(id), nullptr, {{"stepik_user_id", stepik_user_id}});
    publish_account_linked(tx, by, id, stepik_user_id);
}

} // namespace

created_user create_user(
    db::transaction& tx, const base::keyring& keys, const actor& by, const new_user& params)
{
    const auto id = base::new_uuid();
    user with_stepik_ids;
    with_stepik_ids.id = id;
    const auto check = [&] {
        const bool may_share =
            check_email_conflict(tx, by, params.email, params.is_email_proved, std::nullopt);
        assign_stepik_id(tx, by, with_stepik_ids, params.stepik_user_id);
        return may_share;
    };
    const bool may_share = check();
    const auto code = initial_access_code(params);
    const auto days = params.first_code ? std::optional(imported_code_ttl.count()) : std::nullopt;
    const auto inserted = tx.exec(insert_user, id, params.email, params.first_name, params.last_name,
        with_stepik_ids.stepik_user_id, params.locale, by.name(), params.phone,
        params.is_locale_given || params.locale != new_user().locale, access_code_hmac_param(keys, id, code),
        days, with_stepik_ids.pending_stepik_user_id, may_share, params.is_locale_given);
    if (inserted.empty()) {
        check(); // the insert has waited for a concurrent one, which the checks see now
        throw request_error(
            error_kind::conflict, slug::duplicate, "The user was modified concurrently. Try again.", "email");
    }
    created_user out;
    out.user = db::read<user>(inserted[0]);
    if (!params.first_code)
        out.generated_code = code;
    write_audit(tx, by, "user.create", audit_user_name(id), nullptr, user_audit_json(out.user));
    publish_account_linked(tx, by, id, out.user.stepik_user_id);
    return out;
}

user apply_user_changes(
    db::transaction& tx, const actor& by, const base::uuid& id, const user_changes& changes)
{
    const auto before = db::read_first<user>(tx.exec(select_user_for_change, id));
    if (!before)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");

    auto updated = *before;
    updated.email = changes.email.value_or(before->email);
    updated.first_name = changes.first_name.value_or(before->first_name);
    updated.last_name = changes.last_name.value_or(before->last_name);
    if (changes.stepik_user_id &&
        (!*changes.stepik_user_id || *changes.stepik_user_id != before->stepik_user_id))
        assign_stepik_id(tx, by, updated, *changes.stepik_user_id);
    updated.telegram_id = changes.telegram_id.value_or(before->telegram_id);
    updated.phone = changes.phone.value_or(before->phone);
    updated.locale = changes.locale.value_or(before->locale);
    if (user_audit_json(updated) == user_audit_json(*before) &&
        updated.stepik_user_id == before->stepik_user_id)
    {
        if (changes.stepik_user_id && *changes.stepik_user_id)
            confirm_unverified_stepik_id(tx, by, id, **changes.stepik_user_id);
        return *before;
    }

    const bool may_share = base::to_lower(updated.email) != base::to_lower(before->email) &&
                           check_email_conflict(tx, by, updated.email, changes.is_email_proved, id);
    if (updated.telegram_id)
        if (const auto other =
                db::read_first<user>(tx.exec(select_user_by_telegram_id, *updated.telegram_id));
            other && other->id != id)
            throw duplicate_field_error("telegram_id");

    if (updated.email != before->email &&
        by.principal != audit_user_name(id)) // a user who changes it gets another email
        queue_security_alert(tx, id, security_change::added,
            texts::msg("Your account email was changed to {email}"), {{"email", updated.email}});
    const auto after = db::read<user>(tx.exec(update_user, id, updated.email, updated.first_name,
        updated.last_name, updated.stepik_user_id, updated.locale, updated.telegram_id, updated.phone,
        by.name(), updated.pending_stepik_user_id, may_share, changes.is_email_proved)[0]);
    write_audit(tx, by, "user.change", audit_user_name(id), user_audit_json(*before), user_audit_json(after));
    // Revoke the access that the old email or the old external account gave.
    if (after.email != before->email) {
        delete_password_links(tx, id);
        delete_telegram_codes(tx, id);
    }
    if (before->stepik_user_id && after.stepik_user_id != before->stepik_user_id)
        end_sessions_by_provider(tx, id, identity_provider::stepik);
    if (before->telegram_id && after.telegram_id != before->telegram_id)
        end_sessions_by_provider(tx, id, identity_provider::telegram);
    if (after.stepik_user_id != before->stepik_user_id || after.email != before->email)
        publish_account_linked(tx, by, id, after.stepik_user_id);
    return after;
}

void restrict_unverified_stepik_id(db::transaction& tx, const base::uuid& id)
{
    tx.exec(restrict_stepik_id, id);
}

bool stepik_id_applies_to_course(db::transaction& tx, const base::uuid& id, std::int64_t course_id)
{
    return !tx.exec(select_stepik_id_applies, id, course_id).empty();
}

void extend_stepik_ids_to_course(
    db::transaction& tx, const actor& by, const base::uuid& author, std::int64_t course_id)
{
    for (const auto& r : tx.exec(extend_stepik_ids, author, course_id))
        publish_account_linked(
            tx, by, db::get<base::uuid>(r, "id"), db::get_optional<std::int64_t>(r, "stepik_user_id"));
}

created_user rotate_access_code(
    db::transaction& tx, const base::keyring& keys, const actor& by, const base::uuid& id)
{
    const auto before = db::read_first<user>(tx.exec(select_user_for_change, id));
    if (!before)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", "id");
    created_user out;
    if (!has_permanent_sign_in_method(tx, id))
        out.generated_code = generate_access_code();
    out.user =
        db::read<user>(tx.exec(update_code, id, access_code_hmac_param(keys, id, out.generated_code))[0]);
    const auto ended = static_cast<int>(tx.exec(end_sessions_by_code, id).affected_rows());
    write_audit(tx, by, "user.rotate_code", audit_user_name(id),
        {{"boom_code_version", before->boom_code_version}},
        {{"boom_code_version", out.user.boom_code_version}, {"sessions_ended", ended}});
    events::boom_code_rotated rotated;
    rotated.user_id = id;
    outbox::add(tx, service_name, rotated, cause_of(by));
    return out;
}

std::optional<user> find_user(db::transaction& tx, const base::uuid& id)
{
    return db::read_first<user>(tx.exec(select_user, id));
}

std::optional<user> find_user_by_email(
    db::transaction& tx, const std::string& email, const student_scope& scope)
{
    return find_visible_user(tx, scope, email, std::nullopt);
}

std::optional<user> find_user_by_stepik_id(db::transaction& tx, std::int64_t stepik_user_id)
{
    return db::read_first<user>(tx.exec(select_user_by_stepik_id, stepik_user_id));
}

user require_user_by_id_or_email(
    db::transaction& tx, const std::string& id_or_email, const std::string& field, const student_scope& scope)
{
    std::optional<user> found;
    if (const auto id = base::parse_uuid(id_or_email); id.has_value())
        found = find_user(tx, *id);
    else if (id_or_email.find('@') != id_or_email.npos)
        found = find_user_by_email(tx, validate_email(id_or_email, field), scope);
    else
        throw invalid(field, "Specify a user by ID or email address.");
    if (!found)
        throw request_error(error_kind::not_found, slug::user_not_found, "User not found.", field);
    return *found;
}

std::optional<std::string> field_of_constraint(const std::string& constraint)
{
    if (constraint == "users_email_key" || constraint == "users_noted_email_key")
        return "email";
    if (constraint == "users_stepik_user_id_key")
        return "stepik_user_id";
    if (constraint == "users_telegram_id_key")
        return "telegram_id";
    return std::nullopt;
}

} // namespace coursegate::web_gateway
