#include "storage/certificates/template_editing.hpp"

#include "storage/certificates/issuance_queue.hpp"
#include "storage/certificates/templates.hpp"
#include "storage/exams/exam_queries.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/db/transaction.hpp"
#include "coursegate/site/audit.hpp"
#include "coursegate/site/course_titles.hpp"
#include "coursegate/site/free_access.hpp"
#include "coursegate/site/item_ids.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/text_validation.hpp"
#include "coursegate/site/validation.hpp"
#include "coursegate/slices/enabled_modules.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>

namespace coursegate::rewards {
namespace {

constexpr std::int64_t max_templates_per_course = 20;

// FOR NO KEY UPDATE lets the worker go on inserting certificates. A stronger lock could deadlock, because the worker
// holds rows of `issuance_queue` that a change of the template may wait for.
constexpr db::statement lock_template_row{"rewards.lock_template_row",
    "select from rewards.certificate_templates where template_id = $1 for no key update"};

constexpr db::statement select_full_course{"rewards.select_full_course", R"(
    select from rewards.certificate_templates d, unnest(d.courses) as course
    where d.template_id <> $1 and course = any ($2::bigint[]) group by course having count(*) >= $3 limit 1)"};

constexpr db::statement select_courses_with_sold_template{"rewards.select_courses_with_sold_template", R"(
    select distinct course_id from rewards.certificate_templates, unnest(courses) as course_id
    where is_sold and course_id = any ($1::bigint[]))"};

constexpr db::statement upsert_template{"rewards.upsert_template", R"(
    insert into rewards.certificate_templates (template_id, courses, exam_id, language, title, text, signer, signer_role, is_sold)
    values ($1, $2, $3, $4, $5, $6, $7, $8, $9)
    on conflict (template_id) do update set courses = excluded.courses, exam_id = excluded.exam_id,
      language = excluded.language, title = excluded.title, text = excluded.text, signer = excluded.signer,
      signer_role = excluded.signer_role, is_sold = excluded.is_sold)"};

// Students who already meet the new requirements count as earlier graduates, as when the template was enabled.
constexpr db::statement restart_template{"rewards.restart_template",
    "update rewards.certificate_templates set since = now(), notifies_past_graduates = $2 where template_id = $1"};

constexpr db::statement insert_signature{"rewards.insert_signature",
    "insert into rewards.signature_pictures (sha256, png) values ($1, decode($2, 'hex')) on conflict do nothing"};
constexpr db::statement update_signature{"rewards.update_signature",
    "update rewards.certificate_templates set signature = $2 where template_id = $1"};
constexpr db::statement delete_unused_signature{"rewards.delete_unused_signature", R"(
    delete from rewards.signature_pictures where sha256 = $1
      and not exists (select from rewards.certificate_templates where signature = $1)
      and not exists (select from rewards.certificate_versions where document ->> 'signature' = $1))"};

constexpr db::statement select_template_use{"rewards.select_template_use", R"(
    select from rewards.certificates where template_id = $1 and state <> 'earned'
    union all select from accounts.v_bought_goods where item_id = $1 limit 1)"};

constexpr db::statement delete_template_rows{"rewards.delete_template_rows", R"(
    with earned as (delete from rewards.certificates where template_id = $1 and state = 'earned')
    delete from rewards.certificate_templates where template_id = $1)"};

site::request_error template_not_found_error()
{
    return site::not_found("Certificate template not found.", "id");
}

site::request_error template_conflict_error(const char* field, std::string_view sentence)
{
    site::request_error out(
        site::error_kind::conflict, site::slug::invalid_value, std::string(sentence), field);
    out.set_user_message({std::string(sentence), {}});
    return out;
}

bool can_view_template(const site::staff_rights& rights, const certificate_template& definition)
{
    return std::ranges::all_of(definition.courses, [&](auto id) { return rights.can_view(id); });
}

void audit_template(db::transaction& tx, const site::actor& by, std::string_view action,
    const certificate_template& definition, const nlohmann::json& before, const nlohmann::json& after)
{
    site::write_audit(tx, "rewards", by, action,
        "course/" + std::to_string(definition.courses.front()) + "/certificate_template/" +
            base::to_string(definition.template_id),
        before, after);
}

nlohmann::json template_content_json(const certificate_template& definition)
{
    return {{"courses", definition.courses}, {"exam_id", site::json_of(definition.exam_id)},
        {"language", definition.language}, {"title", definition.title}, {"text", definition.text},
        {"signer", definition.signer}, {"signer_role", definition.signer_role},
        {"is_sold", definition.is_sold}};
}

void validate_template_courses(
    db::transaction& tx, const site::staff_rights& rights, certificate_template& definition)
{
    std::ranges::sort(definition.courses);
    definition.courses.erase(
        std::unique(definition.courses.begin(), definition.courses.end()), definition.courses.end());
    if (definition.courses.empty() || definition.courses.size() > max_courses_per_template)
        throw site::invalid(
            "courses", input::error_message{std::string(texts::msg("Select 1 to {max} courses.")),
                           {{"max", std::to_string(max_courses_per_template)}}});
    for (const auto id : definition.courses)
        site::require_can_edit(rights, id, "courses");
    if (site::course_titles(tx, definition.courses).size() != definition.courses.size())
        throw site::request_error(site::error_kind::not_found, site::slug::course_not_found,
            "One of these courses is not connected here.", "courses");
}

// Staff with permission in all courses of a template see its holders. So a member of one team who could move the
// template to a course of their own would take the holders along, and would shut the author out.
void require_owner_to_move_template(db::transaction& tx, const site::visitor& viewer,
    const certificate_template& saved, const certificate_template& desired)
{
    if (saved.courses == desired.courses || (!saved.is_enabled && is_unused_template(tx, saved.template_id)))
        return;
    const auto owned = site::rights_of(viewer, site::right::owner);
    const auto is_owned = [&](auto id) { return owned.can_edit(id); };
    if (!std::ranges::all_of(saved.courses, is_owned) || !std::ranges::all_of(desired.courses, is_owned))
        throw template_conflict_error("courses",
            texts::msg("This certificate is in use. Only the author of all its courses can change the course "
                       "selection."));
}

void require_sales_permission(const site::visitor& viewer, const certificate_template& desired)
{
    if (desired.is_sold && !slices::is_enabled("billing"))
        throw site::validation_error(
            "is_sold", texts::msg("Sales are not enabled on this site. Contact the site administrator."));
    const auto rights = site::rights_of(viewer, site::right::sales);
    if (!std::ranges::all_of(desired.courses, [&](auto id) { return rights.can_edit(id); }))
        throw site::invalid("is_sold",
            input::error_message{
                std::string(texts::msg(
                    "To make a certificate paid or free, you need the sales permission in all of its courses.")),
                {}});
}

// A paid certificate is given away by making it free, and also by issuing a free one beside it.
void authorize_free_template(db::transaction& tx, const site::visitor& viewer,
    const std::optional<certificate_template>& saved, const certificate_template& desired)
{
    const bool was_sold = saved && saved->is_sold;
    if (desired.is_sold || (!was_sold && !may_issue_new_certificates(saved, desired)))
        return;
    for (const auto& row :
        tx.exec(select_courses_with_sold_template, was_sold ? saved->courses : desired.courses))
        site::require_free_access(viewer, db::get<std::int64_t>(row, "course_id"), "is_sold");
}

} // namespace

nlohmann::json template_json(const certificate_template& definition)
{
    auto out = template_content_json(definition);
    out.update({{"template_id", base::to_string(definition.template_id)},
        {"has_signature", definition.signature.has_value()}, {"is_enabled", definition.is_enabled},
        {"since", site::json_of(definition.since)},
        {"notifies_past_graduates", definition.notifies_past_graduates}});
    return out;
}

std::vector<certificate_template> list_visible_templates(
    db::transaction& tx, const site::staff_rights& rights)
{
    auto out = list_templates(tx);
    std::erase_if(
        out, [&](const certificate_template& definition) { return !can_view_template(rights, definition); });
    return out;
}

std::optional<certificate_template> find_own_template(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id)
{
    auto out = find_template(tx, template_id);
    if (!out)
        return out;
    if (!can_view_template(rights, *out))
        throw template_not_found_error();
    for (const auto id : out->courses)
        site::require_can_edit(rights, id, "id");
    return out;
}

certificate_template lock_own_template(
    db::transaction& tx, const site::staff_rights& rights, const base::uuid& template_id)
{
    tx.exec(lock_template_row, template_id);
    auto found = find_own_template(tx, rights, template_id);
    if (!found)
        throw template_not_found_error();
    return std::move(*found);
}

std::string default_certificate_title(db::transaction& tx, const certificate_template& definition)
{
    std::string out;
    for (const auto& course : site::course_titles(tx, definition.courses))
        out += (out.empty() ? "" : ", ") + course.title;
    return out;
}

std::string default_certificate_text(
    const texts::catalogue& translations, const certificate_template& definition)
{
    return translations.text(definition.language,
        definition.courses.size() > 1 ? texts::msg("has successfully completed the courses")
                                      : texts::msg("has successfully completed"),
        {});
}

certificate_template validate_template(db::transaction& tx, const texts::catalogue& translations,
    const site::staff_rights& rights, certificate_template desired)
{
    auto definition = std::move(desired);
    validate_template_courses(tx, rights, definition);
    if (definition.exam_id) {
        const auto found = find_exam(tx, *definition.exam_id);
        if (!found || std::ranges::find(definition.courses, found->course_id) == definition.courses.end())
            throw site::invalid("exam_id",
                input::error_message{
                    std::string(texts::msg("The exam must belong to one of the selected courses.")), {}});
    }
    definition.language = site::validate_locale(definition.language, "language");
    definition.title = site::validate_line(definition.title, "title", 200);
    if (definition.title.empty())
        definition.title = site::validate_line(default_certificate_title(tx, definition), "title", 200);
    definition.text = site::validate_line(definition.text, "text", 100);
    if (definition.text.empty())
        definition.text = default_certificate_text(translations, definition);
    definition.signer = site::validate_line(definition.signer, "signer", 100);
    definition.signer_role = site::validate_line(definition.signer_role, "signer_role", 100);
    return definition;
}

bool may_issue_new_certificates(
    const std::optional<certificate_template>& saved, const certificate_template& desired)
{
    return desired.is_enabled && (!saved || !saved->is_enabled || saved->courses != desired.courses ||
                                     saved->exam_id != desired.exam_id || saved->is_sold != desired.is_sold);
}

certificate_template save_template(db::transaction& tx, const site::actor& by, const site::visitor& viewer,
    const certificate_template& desired)
{
    const auto& id = desired.template_id;
    site::lock_item_id(tx, id);
    tx.exec(lock_template_row, id);
    const auto saved = find_own_template(tx, site::rights_of(viewer), id);
    if (saved)
        require_owner_to_move_template(tx, viewer, *saved, desired);
    if (desired.is_sold != (saved && saved->is_sold))
        require_sales_permission(viewer, desired);
    authorize_free_template(tx, viewer, saved, desired);
    if (!saved)
        site::claim_item_id(tx, id, "id");
    if ((!saved || saved->courses != desired.courses) &&
        !tx.exec(select_full_course, id, desired.courses, max_templates_per_course).empty())
        throw site::limit_reached("courses",
            {std::string(texts::msg(
                 "A course can have up to {max} certificate templates. Edit or delete an existing one.")),
                {{"max", std::to_string(max_templates_per_course)}}});

    if (desired.is_enabled && desired.exam_id && find_exam(tx, *desired.exam_id).value().attempt_size() == 0)
        throw site::invalid("exam_id",
            input::error_message{
                std::string(texts::msg(
                    "This exam has no questions yet. Add some first so that students can earn the certificate.")),
                {}});

    const auto before = saved ? template_content_json(*saved) : nlohmann::json();
    if (const auto after = template_content_json(desired); before != after) {
        tx.exec(upsert_template, id, desired.courses, desired.exam_id, desired.language, desired.title,
            desired.text, desired.signer, desired.signer_role, desired.is_sold);
        audit_template(tx, by, saved ? "certificate_template.change" : "certificate_template.create", desired,
            before, after);
    }
    const bool was_on = saved && saved->is_enabled;
    if (desired.is_enabled && !was_on)
        enable_template(tx, by, id, desired.notifies_past_graduates);
    else if (!desired.is_enabled && was_on)
        disable_template(tx, by, id);
    else if (may_issue_new_certificates(saved, desired)) {
        tx.exec(restart_template, id, desired.notifies_past_graduates);
        enqueue_template_candidates(tx, id);
    }
    return find_template(tx, id).value();
}

void save_signature_image(
    db::transaction& tx, const site::actor& by, const certificate_template& locked, const std::string& png)
{
    const auto key = png.empty() ? std::nullopt : std::optional(base::to_hex(base::sha256(png)));
    if (key == locked.signature)
        return;
    if (key)
        tx.exec(insert_signature, *key, base::to_hex(png));
    tx.exec(update_signature, locked.template_id, key);
    if (locked.signature)
        tx.exec(delete_unused_signature, *locked.signature);
    audit_template(tx, by, "certificate_template.change", locked,
        {{"signature", site::json_of(locked.signature)}}, {{"signature", site::json_of(key)}});
}

bool is_unused_template(db::transaction& tx, const base::uuid& template_id)
{
    return tx.exec(select_template_use, template_id).empty();
}

void delete_template(db::transaction& tx, const site::actor& by, const certificate_template& locked)
{
    if (locked.is_enabled || !is_unused_template(tx, locked.template_id))
        throw template_conflict_error("id",
            texts::msg(
                "A certificate template can only be deleted if it is disabled and has never been issued or "
                "purchased."));
    tx.exec(delete_template_rows, locked.template_id);
    if (locked.signature)
        tx.exec(delete_unused_signature, *locked.signature);
    audit_template(tx, by, "certificate_template.delete", locked, template_content_json(locked), nullptr);
}

} // namespace coursegate::rewards
