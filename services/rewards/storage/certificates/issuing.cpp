#include "storage/certificates/issuing.hpp"

#include "storage/certificates/candidates.hpp"
#include "storage/certificates/certificate_news.hpp"
#include "storage/certificates/certificates.hpp"
#include "storage/certificates/credential.hpp"
#include "storage/certificates/paper_json.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <algorithm>

namespace coursegate::rewards {
namespace {

constexpr db::statement lock_certificates_of_people{"rewards.lock_certificates", R"(
    select 1 from rewards.certificates where design_id = $1 and user_id = any($2::uuid[])
    order by certificate_id for no key update)"};

constexpr db::statement upsert_earned_certificate{"rewards.note_earned", R"(
    insert into rewards.certificates as c
      (certificate_id, design_id, user_id, code, state, missing, courses, earned_at, is_earlier, stepik_user_id)
    values ($1, $2, $3, $4, 'earned', $5, $6, coalesce($7, now()), $8,
      (select stepik_user_id from accounts.v_students where user_id = $3))
    on conflict (design_id, user_id) do update set missing = excluded.missing, courses = excluded.courses,
      earned_at = case when c.courses = excluded.courses then c.earned_at else excluded.earned_at end,
      stepik_user_id = case when c.courses = excluded.courses then c.stepik_user_id else excluded.stepik_user_id end
    returning certificate_id)"};

constexpr db::statement delete_earned_certificate{
    "rewards.drop_earned", "delete from rewards.certificates where certificate_id = $1 and state = 'earned'"};

constexpr db::statement insert_signed_version{"rewards.add_version", R"(
    with added as (
      insert into rewards.issues (certificate_id, version, paper, credential_id, key_number, jws)
      values ($1, $2, $3, $4, $5, $6))
    update rewards.certificates set version = $2, issued_at = coalesce(issued_at, now()),
      state = case state when 'earned' then 'issued' else state end
    where certificate_id = $1)"};

constexpr db::statement update_certificate_order{"rewards.note_certificate_order",
    "update rewards.certificates set order_id = $2 where certificate_id = $1"};

constexpr db::statement update_withdrawn{"rewards.withdraw_certificate", R"(
    update rewards.certificates set state = 'withdrawn', withdrawn_at = now(), withdrawn_by = $2, withdrawn_reason = $3
    where certificate_id = $1)"};

constexpr db::statement update_restored{"rewards.restore_certificate", R"(
    update rewards.certificates set state = 'issued', withdrawn_at = null, withdrawn_by = null, withdrawn_reason = null
    where certificate_id = $1)"};

// 60 random bits. People type the code from paper, so it has no 0, O, 1 and I.
std::string new_certificate_code()
{
    constexpr std::string_view letters = "ABCDEFGHJKLMNPQRSTUVWXYZ23456789";
    auto out = base::random_bytes(12);
    for (auto& c : out)
        c = letters[static_cast<unsigned char>(c) % letters.size()];
    return out;
}

// Takes the steps of one design in one transaction. The key and the blank paper are read once, and only if needed.
class certificate_clerk
{
public:
    certificate_clerk(db::transaction& tx, const signer& with, const design& d, bool is_bulk)
        : tx_(tx), with_(with), design_(d), is_bulk_(is_bulk)
    {}

    void settle(const certificate_case& c)
    {
        if (c.is_key_stolen) {
            const auto old = read(c.certificate_id.value());
            sign_next_version(tx_, with_, key(), old, old.newest.value());
        }
        switch (next_step(design_, c)) {
        case certificate_step::none:
            break;
        case certificate_step::wait:
            tell(c, note_earned(c));
            break;
        case certificate_step::drop:
            tx_.exec(delete_earned_certificate, c.certificate_id);
            break;
        case certificate_step::issue:
            issue(c);
            break;
        case certificate_step::withdraw:
            mark_withdrawn(tx_, design_, c.certificate_id.value(), nullptr);
            break;
        case certificate_step::restore:
            mark_restored(tx_, design_, c.certificate_id.value(), nullptr);
            [[fallthrough]];
        case certificate_step::note_order:
            tx_.exec(update_certificate_order, c.certificate_id, c.facts.order_id);
            break;
        }
    }

private:
    certificate read(const base::uuid& certificate_id)
    {
        return find_certificate(tx_, certificate_id).value();
    }

