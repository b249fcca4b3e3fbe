#include "storage/certificates/issuing.hpp"

#include "storage/certificates/certificates.hpp"
#include "storage/certificates/document_json.hpp"
#include "storage/certificates/eligibility_queries.hpp"
#include "storage/certificates/notifications.hpp"
#include "storage/certificates/open_badges_credential.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <algorithm>

namespace coursegate::rewards {
namespace {

constexpr db::statement lock_certificates_of_people{"rewards.lock_certificates_of_people", R"(
    select 1 from rewards.certificates where template_id = $1 and user_id = any($2::uuid[])
    order by certificate_id for no key update)"};

constexpr db::statement upsert_earned_certificate{"rewards.upsert_earned_certificate", R"(
    insert into rewards.certificates as c
      (certificate_id, template_id, user_id, code, state, missing, courses, earned_at, is_past_graduate, stepik_user_id)
    values ($1, $2, $3, $4, 'earned', $5, $6, coalesce($7, now()), $8,
      (select stepik_user_id from accounts.v_students where user_id = $3))
    on conflict (template_id, user_id) do update set missing = excluded.missing, courses = excluded.courses,
      earned_at = case when c.courses = excluded.courses then c.earned_at else excluded.earned_at end,
      stepik_user_id = case when c.courses = excluded.courses then c.stepik_user_id else excluded.stepik_user_id end
    returning certificate_id)"};

constexpr db::statement delete_earned_certificate{"rewards.delete_earned_certificate",
    "delete from rewards.certificates where certificate_id = $1 and state = 'earned'"};

constexpr db::statement insert_signed_version{"rewards.insert_signed_version", R"(
    with added as (
      insert into rewards.certificate_versions (certificate_id, version, document, credential_id, key_number, jws)
      values ($1, $2, $3, $4, $5, $6))
    update rewards.certificates set version = $2, issued_at = coalesce(issued_at, now()),
      state = case state when 'earned' then 'issued' else state end
    where certificate_id = $1)"};

constexpr db::statement select_holder_time_zone{
    "rewards.select_holder_time_zone", "select time_zone from accounts.v_students where user_id = $1"};

constexpr db::statement update_certificate_order{"rewards.update_certificate_order",
    "update rewards.certificates set order_id = $2 where certificate_id = $1"};

constexpr db::statement update_revoked{"rewards.update_revoked", R"(
    update rewards.certificates set state = 'withdrawn', revoked_at = now(), revoked_by = $2, revocation_reason = $3
    where certificate_id = $1)"};

constexpr db::statement update_restored{"rewards.update_restored", R"(
    update rewards.certificates set state = 'issued', revoked_at = null, revoked_by = null, revocation_reason = null
    where certificate_id = $1)"};

// 60 random bits. People type the code from printouts, so it has no 0, O, 1 and I.
std::string generate_certificate_code()
{
    constexpr std::string_view letters = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789";
    auto out = base::random_bytes(12);
    for (auto& c : out)
        c = letters[static_cast<unsigned char>(c) % letters.size()];
    return out;
}

// Applies the issuance actions of one template in one transaction. The key and the blank document are read once, and
// only if needed.
class certificate_reconciler
{
public:
    certificate_reconciler(db::transaction& tx, const signing_context& signing,
        const certificate_template& definition, bool is_bulk)
        : tx_(tx), signing_(signing), template_(definition), is_bulk_(is_bulk)
    {}

    void apply_issuance_action(const issuance_state& student)
    {
        if (student.is_key_compromised) {
            const auto old = load_certificate(student.certificate_id.value());
            sign_next_version(tx_, signing_, cached_signing_key(), old, old.newest.value());
        }
        switch (next_issuance_action(template_, student)) {
        case issuance_action::none:
            break;
        case issuance_action::wait:
            notify_holder(student, record_earned_certificate(student));
            break;
        case issuance_action::drop:
            tx_.exec(delete_earned_certificate, student.certificate_id);
            break;
        case issuance_action::issue:
            issue_certificate(student);
            break;
        case issuance_action::revoke:
            mark_revoked(tx_, template_, student.certificate_id.value(), /*by=*/nullptr);
            break;
        case issuance_action::restore:
            mark_restored(tx_, template_, student.certificate_id.value(), /*by=*/nullptr);
            [[fallthrough]];
        case issuance_action::record_order:
            tx_.exec(update_certificate_order, student.certificate_id, student.facts.order_id);
            break;
        }
    }

private:
    certificate load_certificate(const base::uuid& certificate_id)
    {
        return find_certificate(tx_, certificate_id).value();
    }

