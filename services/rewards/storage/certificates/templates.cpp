#include "storage/certificates/templates.hpp"

#include "storage/certificates/issuance_queue.hpp"

#include "coursegate/db/rows.hpp"
#include "coursegate/site/audit.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::rewards {

BOOST_DESCRIBE_STRUCT(certificate_template, (),
    (template_id, courses, exam_id, language, title, text, signer, signer_role, signature, is_sold,
        is_enabled, since, notifies_past_graduates))

namespace {

constexpr db::statement select_one_template{
    "rewards.select_one_template", "select * from rewards.certificate_templates where template_id = $1"};

constexpr db::statement select_all_templates{"rewards.select_all_templates",
    "select * from rewards.certificate_templates order by created_at, template_id"};

constexpr db::statement update_template_on{"rewards.update_template_on", R"(
    update rewards.certificate_templates set is_enabled = true, since = now(), notifies_past_graduates = $2
    where template_id = $1 and not is_enabled returning *)"};

constexpr db::statement update_template_off{"rewards.update_template_off",
    "update rewards.certificate_templates set is_enabled = false where template_id = $1 and is_enabled returning *"};

void audit_template_toggle(db::transaction& tx, const site::actor& by, const certificate_template& definition)
{
    site::write_audit(tx, "rewards", by,
        definition.is_enabled ? "certificate_template.enable" : "certificate_template.disable",
        "course/" + std::to_string(definition.courses.front()) + "/certificate_template/" +
            base::to_string(definition.template_id),
        {{"title", definition.title}, {"is_enabled", !definition.is_enabled}},
        {{"title", definition.title}, {"is_enabled", definition.is_enabled},
            {"notifies_past_graduates", definition.notifies_past_graduates}});
}

} // namespace

std::optional<certificate_template> find_template(db::transaction& tx, const base::uuid& template_id)
{
    return db::read_first<certificate_template>(tx.exec(select_one_template, template_id));
}

std::vector<certificate_template> list_templates(db::transaction& tx)
{
    return db::read_all<certificate_template>(tx.exec(select_all_templates));
}

void enable_template(
    db::transaction& tx, const site::actor& by, const base::uuid& template_id, bool notifies_past_graduates)
{
    if (const auto definition = db::read_first<certificate_template>(
            tx.exec(update_template_on, template_id, notifies_past_graduates)))
    {
        audit_template_toggle(tx, by, *definition);
        enqueue_template_candidates(tx, template_id);
    }
}

void disable_template(db::transaction& tx, const site::actor& by, const base::uuid& template_id)
{
    if (const auto d = db::read_first<certificate_template>(tx.exec(update_template_off, template_id)))
        audit_template_toggle(tx, by, *d);
}

} // namespace coursegate::rewards
