#include "storage/accounts/ownership_verification.hpp"

#include "domain/sign_in/step_up_policy.hpp"
#include "storage/accounts/access_codes.hpp"
#include "storage/accounts/email_verification.hpp"
#include "storage/accounts/identities.hpp"
#include "storage/accounts/inherited_restrictions.hpp"
#include "storage/accounts/passwords.hpp"
#include "storage/accounts/profile.hpp"
#include "storage/accounts/security_alerts.hpp"
#include "storage/accounts/sessions.hpp"
#include "storage/accounts/telegram_links.hpp"
#include "storage/accounts/unclaimed_accounts.hpp"
#include "storage/accounts/users.hpp"
#include "storage/audit_log.hpp"

#include "coursegate/base/clock.hpp"
#include "coursegate/base/text.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/texts/catalogue.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::web_gateway {
namespace {

// The account and the session before the proof.
struct ownership
{
    std::string email;
    std::optional<base::time_point> email_verified_at{};
    bool has_owner = false; // somebody has verified something for the account
    bool has_role = false;
    bool is_by_staff = false;                   // staff made the account
    bool is_by_author = false;                  // an author made the account
    bool has_other_authors_courses = false;     // there are courses here that are not that author's
    std::optional<sign_in_kind> signed_in_by{}; // empty: there is no session
    std::optional<base::time_point> since{};    // when it began
    std::optional<std::string> delegated_by{};  // the author who issued the session or the link
};
BOOST_DESCRIBE_STRUCT(ownership, (),
    (email, email_verified_at, has_owner, has_role, is_by_staff, is_by_author, has_other_authors_courses,
        signed_in_by, since, delegated_by))

constexpr db::statement select_ownership{"accounts.select_ownership", R"(
    select u.email, u.email_verified_at,
      u.google_sub is not null or coalesce(u.email_verified_at, u.stepik_verified_at, u.telegram_verified_at) is not null as has_owner,
      exists (select from accounts.v_roles r where r.user_id = u.id) as has_role,
      coalesce(u.created_by, '') not like 'sign-in/%' as is_by_staff, accounts.acts_as_author(u.created_by) as is_by_author,
      exists (select from catalog.courses c where not exists (select from accounts.user_roles r
        where 'user/' || r.user_id = u.created_by and r.course_id = c.course_id)) as has_other_authors_courses,
      s.signed_in_by,
      s.created_at as since, coalesce(s.delegated_by, case when accounts.is_only_author($3) then $3 end) as delegated_by
    from accounts.users u left join accounts.sessions s on s.session_id = $2 and s.user_id = u.id
    where u.id = $1 and u.deleted_at is null)"};

// In the next five statements, methods added since $2 are kept; null keeps none.
constexpr db::statement end_google{"accounts.end_google", R"(
    update accounts.users u set google_sub = null, google_email = '', updated_at = now()
    where id = $1 and google_sub is not null and not exists (select from accounts.audit_log a
      where a.target = 'user/' || u.id and a.action = 'identity.link' and a.after->>'method' = 'google' and a.at >= $2))"};

constexpr db::statement end_telegram{"accounts.end_telegram", R"(
    update accounts.users set telegram_id = null, telegram_username = '', telegram_verified_at = null, updated_at = now()
    where id = $1 and telegram_verified_at < coalesce($2::timestamptz, 'infinity'))"};

// The ID stays as unverified, so that its progress still counts.
constexpr db::statement end_stepik{"accounts.end_stepik", R"(
    update accounts.users set stepik_verified_at = null, updated_at = now()
    where id = $1 and stepik_verified_at < coalesce($2::timestamptz, 'infinity'))"};

constexpr db::statement end_password{"accounts.end_password",
    "delete from accounts.password_hashes where user_id = $1 and set_at < coalesce($2::timestamptz, 'infinity')"};

constexpr db::statement end_keys{"accounts.end_keys",
    "delete from accounts.api_keys where user_id = $1 and created_at < coalesce($2::timestamptz, 'infinity')"};

// The holder of a delegated session may be its issuer, who must not get the ID's other courses.
constexpr db::statement restrict_delegated_stepik_id{"accounts.restrict_delegated_stepik_id", R"(
    update accounts.users set stepik_id_scope_course_ids = accounts.author_course_scope($2), updated_at = now()
    where id = $1 and stepik_user_id is not null and stepik_id_scope_course_ids is null returning stepik_user_id)"};

// $2: also the links that the earlier owner made.
constexpr db::statement end_links{"accounts.end_links", R"(
    with invitations as (delete from accounts.telegram_links where user_id = $1 and ($2 or issued_by is not null)),
      emails as (delete from accounts.email_links where user_id = $1 and $2)
    delete from accounts.sign_in_links where user_id = $1 and ($2 or signed_in_by = 'staff_link'))"};

// Delegated sessions always end. $3: all others, too. $4: those that any code or link of staff began.
constexpr db::statement end_sessions{"accounts.end_sessions", R"(
    delete from accounts.sessions where user_id = $1 and session_id is distinct from $2
      and (delegated_by is not null or $3 or ($4 and signed_in_by in ('code', 'staff_link'))))"};

constexpr db::statement clear_session_delegation{"accounts.clear_session_delegation",
    "update accounts.sessions set delegated_by = null where session_id = $1 and delegated_by is not null"};

constexpr db::statement select_session_issuer{"accounts.select_session_issuer",
    "select delegated_by from accounts.sessions where session_id = $1 and delegated_by is not null"};

bool is_staff_issued(const ownership& before, const ownership_proof& proof)
{
    return is_issued_by_staff(before.signed_in_by) || proof.issued_by;
}

// Whether the sign-in methods that the account has may be an author's and not this person's.
bool author_may_have_access(const ownership& before, const ownership_proof& proof)
{
    if (before.delegated_by)
        return true;
    // A verified Stepik ID exposes every course of its owner, however the owner signed in.
    const bool exposes_other_courses =
        proof.method == proof_method::stepik && before.has_other_authors_courses;
    return before.is_by_author && !proof.is_by_own_link &&
           (!before.has_owner || is_staff_issued(before, proof) || exposes_other_courses);
}

// Returns the names of the revoked methods.
std::vector<std::string> revoke_earlier_methods(db::transaction& tx, const actor& by,
    const base::uuid& user_id, const ownership& before, const ownership_proof& proof)
{
    const auto notify = [&] {
        queue_security_alert(tx, user_id, security_change::changed,
            texts::msg("A new sign-in method was added. Previous methods, which others may have set up, were "
                       "removed"));
    };
    // The previous owner is notified at their previous contact details.
    const bool displaces_owner = before.delegated_by && before.has_owner;
    if (displaces_owner)
        notify();
    // In a delegated session, the issuer may have added methods during that very session, so none is kept.
    const auto since = before.delegated_by ? std::nullopt : before.since;
    std::vector<std::string> ended;
    const auto revoke_method = [&](const char* method, const db::statement& statement) {
        if (sign_in_method_name(before.signed_in_by) != method && base::name_of(proof.method) != method &&
            tx.exec(statement, user_id, since).affected_rows() > 0)
            ended.emplace_back(method);
    };
    revoke_method("google", end_google);
    revoke_method("telegram", end_telegram);
    revoke_method("stepik", end_stepik);
    revoke_method("password", end_password);
    revoke_method("api_keys", end_keys);
    if (before.delegated_by && proof.method != proof_method::stepik)
        for (const auto& r : tx.exec(restrict_delegated_stepik_id, user_id, *before.delegated_by))
            publish_account_linked(tx, by, user_id, db::get<std::int64_t>(r, "stepik_user_id"));
    if (!displaces_owner && !ended.empty())
        notify();
    return ended;
}

// Revokes other people's access. `keeps_email`: the proof is about the account's address.
void revoke_third_party_access(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const ownership& before, const ownership_proof& proof, bool keeps_email)
{
    const bool is_first_proof = !before.has_owner;
    const bool revokes_earlier_methods = author_may_have_access(before, proof);
    auto ended = revokes_earlier_methods ? revoke_earlier_methods(tx, by, user_id, before, proof)
                                         : std::vector<std::string>();
    const bool is_email_earlier =
        before.delegated_by || !before.since || before.email_verified_at < before.since;
    const bool is_email_doubtful =
        !before.email_verified_at ||
        (revokes_earlier_methods && is_staff_issued(before, proof) && is_email_earlier);
    const bool ends_all =
        revokes_earlier_methods && (is_first_proof || before.delegated_by || !ended.empty());
    if (!keeps_email && is_email_doubtful && disable_email_sign_in(tx, user_id)) {
        delete_password_links(tx, user_id);
        delete_telegram_codes(tx, user_id);
        ended.emplace_back("email");
    }
    // Links first, so that a session which a link begins at this moment ends, too.
    tx.exec(end_links, user_id, ends_all);
    const auto sessions =
        tx.exec(end_sessions, user_id, proof.session_id, ends_all, is_first_proof && !proof.is_by_own_link)
            .affected_rows();
    if (ends_all || sessions > 0)
        revoke_secret_links(tx, user_id);
    if ((is_first_proof && before.is_by_staff) || !ended.empty() || sessions > 0)
        write_audit(tx, by, "identity.claim", audit_user_name(user_id), nullptr,
            {{"method", base::name_of(proof.method)}, {"ended", ended}, {"sessions_ended", sessions}});
}

void claim_email_address(db::transaction& tx, const actor& by, const base::uuid& user_id,
    const ownership& before, const ownership_proof& proof)
{
    release_email(tx, proof.changes_email ? proof.emails.front() : before.email, user_id);
    if (proof.changes_email) {
        user_changes changes;
        changes.email = proof.emails.front();
        changes.is_email_proved = true;
        apply_user_changes(tx, by, user_id, changes);
    }
    mark_email_verified(tx, user_id);
    if (proof.changes_email || !before.email_verified_at)
        inherit_restrictions(tx, user_id);
    if (!proof.changes_email && !before.email_verified_at) // other slices have invitations, too
        publish_account_linked(tx, by, user_id, find_user(tx, user_id)->stepik_user_id);
}

} // namespace

