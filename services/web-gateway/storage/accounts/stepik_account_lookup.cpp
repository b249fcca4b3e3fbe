#include "storage/accounts/stepik_account_lookup.hpp"
#include "storage/accounts/former_stepik_links.hpp"

#include "domain/user.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/ownership_verification.hpp"
#include "storage/accounts/sign_up.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"
#include "storage/student_scope.hpp"
#include "storage/work_requests.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/db/rows.hpp"

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

constexpr db::statement select_verified{"accounts.select_verified",
    "select 1 from accounts.users where stepik_user_id = $1 and stepik_verified_at is not null"};

// What the person has verified comes first: the ID, then an address. Then what staff wrote: the ID, an address in
// Stepik's order, and a pending ID.
constexpr db::statement select_account{"accounts.select_account", R"(
    select u.id, u.email, u.stepik_user_id = $1 and u.stepik_verified_at is not null as is_verified,
      lower(u.email) = any ($2::text[]) as has_matching_email,
      u.stepik_id_scope_course_ids is not null or u.stepik_user_id is distinct from $1 as is_id_entered_by_author,
      accounts.has_signed_in(u.id) as has_signed_in,
      exists (select from accounts.user_roles r where r.user_id = u.id) as has_role
    from accounts.users u where u.deleted_at is null and (u.stepik_user_id = $1 or lower(u.email) = any ($2::text[])
      or (u.pending_stepik_user_id = $1 and not accounts.has_signed_in(u.id)))
    order by u.stepik_user_id is not distinct from $1 and u.stepik_verified_at is not null desc,
      lower(u.email) = any ($2::text[]) and u.email_verified_at is not null and u.stepik_verified_at is null desc,
      u.stepik_user_id is distinct from $1, array_position($2::text[], lower(u.email)), u.has_duplicate_email, u.id limit 1)"};

constexpr db::statement claim_account{"accounts.claim_account", R"(
    update accounts.users set stepik_user_id = $2, stepik_verified_at = now(), stepik_id_scope_course_ids = null,
      pending_stepik_user_id = null, telegram_id = null, telegram_username = '', telegram_verified_at = null,
      first_name = case when first_name || last_name = '' then $3 else first_name end,
      last_name = case when first_name || last_name = '' then $4 else last_name end, updated_at = now()
    where id = $1)"};

constexpr db::statement prove_account{"accounts.prove_account",
    "update accounts.users set stepik_verified_at = now(), stepik_id_scope_course_ids = null where id = $1"};

constexpr db::statement select_is_enrolled{"accounts.select_is_enrolled",
    "select 1 from learning.v_enrollments where stepik_user_id = $1 and left_at is null"
    " limit 1"};

constexpr db::statement select_invited_email{"accounts.select_invited_email",
    "select email from accounts.v_pending_invitations where email = any ($1::text[]) order by email limit 1"};

constexpr db::statement select_courses_to_sync{"accounts.select_courses_to_sync", R"(
    select c.course_id from unnest($2::bigint[]) as c (course_id)
    where c.course_id in (select course_id from learning.v_token_courses) or not exists
      (select from learning.v_enrollments e where e.course_id = c.course_id
        and e.stepik_user_id = $1 and e.left_at is null))"};

constexpr db::statement insert_proof{"accounts.insert_proof", R"(
    insert into accounts.pending_stepik_links (cookie_hash, stepik_user_id, first_name, last_name, emails, enrolled_course_ids,
        next, expires_at)
    values ($1, $2, $3, $4, $5, $6, $7, now() + make_interval(mins => $8)))"};

constexpr db::statement select_proof{"accounts.select_proof",
    "select * from accounts.pending_stepik_links where cookie_hash = $1 and expires_at > now()"};
constexpr db::statement consume_proof{"accounts.consume_proof",
    "delete from accounts.pending_stepik_links where cookie_hash = $1 and expires_at > now() returning *"};

constexpr db::statement purge_proofs{"accounts.purge_proofs",
    "delete from accounts.pending_stepik_links where cookie_hash in"
    " (select cookie_hash from accounts.pending_stepik_links where expires_at < now() limit $1)"};

std::vector<std::string> lowercase_emails(const stepik_account& stepik_user)
{
    std::vector<std::string> out;
    for (const auto& email : stepik_user.emails)
        out.push_back(base::to_lower(email));
    return out;
}

