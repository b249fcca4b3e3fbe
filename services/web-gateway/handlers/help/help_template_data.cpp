#include "handlers/help/help_template_data.hpp"

#include "storage/help/faq.hpp"

#include "coursegate/input/text_cleanup.hpp"
#include "coursegate/site/json_of.hpp"
#include "coursegate/site/markdown.hpp"
#include "coursegate/site/plain_text.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {

nlohmann::json faq_data(db::transaction& tx, const std::vector<question_course>& courses, int limit)
{
    std::vector<std::int64_t> ids;
    for (const auto& c : courses)
        if (!c.title.empty())
            ids.push_back(c.course_id);
    nlohmann::json out;
    for (const auto& e : load_public_faq(tx, ids, limit))
        out["faq"].push_back(
            {{"question", e.question}, {"answer", site::markdown_to_html(e.answer, 3)}, {"about", e.course}});
    return out;
}

nlohmann::json conversation_data(const page_translator& tr, const question_thread& question)
{
    auto out = site::json_of(question);
    for (const auto& m : question.messages)
        out["messages"].push_back({{"is_answer", m.is_answer}, {"writer", m.writer},
            {"html", plain_text_to_html(m.text)}, {"when", tr.format_time(m.written_at)}});
    out["seen"] = question.messages.size();
    out["beginning"] = excerpt_of(question.messages.front().text, 80);
    out["waits"] = question.waiting_since.has_value();
    out["is_answered"] = question.messages.back().is_answer;
    return out;
}

std::string excerpt_of(const std::string& text, std::size_t limit)
{
    return input::shorten(input::clean_text(text), limit);
}

} // namespace coursegate::web_gateway