void apply_ownership_proof(
    db::transaction& tx, const actor& by, const base::uuid& user_id, const ownership_proof& proof)
{
    lock_user_row(tx, user_id); // so that the next statement sees a sign-in or a change that was under way
    const auto before =
        db::read_first<ownership>(tx.exec(select_ownership, user_id, proof.session_id, proof.issued_by));
    if (!before || (proof.method == proof_method::password && !before->delegated_by))
        return;
    const auto is_own = [&](const std::string& email) {
        return base::to_lower(email) == base::to_lower(before->email);
    };
    const bool names_email = std::ranges::any_of(proof.emails, is_own);
    const bool is_repeated = proof.is_repeated || (proof.method == proof_method::email_code && names_email &&
                                                      before->email_verified_at);
    if (!is_repeated)
        revoke_access_code(tx, user_id);
    if (is_repeated || before->has_role) {
        if (tx.exec(
                  end_sessions, user_id, proof.session_id, /* all others */ false, /* begun by staff */ false)
                .affected_rows() > 0)
            revoke_secret_links(tx, user_id);
    }
    else
        revoke_third_party_access(tx, by, user_id, *before, proof, names_email || proof.changes_email);
    tx.exec(clear_session_delegation, proof.session_id);
    if (names_email || proof.changes_email)
        claim_email_address(tx, by, user_id, *before, proof);
    // A provider names its other addresses at each sign-in, which is no new proof of them.
    auto emails = proof.emails;
    std::erase_if(emails, [&](const std::string& email) { return proof.is_repeated && !is_own(email); });
    claim_invited_accounts(tx, by, user_id, emails);
}

void apply_email_proof(db::transaction& tx, const actor& by, const base::uuid& user_id)
{
    ownership_proof proof;
    proof.method = proof_method::email_code;
    proof.emails = {find_user(tx, user_id).value().email};
    apply_ownership_proof(tx, by, user_id, proof);
}

std::optional<std::string> find_session_issuer(db::transaction& tx, const base::uuid& session_id)
{
    return db::get_first<std::string>(tx.exec(select_session_issuer, session_id), "delegated_by");
}

} // namespace coursegate::web_gateway
