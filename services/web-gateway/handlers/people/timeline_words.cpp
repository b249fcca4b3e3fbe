#include "handlers/people/timeline_words.hpp"

#include "handlers/operations/audit_words.hpp"
#include "handlers/student/dashboard.hpp"

#include "coursegate/events/titles.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::string in_words(const page_words& words, const std::string& what)
{
    if (const auto title = events::title_of(what); !title.empty())
        return words.text(title);
    return deed_in_words(words, what);
}

} // namespace

nlohmann::json happened(const page_words& words, const timeline_item& i)
{
    nlohmann::json out;
    out["what"] = in_words(words, i.what);
    out["when"] = words.moment(i.at);
    out["lesson"] = !i.lesson_title.empty() ? i.lesson_title
                    : i.lesson_id           ? std::to_string(*i.lesson_id)
                    : i.lessons > 1         ? words.plural(say("{n} lesson"), say("{n} lessons"), i.lessons)
                                            : std::string();
    if (i.access_until)
        out["lesson"] = words.text(say("last day {date}"), {{"date", words.last_day(*i.access_until)}});
    out["who"] = name_or_email("", i.who);
    out["why"] = reason_in_words(words, i.why);
    return out;
}

} // namespace coursegate::web_gateway
