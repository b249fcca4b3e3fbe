#include "storage/certificates/certificates.hpp"

#include "storage/certificates/document_json.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/issuing.hpp"
#include "storage/certificates/templates.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/request_error.hpp"
#include "coursegate/site/validation.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(certificate, (),
    (certificate_id, template_id, user_id, code, state, missing, earned_at, is_past_graduate, issued_at,
        version, name, is_name_corrected, order_id, shared_at, revoked_at, revoked_by, revocation_reason))

namespace {

constexpr int max_certificate_versions = 50;

constexpr db::statement select_certificate_by_id{"rewards.select_certificate_by_id", R"(
    select c.*, i.document, i.jws from rewards.certificates c left join rewards.certificate_versions i using (certificate_id, version)
    where certificate_id = $1)"};

constexpr db::statement select_certificate_by_code{"rewards.select_certificate_by_code", R"(
    select c.*, i.document, i.jws from rewards.certificates c left join rewards.certificate_versions i using (certificate_id, version)
    where c.code = $1)"};

constexpr db::statement select_certificates_of_user{"rewards.select_certificates_of_user", R"(
    select c.*, i.document, i.jws from rewards.certificates c left join rewards.certificate_versions i using (certificate_id, version)
    where c.user_id = $1 and c.code in (select code from rewards.v_certificates where user_id = $1)
    order by c.earned_at desc, certificate_id desc)"};

constexpr db::statement select_erased_code{
    "rewards.select_erased_code", "select was_revoked from rewards.erased_codes where code = $1"};

constexpr db::statement lock_one_certificate{"rewards.lock_one_certificate",
    "select 1 from rewards.certificates where certificate_id = $1 for no key update"};

constexpr db::statement update_certificate_shared{"rewards.update_certificate_shared",
    "update rewards.certificates set shared_at = case when $2 then now() end where certificate_id = $1"};

constexpr db::statement update_certificate_name{"rewards.update_certificate_name",
    "update rewards.certificates set name = $2, is_name_corrected = is_name_corrected or $3 where certificate_id = $1"};

certificate certificate_from_row(const pqxx::row& row)
{
    auto out = db::read<certificate>(row);
    if (const auto stored = db::get_optional<std::string>(row, "document")) {
        out.newest = deserialize_document(*stored);
        out.jws = db::get<std::string>(row, "jws");
    }
    return out;
}

std::optional<certificate> read_first_certificate(const pqxx::result& rows)
{
    return rows.empty() ? std::nullopt : std::optional(certificate_from_row(rows[0]));
}

// Anonymous visitors send codes, and PostgreSQL rejects some bytes.
bool is_well_formed_code(std::string_view code)
{
    return std::ranges::all_of(code, [](char c) { return c >= '0' && c <= 'z'; });
}

site::request_error certificate_conflict_error(std::string_view sentence, std::string field = {})
{
    site::request_error out(
        site::error_kind::conflict, site::slug::invalid_value, std::string(sentence), std::move(field));
    out.set_user_message({std::string(sentence)});
    return out;
}

// A locked certificate, and its template.
struct locked_certificate
{
    certificate stored;
    certificate_template definition;

    locked_certificate(db::transaction& tx, const base::uuid& certificate_id)
    {
        if (tx.exec(lock_one_certificate, certificate_id).empty())
            throw site::not_found("Certificate not found.");
        stored = find_certificate(tx, certificate_id).value();
        definition = find_template(tx, stored.template_id).value();
    }

    void require_issued() const
    {
        if (!stored.newest)
            throw certificate_conflict_error(texts::msg("This certificate has not been issued yet."));
    }

    // The log outlives the account, so the row has no name in it.
    void write_audit_log(db::transaction& tx, const site::actor& by, std::string_view action,
        const nlohmann::json& before, nlohmann::json after) const
    {
        after["title"] = definition.title;
        after["user_id"] = base::to_string(stored.user_id);
        site::write_audit(tx, "rewards", by, action,
            "course/" + std::to_string(definition.courses.front()) + "/certificate/" +
                base::to_string(stored.certificate_id),
            before, after);
    }
};

} // namespace

std::optional<certificate> find_certificate(db::transaction& tx, const base::uuid& certificate_id)
{
    return read_first_certificate(tx.exec(select_certificate_by_id, certificate_id));
}

std::optional<certificate> find_certificate_by_code(db::transaction& tx, std::string_view code)
{
    return is_well_formed_code(code) ? read_first_certificate(tx.exec(select_certificate_by_code, code))
                                     : std::nullopt;
}

std::vector<certificate> list_user_certificates(db::transaction& tx, const base::uuid& user_id)
{
    std::vector<certificate> out;
    for (const auto& row : tx.exec(select_certificates_of_user, user_id))
        out.push_back(certificate_from_row(row));
    return out;
}

