#include "storage/certificates/designs.hpp"

#include "storage/certificates/issuance_queue.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(design, (),
    (design_id, courses, exam_id, language, title, text, signer, signer_role, signature, is_sold, is_on,
        since, tells_earlier))

namespace {

constexpr db::statement select_one_design{
    "rewards.design", "select * from rewards.certificate_templates where design_id = $1"};

constexpr db::statement select_all_designs{
    "rewards.all_designs", "select * from rewards.certificate_templates order by created_at, design_id"};

constexpr db::statement update_design_on{"rewards.switch_design_on", R"(
    update rewards.certificate_templates set is_on = true, since = now(), tells_earlier = $2
    where design_id = $1 and not is_on returning *)"};

constexpr db::statement update_design_off{"rewards.switch_design_off",
    "update rewards.certificate_templates set is_on = false where design_id = $1 and is_on returning *"};

void audit_design_toggle(db::transaction& tx, const site::actor& by, const design& d)
{
    site::write_audit(tx, "rewards", by, d.is_on ? "design.switch_on" : "design.switch_off",
        "course/" + std::to_string(d.courses.front()) + "/design/" + base::to_string(d.design_id),
        {{"title", d.title}, {"is_on", !d.is_on}},
        {{"title", d.title}, {"is_on", d.is_on}, {"tells_earlier", d.tells_earlier}});
}

} // namespace

std::optional<design> find_design(db::transaction& tx, const base::uuid& design_id)
{
    return db::read_first<design>(tx.exec(select_one_design, design_id));
}

std::vector<design> list_designs(db::transaction& tx)
{
    return db::read_all<design>(tx.exec(select_all_designs));
}

void enable_design(
    db::transaction& tx, const site::actor& by, const base::uuid& design_id, bool tells_earlier)
{
    if (const auto d = db::read_first<design>(tx.exec(update_design_on, design_id, tells_earlier))) {
        audit_design_toggle(tx, by, *d);
        enqueue_design_candidates(tx, design_id);
    }
}

void disable_design(db::transaction& tx, const site::actor& by, const base::uuid& design_id)
{
    if (const auto d = db::read_first<design>(tx.exec(update_design_off, design_id)))
        audit_design_toggle(tx, by, *d);
}

} // namespace coursegate::rewards
