#include "handlers/conversation/help_wording.hpp"

#include "domain/callback.hpp"
#include "handlers/conversation/wording.hpp"

#include "coursegate/input/link.hpp"

namespace coursegate::telegram_bot {

using texts::say;

button to_person(const texts::voice& v, std::int64_t course_id)
{
    return press(
        "✉️ " + v.text(say("Write to a person")), course_id == 0 ? "ask" : callback("ask", {course_id}));
}

std::string answer_html(std::string_view text)
{
    std::string out;
    while (!text.empty()) {
        const auto word = text.substr(0, std::max<std::size_t>(text.find_first_of(" \n"), 1));
        text.remove_prefix(word.size());
        const auto link = word.substr(std::min(word.find("http"), word.size()));
        const bool misleads = word.find("://") != word.npos && !input::is_honest_link(link);
        out += misleads ? escaped(word) : escaped_with_links(word);
    }
    return out;
}

message message_refused(const texts::voice& v, const gateway_answer& no)
{
    if (no.refusal() == "limit_reached")
        return {
            html(v, say("That is too many messages, so this one was not sent. Please write again tomorrow, "
                        "in a new question."))};
    if (no.refusal() == "invalid_value")
        return {html(
            v, say("This was not sent: a message may have up to 2000 characters. Please write it again."))};
    return {html(v, say("This question is gone, or you may not write in it."))};
}

} // namespace coursegate::telegram_bot