    const signing_key& cached_signing_key()
    {
        if (!key_)
            key_ = current_signing_key(tx_, signing_.keys);
        return *key_;
    }

    certificate record_earned_certificate(const issuance_state& student)
    {
        const auto rows = tx_.exec(upsert_earned_certificate, base::new_uuid(), template_.template_id,
            student.facts.user_id, generate_certificate_code(),
            requirement_names(missing_requirements(template_, student.facts)), template_.courses,
            student.facts.last_passed_at, finished_before_enabled(template_, student));
        return load_certificate(db::get<base::uuid>(rows[0], "certificate_id"));
    }

    void issue_certificate(const issuance_state& student)
    {
        const auto earned = record_earned_certificate(student);
        if (!blank_)
            blank_ = build_certificate_document(tx_, template_, "");
        auto document = *blank_;
        document.name = student.facts.name;
        document.courses.clear();
        for (const auto& course : student.facts.courses)
            document.courses.push_back({course.course_id, course.title, course.passed});
        document.exam = student.facts.exam;
        document.date = std::max(earned.earned_at, student.facts.exam_passed_at.value_or(earned.earned_at));
        document.time_zone =
            db::get_first<std::string>(tx_.exec(select_holder_time_zone, student.facts.user_id), "time_zone")
                .value_or("UTC");
        if (student.facts.order_id)
            tx_.exec(update_certificate_order, earned.certificate_id, student.facts.order_id);
        sign_next_version(tx_, signing_, cached_signing_key(), earned, std::move(document));
        const auto issued = load_certificate(earned.certificate_id);
        publish_certificate_event(tx_, issued);
        notify_holder(student, issued);
    }

    // An earlier graduate who has just passed the exam, paid or given a name is notified like everybody else.
    void notify_holder(const issuance_state& before, const certificate& after)
    {
        const bool is_unsolicited = after.is_past_graduate && (is_bulk_ || !before.certificate_id);
        if (!is_unsolicited || template_.notifies_past_graduates)
            notify_certificate_state(tx_, template_, after, is_unsolicited);
    }

    db::transaction& tx_;
    const signing_context& signing_;
    const certificate_template& template_;
    bool is_bulk_;
    std::optional<signing_key> key_;
    std::optional<certificate_document> blank_;
};

events::cause cause_of_change(const site::actor* by)
{
    return by != nullptr ? site::cause_of(*by) : events::cause{};
}

} // namespace

void reconcile_certificates(db::transaction& tx, const signing_context& signing,
    const certificate_template& definition, const std::vector<base::uuid>& user_ids, bool is_bulk)
{
    tx.exec(lock_certificates_of_people, definition.template_id, user_ids);
    certificate_reconciler reconciler(tx, signing, definition, is_bulk);
    for (const auto& c : load_issuance_states(tx, definition, user_ids))
        reconciler.apply_issuance_action(c);
}

void sign_next_version(db::transaction& tx, const signing_context& signing, const signing_key& key,
    const certificate& certificate, certificate_document document)
{
    document.code = certificate.code;
    document.version = certificate.version + 1;
    const auto credential_id = base::new_uuid();
    const auto jws =
        key.key.sign(signing.site_url + std::string(key_path_prefix) + std::to_string(key.number),
            jwt_payload(make_credential(signing.pages.translations(), signing.site_url,
                certificate.template_id, credential_id, document)));
    tx.exec(insert_signed_version, certificate.certificate_id, document.version, serialize_document(document),
        credential_id, key.number, jws);
}

certificate mark_revoked(db::transaction& tx, const certificate_template& definition,
    const base::uuid& certificate_id, const site::actor* by, const std::optional<base::uuid>& staff_id,
    const std::optional<std::string>& reason)
{
    tx.exec(update_revoked, certificate_id, staff_id, reason);
    auto certificate = find_certificate(tx, certificate_id).value();
    publish_certificate_event(tx, certificate, cause_of_change(by));
    notify_certificate_state(tx, definition, certificate, /*is_unsolicited=*/true); // also for a refund
    return certificate;
}

certificate mark_restored(db::transaction& tx, const certificate_template& definition,
    const base::uuid& certificate_id, const site::actor* by)
{
    tx.exec(update_restored, certificate_id);
    auto certificate = find_certificate(tx, certificate_id).value();
    publish_certificate_event(tx, certificate, cause_of_change(by));
    notify_certificate_restored(tx, definition, certificate);
    return certificate;
}

} // namespace coursegate::rewards