bool is_erased_code(db::transaction& tx, std::string_view code)
{
    return is_well_formed_code(code) && !tx.exec(select_erased_code, code).empty();
}

bool was_revoked_before_erasure(db::transaction& tx, std::string_view code)
{
    return db::get_first<bool>(tx.exec(select_erased_code, code), "was_revoked").value_or(false);
}

bool may_read_certificate(db::transaction& tx, const certificate& certificate, const site::visitor& viewer)
{
    if (certificate.shared_at || viewer.user_id == certificate.user_id)
        return true;
    const auto rights = rights_of(viewer, site::right::students);
    const auto definition = find_template(tx, certificate.template_id).value();
    return std::ranges::all_of(
        definition.courses, [&](std::int64_t course_id) { return rights.can_view(course_id); });
}

certificate set_certificate_public(
    db::transaction& tx, const site::actor& by, const base::uuid& certificate_id, bool is_shared)
{
    const locked_certificate locked(tx, certificate_id);
    if (locked.stored.shared_at.has_value() == is_shared)
        return locked.stored;
    locked.require_issued();
    tx.exec(update_certificate_shared, certificate_id, is_shared);
    locked.write_audit_log(
        tx, by, "certificate.share", {{"is_shared", !is_shared}}, {{"is_shared", is_shared}});
    return find_certificate(tx, certificate_id).value();
}

certificate set_holder_name(db::transaction& tx, const signing_context& signing, const site::actor& by,
    name_editor editor, const base::uuid& certificate_id, std::string_view name)
{
    using texts::msg;
    const auto checked = validate_holder_name(name, "name");
    const locked_certificate locked(tx, certificate_id);
    const auto& current = locked.stored;
    if (checked == (current.newest ? current.newest->name : current.name.value_or("")))
        return current;
    const bool is_holders_correction = current.newest && editor == name_editor::holder;
    if (current.revoked_at)
        throw certificate_conflict_error(msg("The name on a revoked certificate cannot be changed."), "name");
    if (is_holders_correction && current.is_name_corrected)
        throw certificate_conflict_error(
            msg("You have already corrected the name once. To change it again, contact the course author."),
            "name");
    if (current.version >= max_certificate_versions)
        throw certificate_conflict_error(
            msg("The name on this certificate has been changed too many times."), "name");

    tx.exec(update_certificate_name, certificate_id, checked, is_holders_correction);
    if (current.newest) {
        auto corrected = *current.newest;
        corrected.name = checked;
        sign_next_version(tx, signing, current_signing_key(tx, signing.keys), current, std::move(corrected));
    }
    else
        reconcile_certificates(tx, signing, locked.definition, {current.user_id}, /*is_bulk=*/false);
    auto out = find_certificate(tx, certificate_id);
    if (!out)
        throw site::not_found("The certificate requirements are no longer met.");
    locked.write_audit_log(
        tx, by, "certificate.rename", {{"version", current.version}}, {{"version", out->version}});
    return std::move(*out);
}

certificate revoke_certificate(db::transaction& tx, const site::actor& by, const base::uuid& staff_id,
    const base::uuid& certificate_id, std::string_view reason)
{
    const auto valid_reason = site::validate_line(reason, "reason", 300, 1);
    const locked_certificate locked(tx, certificate_id);
    locked.require_issued();
    // A revocation by staff replaces one by a refund, so that buying again does not undo it.
    if (locked.stored.revoked_by)
        return locked.stored;
    locked.write_audit_log(tx, by, "certificate.revoke", {{"state", base::name_of(locked.stored.state)}},
        {{"state", base::name_of(certificate_state::withdrawn)}});
    return mark_revoked(tx, locked.definition, certificate_id, &by, staff_id, valid_reason);
}

certificate restore_certificate(db::transaction& tx, const site::actor& by, const base::uuid& certificate_id)
{
    const locked_certificate locked(tx, certificate_id);
    if (!locked.stored.revoked_at)
        return locked.stored;
    if (locked.definition.is_sold && locked.stored.order_id &&
        !load_candidate(tx, locked.definition, locked.stored.user_id).order_id)
    {
        if (locked.stored.is_refunded())
            throw certificate_conflict_error(
                texts::msg("This certificate was refunded. It will be restored if purchased again."));
        // The order was refunded meanwhile, so the staff's revocation becomes a revocation by refund.
        locked.write_audit_log(tx, by, "certificate.restore",
            {{"state", base::name_of(certificate_state::withdrawn)}},
            {{"state", base::name_of(certificate_state::withdrawn)}});
        return mark_revoked(tx, locked.definition, certificate_id, &by);
    }
    locked.write_audit_log(tx, by, "certificate.restore",
        {{"state", base::name_of(certificate_state::withdrawn)}},
        {{"state", base::name_of(certificate_state::issued)}});
    return mark_restored(tx, locked.definition, certificate_id, &by);
}

} // namespace coursegate::rewards