    const signing_key& key()
    {
        if (!key_)
            key_ = current_signing_key(tx_, with_.keys);
        return *key_;
    }

    certificate note_earned(const certificate_case& c)
    {
        const auto rows = tx_.exec(upsert_earned_certificate, base::new_uuid(), design_.design_id,
            c.facts.user_id, new_certificate_code(), names_of(missing_for(design_, c.facts)), design_.courses,
            c.facts.last_passed_at, finished_earlier(design_, c));
        return read(db::get<base::uuid>(rows[0], "certificate_id"));
    }

    void issue(const certificate_case& c)
    {
        const auto earned = note_earned(c);
        if (!blank_)
            blank_ = paper_of(tx_, design_, "");
        auto p = *blank_;
        p.name = c.facts.name;
        p.courses.clear();
        for (const auto& course : c.facts.courses)
            p.courses.push_back({course.course_id, course.title, course.passed});
        p.exam = c.facts.exam;
        p.date = std::max(earned.earned_at, c.facts.exam_passed_at.value_or(earned.earned_at));
        if (c.facts.order_id)
            tx_.exec(update_certificate_order, earned.certificate_id, c.facts.order_id);
        sign_next_version(tx_, with_, key(), earned, std::move(p));
        const auto issued = read(earned.certificate_id);
        publish_certificate(tx_, issued);
        tell(c, issued);
    }

    // An earlier finisher who has just passed the exam, paid or given a name is told like everybody else.
    void tell(const certificate_case& before, const certificate& now)
    {
        const bool is_unasked = now.is_earlier && (is_bulk_ || !before.certificate_id);
        if (!is_unasked || design_.tells_earlier)
            tell_certificate_state(tx_, design_, now, is_unasked);
    }

    db::transaction& tx_;
    const signer& with_;
    const design& design_;
    bool is_bulk_;
    std::optional<signing_key> key_;
    std::optional<paper> blank_;
};

events::cause cause_of_change(const site::actor* by)
{
    return by != nullptr ? site::cause_of(*by) : events::cause{};
}

} // namespace

void settle_certificates(db::transaction& tx, const signer& with, const design& d,
    const std::vector<base::uuid>& user_ids, bool is_bulk)
{
    tx.exec(lock_certificates_of_people, d.design_id, user_ids);
    certificate_clerk clerk(tx, with, d, is_bulk);
    for (const auto& c : certificate_cases(tx, d, user_ids))
        clerk.settle(c);
}

void sign_next_version(
    db::transaction& tx, const signer& with, const signing_key& key, const certificate& c, paper p)
{
    p.code = c.code;
    p.version = c.version + 1;
    const auto credential_id = base::new_uuid();
    const auto jws = key.key.sign(with.site_url + std::string(key_path_prefix) + std::to_string(key.number),
        jwt_payload(credential_of(with.pages.words(), with.site_url, c.design_id, credential_id, p)));
    tx.exec(
        insert_signed_version, c.certificate_id, p.version, stored_paper(p), credential_id, key.number, jws);
}

certificate mark_withdrawn(db::transaction& tx, const design& d, const base::uuid& certificate_id,
    const site::actor* by, const std::optional<base::uuid>& staff_id,
    const std::optional<std::string>& reason)
{
    tx.exec(update_withdrawn, certificate_id, staff_id, reason);
    auto c = find_certificate(tx, certificate_id).value();
    publish_certificate(tx, c, cause_of_change(by));
    tell_certificate_state(tx, d, c, by != nullptr);
    return c;
}

certificate mark_restored(
    db::transaction& tx, const design& d, const base::uuid& certificate_id, const site::actor* by)
{
    tx.exec(update_restored, certificate_id);
    auto c = find_certificate(tx, certificate_id).value();
    publish_certificate(tx, c, cause_of_change(by));
    tell_certificate_back(tx, d, c, by != nullptr);
    return c;
}

} // namespace coursegate::rewards
