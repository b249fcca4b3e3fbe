#include "storage/editor/pre_approval_checks.hpp"

#include "storage/facts/post_facts.hpp"

#include "coursegate/base/encoding.hpp"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <iterator>
#include <set>

namespace coursegate::publisher {
namespace {

std::string short_digest(const std::string& text)
{
    return base::to_hex(base::sha256(text)).substr(0, 12);
}

// What a model has written stays under the strict rules, also after an author has edited the text around it.
void add_model_errors(text_validation& validation, const std::string& text, const post_facts& facts,
    const std::set<std::string>& model_findings)
{
    const auto is_model_finding = [&](const text_finding& finding) {
        return model_findings.contains(finding.found);
    };
    if (!model_findings.empty())
        std::ranges::copy_if(
            validate_model_text(text, facts), std::back_inserter(validation.errors), is_model_finding);
}

} // namespace

post_review check_post_facts_and_texts(db::transaction& tx, const post& post)
{
    post_review out;
    out.current = load_post_facts(tx, post.subject_kind, post.subject_id, post.course_id);
    const bool was_published = is_published(tx, post.post_id);
    if (!out.current || (out.current->is_cancelled && !was_published))
        return {};
    std::set<std::string> model_findings;
    for (const auto& text : post.ai_generated_texts)
        for (const auto& error : validate_model_text(text, *out.current))
            if (error.rule != text_rule::missing_slot)
                model_findings.insert(error.found);
    const auto published_at = was_published ? post.send_at : std::max(post.send_at, base::now());
    std::string warning_excerpts;
    for (const auto& text : post.texts) {
        out.checks.push_back(validate_author_text(text, *out.current, published_at));
        add_model_errors(out.checks.back(), text, *out.current, model_findings);
        for (const auto& warning : out.checks.back().warnings)
            warning_excerpts += warning.found + "\n";
    }
    auto stable_facts = *out.current;
    stable_facts.seats_left.reset();
    stable_facts.lessons = 0;
    out.facts_digest = short_digest(facts_to_json(stable_facts).dump());
    out.warnings_digest = warning_excerpts.empty() ? "" : short_digest(warning_excerpts);
    return out;
}

} // namespace coursegate::publisher