// A verified address of the person that waits on a guest list, in lower case.
std::optional<std::string> find_invited_email(db::transaction& tx, const stepik_account& stepik_user)
{
    return db::get_first<std::string>(tx.exec(select_invited_email, lowercase_emails(stepik_user)), "email");
}

struct found_account
{
    base::uuid id{};
    std::string email;
    bool is_verified = false;
    bool has_matching_email = false;
    bool is_id_entered_by_author = false;
    bool may_be_claimed = false;
};
BOOST_DESCRIBE_STRUCT(found_account, (), (id, email, has_matching_email, is_id_entered_by_author))

std::optional<found_account> find_matching_account(db::transaction& tx, const stepik_account& stepik_user)
{
    const auto rows = tx.exec(select_account, stepik_user.id, lowercase_emails(stepik_user));
    if (rows.empty())
        return std::nullopt;
    auto out = db::read<found_account>(rows[0]);
    out.is_verified = db::get_optional<bool>(rows[0], "is_verified").value_or(false);
    out.may_be_claimed = !db::get<bool>(rows[0], "has_signed_in") && !db::get<bool>(rows[0], "has_role");
    return out;
}

stepik_account_match to_account_match(const found_account& account)
{
    stepik_account_match out;
    out.status = account.is_verified || account.may_be_claimed ? stepik_match_status::can_sign_in
                                                               : stepik_match_status::has_account;
    out.user_id = account.id;
    if (account.has_matching_email)
        out.email = account.email;
    out.is_owner = account.has_matching_email || !account.is_id_entered_by_author;
    return out;
}

void apply_stepik_proof(
    db::transaction& tx, const actor& by, const base::uuid& id, const stepik_account& stepik_user)
{
    ownership_proof proof;
    proof.method = proof_method::stepik;
    proof.emails = stepik_user.emails;
    apply_ownership_proof(tx, by, id, proof);
}

// Also removes a Telegram ID that staff entered.
void claim_existing_account(
    db::transaction& tx, const actor& by, const base::uuid& id, const stepik_account& stepik_user)
{
    clear_unverified_stepik_id(tx, by, stepik_user.id, id);
    apply_stepik_proof(tx, by, id, stepik_user);
    tx.exec(claim_account, id, stepik_user.id, stepik_user.first_name, stepik_user.last_name);
    publish_account_linked(tx, by, id, stepik_user.id);
}

base::uuid create_account_from_stepik(db::transaction& tx, const base::keyring& keys, const actor& by,
    const stepik_account& stepik_user, const stepik_sign_up_options& options)
{
    clear_unverified_stepik_id(tx, by, stepik_user.id);
    new_user params;
    params.first_name = stepik_user.first_name;
    params.last_name = stepik_user.last_name;
    params.stepik_user_id = stepik_user.id;
    params.locale = options.language;
    auto emails = stepik_user.emails;
    if (const auto invited =
            find_invited_email(tx, stepik_user)) // the invitation knows the account by this address
        std::stable_partition(
            emails.begin(), emails.end(), [&](const auto& e) { return base::to_lower(e) == *invited; });
    const auto id = sign_up_user(
        tx, keys, by, params, {emails, "stepik-" + std::to_string(stepik_user.id), options.mail_domain});
    apply_stepik_proof(tx, by, id, stepik_user);
    tx.exec(prove_account, id);
    end_former_stepik_links(tx, id);
    return id;
}

std::optional<stepik_proof> read_stepik_proof(const pqxx::result& rows)
{
    if (rows.empty())
        return std::nullopt;
    const auto& row = rows[0];
    stepik_proof out;
    out.account.id = db::get<std::int64_t>(row, "stepik_user_id");
    out.account.first_name = db::get<std::string>(row, "first_name");
    out.account.last_name = db::get<std::string>(row, "last_name");
    out.account.emails = db::get<std::vector<std::string>>(row, "emails");
    out.account.courses = db::get<std::vector<std::int64_t>>(row, "enrolled_course_ids");
    out.next = db::get<std::string>(row, "next");
    return out;
}

} // namespace

identity identity_of(const stepik_account& stepik_user)
{
    identity out;
    out.provider = identity_provider::stepik;
    out.subject = std::to_string(stepik_user.id);
    out.display_name = out.subject;
    out.verified_emails = stepik_user.emails;
    out.first_name = stepik_user.first_name;
    out.last_name = stepik_user.last_name;
    out.stepik_courses = stepik_user.courses.empty() ? stepik_user.unchecked_courses : stepik_user.courses;
    return out;
}

