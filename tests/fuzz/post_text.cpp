#include "target.hpp"

#include "coursegate/site/markdown_message.hpp"

using namespace coursegate;

// A post's text, as an author or a language model has written it. Telegram rejects a post whose tags don't pair up.
void fuzz(std::string_view bytes)
{
    const auto html = site::render_message(site::parse_message(bytes)).html;
    std::vector<std::string> open;
    for (auto at = html.find('<'); at != html.npos; at = html.find('<', at + 1)) {
        const auto name = html.substr(at + 1, html.find_first_of(" >", at) - at - 1);
        if (!name.starts_with('/')) {
            open.push_back(name);
            continue;
        }
        must(!open.empty() && open.back() == name.substr(1), "a tag closes the last open one");
        open.pop_back();
    }
    must(open.empty(), "a message closes its tags");
}
