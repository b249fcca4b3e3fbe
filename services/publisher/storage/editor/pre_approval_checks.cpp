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
void add_model_errors(text_validation& to, const std::string& text, const post_facts& facts,
    const std::set<std::string>& of_model)
{
    const auto is_of_model = [&](const text_finding& one) { return of_model.contains(one.found); };
    if (!of_model.empty())
        std::ranges::copy_if(validate_model_text(text, facts), std::back_inserter(to.errors), is_of_model);
}

} // namespace

post_review check_post_facts_and_texts(db::transaction& tx, const post& post)
{
    post_review out;
    out.current = load_post_facts(tx, post.subject_kind, post.subject_id, post.course_id);
    const bool was_published = is_published(tx, post.post_id);
    if (!out.current || (out.current->is_cancelled && !was_published))
        return {};
    std::set<std::string> of_model;
    for (const auto& text : post.ai_generated_texts)
        for (const auto& error : validate_model_text(text, *out.current))
            if (error.rule != "missing_slot")
                of_model.insert(error.found);
    const auto published_at = was_published ? post.send_at : std::max(post.send_at, base::now());
    std::string marked;
    for (const auto& text : post.texts) {
        out.checks.push_back(validate_author_text(text, *out.current, published_at));
        add_model_errors(out.checks.back(), text, *out.current, of_model);
        for (const auto& mark : out.checks.back().warnings)
            marked += mark.found + "\n";
    }
    auto lasting = *out.current;
    lasting.seats_left.reset();
    lasting.lessons = 0;
    out.facts_digest = short_digest(facts_to_json(lasting).dump());
    out.warnings_digest = marked.empty() ? "" : short_digest(marked);
    return out;
}

} // namespace coursegate::publisher
