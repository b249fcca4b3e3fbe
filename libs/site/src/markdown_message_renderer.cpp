#include "coursegate/site/markdown_message.hpp"

#include "coursegate/base/bidi_controls.hpp"
#include "coursegate/site/markdown.hpp"

#include <algorithm>
#include <utility>

namespace coursegate::site {
namespace {

std::string escaped_for_telegram(std::string_view text)
{
    std::string out;
    for (std::size_t pos = 0; pos < text.size(); ++pos) {
        const char c = text[pos];
        if (const auto mark = base::bidi_control_length(text, pos))
            pos += mark - 1;
        else
            out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : text.substr(pos, 1);
    }
    return out;
}

// Keeps a tag open for as long as spans need it, across lines too, so the tags are always well nested.
class message_writer
{
public:
    void write(std::string_view line_break, const text_span& span)
    {
        if (span.url != url_)
            change_link(span.url);
        const auto span_tags = tags_of(span);
        while (std::ranges::mismatch(open_, span_tags).in1 != open_.end()) {
            out_.html += "</" + open_.back().substr(0, open_.back().find(' ')) + ">";
            open_.pop_back();
        }
        out_.html += line_break;
        while (open_.size() < span_tags.size())
            out_.html += "<" + open_.emplace_back(span_tags[open_.size()]) + ">";
        out_.html += escaped_for_telegram(span.text);
        out_.plain.append(line_break).append(span.text);
        label_ += span.text;
    }

    rendered_message finish() &&
    {
        write("", {});
        return std::move(out_);
    }

private:
    void change_link(const std::string& next)
    {
        const bool is_email = url_.starts_with("mailto:");
        const auto address = is_email ? url_.substr(url_.find(':') + 1) : url_;
        if ((is_link_ || is_email) && label_ != address && label_ != url_) {
            out_.plain += " (" + address + ")";
            if (is_email) // Telegram finds the address in the text
                out_.html += " (" + escaped_for_telegram(address) + ")";
        }
        url_ = next;
        is_link_ = is_web_url(url_);
        label_.clear();
    }

    // From the outermost. Telegram combines code with no other inline style.
    std::vector<std::string> tags_of(const text_span& span) const
    {
        std::vector<std::string> out;
        if (span.is_quoted)
            out.emplace_back("blockquote");
        if (span.is_code_block)
            out.emplace_back("pre");
        if (is_link_)
            out.push_back("a href=\"" + escaped_for_telegram(url_) + '"');
        else if (!span.language.empty())
            out.push_back("code class=\"language-" + span.language + '"');
        else if (span.is_code && !span.is_code_block)
            out.emplace_back("code");
        if (span.is_bold && !span.is_code)
            out.emplace_back("b");
        if (span.is_italic && !span.is_code)
            out.emplace_back("i");
        return out;
    }

    rendered_message out_;
    std::vector<std::string> open_;
    std::string url_, label_;
    bool is_link_ = false;
};

} // namespace

rendered_message render_message(const std::vector<text_line>& lines)
{
    message_writer writer;
    for (const auto& line : lines) {
        std::string_view line_break = &line == &lines.front() ? "" : "\n";
        if (line.empty())
            writer.write(line_break, {});
        for (const auto& span : line)
            writer.write(std::exchange(line_break, ""), span);
    }
    return std::move(writer).finish();
}

std::string markdown_to_text(std::string_view text)
{
    return render_message(parse_message(text)).plain;
}

} // namespace coursegate::site
