#include "storage/accounts/access_codes.hpp"

#include "storage/student_scope.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"

namespace coursegate::web_gateway {
namespace {

constexpr db::statement lock_code{
    "accounts.lock_code", "select 1 from accounts.users where id = $1 and initial_code_hmac = $2 for share"};

constexpr db::statement select_has_code{"accounts.select_has_code",
    "select 1 from accounts.users where id = $1 and initial_code_hmac is not null"
    " and coalesce(initial_code_expires_at > now(), true)"};

// Newest account first: if an author has created a duplicate with a code of their choice, that code opens the
// duplicate, and so cannot be used to guess an older account's code. The outer join returns one row even for an unknown
// email, so the caller does the same work.
constexpr db::statement select_access_codes{"accounts.select_access_codes", R"(
    select u.id, coalesce(u.initial_code_hmac, '') as code_hmac from (select) one left join accounts.users u
      on lower(u.email) = lower($1) and coalesce(u.initial_code_expires_at > now(), true) order by u.id desc)"};

// Courses with the same authors count as one.
constexpr db::statement select_needs_extra_verification{"accounts.select_needs_extra_verification", R"(
    with me as (select id, created_by from accounts.users where id = $1),
      theirs as (select course_id from accounts.courses_of_student($1))
    select exists (select from accounts.user_roles r join me on r.user_id = me.id)
      or (select count(distinct array(select r.user_id from accounts.user_roles r
          where r.role = 'author' and r.course_id = t.course_id order by 1)) > 1 from theirs t)
      or exists (select from me join theirs t on me.created_by like 'user/%' where not exists
        (select from accounts.user_roles r where 'user/' || r.user_id = me.created_by
          and (r.role = 'admin' or r.course_id = t.course_id))) as needs_more)"};

constexpr db::statement clear_code{"accounts.clear_code",
    "update accounts.users set initial_code_hmac = null, initial_code_expires_at = null"
    " where id = $1 and initial_code_hmac is not null"};

constexpr db::statement select_has_permanent{"accounts.select_has_permanent", R"(
    select 1 from accounts.users u where id = $1 and (google_sub is not null or stepik_verified_at is not null
      or (telegram_id is not null and telegram_verified_at is not null) or email_verified_at is not null
      or exists (select from accounts.password_hashes p where p.user_id = u.id)))"};

} // namespace

std::string access_code_hmac(const base::keyring& keys, const base::uuid& user_id, const base::secret& code)
{
    return keys.hmac("first_code", base::to_string(user_id) + "/" + code.expose());
}

bool verify_access_code(const base::keyring& keys, const base::uuid& user_id, const base::secret& entered,
    const std::string& stored_hmac)
{
    static const std::string dummy_hmac(32, '\0');
    const auto& expected = stored_hmac.empty() ? dummy_hmac : stored_hmac;
    const bool is_correct = base::equal_in_constant_time(access_code_hmac(keys, user_id, entered), expected);
    return !stored_hmac.empty() && is_correct;
}

std::optional<base::uuid> find_user_by_access_code(
    db::transaction& tx, const base::keyring& keys, const std::string& email, const base::secret& entered)
{
    for (const auto& r : tx.exec(select_access_codes, email)) {
        const auto id = db::get_optional<base::uuid>(r, "id");
        if (verify_access_code(keys, id.value_or(base::uuid{}), entered, db::get_bytes(r, "code_hmac")))
            return id;
    }
    return std::nullopt;
}

bool has_access_code(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(select_has_code, user_id).empty();
}

bool lock_access_code_if_current(
    db::transaction& tx, const base::uuid& user_id, const std::string& stored_hmac)
{
    return !tx.exec(lock_code, user_id, db::bytea_param(stored_hmac)).empty();
}

bool needs_extra_verification(db::transaction& tx, const base::uuid& user_id)
{
    return db::get<bool>(tx.exec(select_needs_extra_verification, user_id)[0], "needs_more");
}

void revoke_access_code(db::transaction& tx, const base::uuid& user_id)
{
    tx.exec(clear_code, user_id);
}

bool has_permanent_sign_in_method(db::transaction& tx, const base::uuid& user_id)
{
    return !tx.exec(select_has_permanent, user_id).empty();
}

} // namespace coursegate::web_gateway
