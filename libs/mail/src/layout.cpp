#include "coursegate/mail/layout.hpp"

#include "coursegate/base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>

namespace coursegate::mail {
namespace {

using lines = std::vector<std::string_view>;

// Mail programs drop style sheets, and Outlook needs tables. The colors and sizes are those of the site's base.css.
constexpr auto page_html = R"(<!doctype html>
<html lang="{language}"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>{subject}</title></head>
<body style="margin:0;padding:12px;background:#f6f7f9">
<table role="presentation" align="center" width="560" cellspacing="0" style="width:100%;max-width:560px;table-layout:fixed;
font:15px/1.5 Inter,'Segoe UI',Roboto,Helvetica,Arial,sans-serif;color:#141a26;word-wrap:break-word">
<tr><td style="padding:16px 24px;font-size:17px;font-weight:600">{school}</td></tr>
<tr><td style="padding:24px 24px 8px;background:#fff;border:1px solid #e3e6ec;border-top:4px solid {accent};
border-radius:12px">
<h1 style="margin:0 0 16px;font-size:24px;line-height:1.25;letter-spacing:-.025em">{subject}</h1>
{body}</td></tr>
<tr><td style="padding:4px 24px;font-size:13px;color:#586377">{footer}</td></tr>
</table></body></html>
)";
constexpr auto button_html = R"(<table role="presentation" cellspacing="0" style="margin:24px 0"><tr>
<td bgcolor="{}" style="border-radius:8px;mso-padding-alt:12px 24px"><a style="display:block;padding:12px 24px;color:{};
font-weight:600;text-decoration:none" href="{}">{}</a></td></tr></table>
)";
constexpr auto image_html =
    R"(<p style="padding:16px 8px;border:1px solid #e3e6ec;border-radius:12px;text-align:center">
<img src="cid:{}" alt="" width="260" style="max-width:100%"><br>{}</p>
)";
// Messages may quote program code, whose indentation matters.
constexpr auto paragraph_html = "<p style=\"white-space:pre-wrap\">{}</p>\n";
constexpr auto code_html =
    R"(<p style="font-size:32px;font-weight:bold;letter-spacing:4px;margin:16px 0">{}</p>
)";

std::string escaped(std::string_view text)
{
    std::string out;
    for (const char c : text)
        out += c == '&'   ? "&amp;"
               : c == '<' ? "&lt;"
               : c == '>' ? "&gt;"
               : c == '"' ? "&quot;"
                          : std::string_view(&c, 1);
    return out;
}

// Returns the parts that are not empty, without line breaks around them.
lines split_text(std::string_view text, std::string_view separator)
{
    lines out;
    for (std::size_t at = 0, end = 0; at < text.size(); at = end + separator.size()) {
        end = std::min(text.find(separator, at), text.size());
        if (const auto part = base::trimmed(text.substr(at, end - at), "\r\n"); !part.empty())
            out.push_back(part);
    }
    return out;
}

std::string link_html(std::string_view label, std::string_view url)
{
    return fmt::format(R"(<a style="color:inherit" href="{}">{}</a>)", escaped(url), escaped(label));
}

// A URL that is not ASCII stays text: callers put an invisible character into those that strangers have typed.
std::string line_html(std::string_view line)
{
    std::string out;
    const auto* end_of_last = line.data();
    for (const auto word : split_text(line, " ")) {
        out.append(end_of_last, word.data());
        end_of_last = word.data() + word.size();
        const auto url = word.substr(0, word.find_last_not_of(".,;:!?)") + 1);
        const bool is_url = (url.starts_with("https://") || url.starts_with("http://")) &&
                            std::ranges::all_of(url, [](char c) { return c > ' ' && c < 0x7f; });
        out += is_url ? link_html(url, url) + escaped(word.substr(url.size())) : escaped(word);
    }
    return out;
}

// Empty unless a link to the site begins in this line.
std::string_view link_label(const lines& all, std::size_t index, const std::string& site_url)
{
    const bool is_link = !site_url.empty() && index + 1 < all.size() && all[index].ends_with(':') &&
                         all[index + 1].starts_with(site_url + "/") &&
                         all[index + 1].find(' ') == std::string_view::npos;
    return is_link ? all[index].substr(0, all[index].size() - 1) : "";
}

std::string paragraphs_html(std::string_view text, const std::string& site_url)
{
    std::string out;
    for (const auto paragraph : split_text(text, "\n\n")) {
        const auto all = split_text(paragraph, "\n");
        std::string html;
        for (std::size_t at = 0; at < all.size(); ++at) {
            const auto label = link_label(all, at, site_url);
            html += at == 0 ? "" : "<br>";
            html += label.empty() ? line_html(all[at]) : link_html(label, all[++at]);
        }
        const bool is_code =
            paragraph.size() >= 6 && paragraph.find_first_not_of("0123456789") == paragraph.npos;
        out += is_code ? fmt::format(code_html, html) : fmt::format(paragraph_html, html);
    }
    return out;
}

struct text_sections
{
    std::string_view before{}, label{}, url{}, after{}, footer{}; // around the main action, if there is one
};

text_sections split_sections(std::string_view text, const std::string& site_url)
{
    const auto body = text.substr(0, text.rfind(footer_separator));
    text_sections out{.before = body};
    for (const auto paragraph : split_text(body, "\n\n")) {
        const auto all = split_text(paragraph, "\n");
        if (const auto label = link_label(all, 0, site_url); all.size() == 2 && !label.empty())
            out = {{body.data(), paragraph.data()}, label, all[1], {paragraph.end(), body.end()}};
    }
    if (body.size() < text.size())
        out.footer = text.substr(body.size() + std::string_view(footer_separator).size());
    return out;
}

// Black or white, whichever has more contrast with "#rrggbb" by its approximate luminance.
const char* text_colour_on(const std::string& colour)
{
    const auto channel = [&](std::size_t at) {
        return std::pow(std::stoi(colour.substr(at, 2), nullptr, 16) / 255.0, 2.2);
    };
    return 0.2126 * channel(1) + 0.7152 * channel(3) + 0.0722 * channel(5) > 0.18 ? "#000" : "#fff";
}

} // namespace

std::string image_content_id(const email_message& email, std::size_t index)
{
    return fmt::format("image{}@{}", index + 1, email.id);
}

email_body render_body(const email_message& email, const std::string& site_url)
{
    const auto [before, label, url, after, footer] = split_sections(email.text, site_url);
    const auto accent = email.accent.empty() ? "#1a56c4" : email.accent;
    auto text = email.subject + "\n";
    if (const auto opening = base::trimmed(before, "\r\n"); !opening.empty())
        text += fmt::format("\n{}\n", opening);
    auto html = paragraphs_html(before, site_url);
    for (std::size_t i = 0; i < email.images.size(); ++i) {
        const auto& image = email.images[i];
        text += link_paragraph(image.caption, image.url);
        html += fmt::format(image_html, image_content_id(email, i), link_html(image.caption, image.url));
    }
    if (!url.empty()) {
        text += fmt::format("\n{}:\n{}{}", label, url, after);
        html += fmt::format(button_html, accent, text_colour_on(accent), escaped(url), escaped(label));
    }
    return {fmt::format("{}{}{}\n{}", text, footer_separator, email.school, footer),
        fmt::format(page_html, fmt::arg("language", escaped(email.language)), fmt::arg("accent", accent),
            fmt::arg("subject", escaped(email.subject)), fmt::arg("school", escaped(email.school)),
            fmt::arg("body", html + paragraphs_html(after, site_url)),
            fmt::arg("footer", paragraphs_html(footer, site_url)))};
}

} // namespace coursegate::mail