void request_enrollment_syncs(
    db::transaction& tx, const actor& by, const identity& identity, const base::uuid& user_id)
{
    if (identity.stepik_courses.empty())
        return;
    const std::int64_t id = std::stoll(identity.subject);
    for (const auto& r : tx.exec(select_courses_to_sync, id, identity.stepik_courses))
        request_student_sync(tx, by, db::get<std::int64_t>(r, "course_id"), id, user_id);
}

bool is_verified_stepik_account(db::transaction& tx, std::int64_t stepik_user_id)
{
    return !tx.exec(select_verified, stepik_user_id).empty();
}

bool is_enrolled_in_any_course(db::transaction& tx, std::int64_t stepik_user_id)
{
    return !tx.exec(select_is_enrolled, stepik_user_id).empty();
}

stepik_account_match match_account_by_stepik(db::transaction& tx, const stepik_account& stepik_user)
{
    if (const auto account = find_matching_account(tx, stepik_user))
        return to_account_match(*account);
    stepik_account_match out;
    if (!stepik_user.courses.empty() || is_enrolled_in_any_course(tx, stepik_user.id) ||
        find_invited_email(tx, stepik_user))
        out.status = stepik_match_status::can_sign_in;
    return out;
}

stepik_account_match find_or_create_by_stepik(db::transaction& tx, const base::keyring& keys, const actor& by,
    const stepik_account& stepik_user, const stepik_sign_up_options& options)
{
    find_identity_owner(tx, identity_of(stepik_user)); // locks this Stepik identity
    auto account = find_matching_account(tx, stepik_user);
    const bool is_student = !stepik_user.courses.empty() || is_enrolled_in_any_course(tx, stepik_user.id);
    if (account && !account->is_verified && !account->may_be_claimed && options.creates_new_account &&
        is_student)
        account.reset();
    auto out = account ? to_account_match(*account) : stepik_account_match{};
    const bool signs_up =
        !account && (is_student || options.needs_no_course || find_invited_email(tx, stepik_user));
    if (signs_up && options.confirm_first)
        out.status = stepik_match_status::would_be_new;
    else if (signs_up) {
        out.status = stepik_match_status::can_sign_in;
        out.user_id = create_account_from_stepik(tx, keys, by, stepik_user, options);
    }
    else if (account && !account->is_verified && out.status == stepik_match_status::can_sign_in)
        claim_existing_account(tx, by, account->id, stepik_user);
    if (out.status == stepik_match_status::can_sign_in)
        request_enrollment_syncs(tx, by, identity_of(stepik_user), out.user_id);
    return out;
}

void save_stepik_proof(db::transaction& tx, const std::string& cookie_hash, const stepik_proof& proof)
{
    tx.exec(insert_proof, db::bytea_param(cookie_hash), proof.account.id, proof.account.first_name,
        proof.account.last_name, proof.account.emails, proof.account.courses, proof.next,
        static_cast<int>(stepik_proof_ttl.count()));
}

std::optional<stepik_proof> find_stepik_proof(db::transaction& tx, const std::string& cookie_hash)
{
    return read_stepik_proof(tx.exec(select_proof, db::bytea_param(cookie_hash)));
}

bool is_verified_owner(db::transaction& tx, const base::uuid& user_id, const std::string& cookie_hash)
{
    const auto proof = find_stepik_proof(tx, cookie_hash);
    const auto account = proof ? find_matching_account(tx, proof->account) : std::nullopt;
    return account && account->id == user_id && to_account_match(*account).is_owner;
}

void link_verified_stepik(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const base::uuid& session_id, const std::string& cookie_hash)
{
    const auto proof = read_stepik_proof(tx.exec(consume_proof, db::bytea_param(cookie_hash)));
    if (!proof)
        return;
    const auto account = find_matching_account(tx, proof->account);
    ownership_proof ownership_in_session;
    ownership_in_session.session_id = session_id;
    const auto identity = identity_of(proof->account);
    if (account && account->id == user_id &&
        link_identity(tx, by, user_id, identity, ownership_in_session) == link_result::linked)
        request_enrollment_syncs(tx, by, identity, user_id);
}

int purge_pending_stepik_links(db::transaction& tx, int limit)
{
    return static_cast<int>(tx.exec(purge_proofs, limit).affected_rows());
}

} // namespace coursegate::web_gateway
