#include "mime_parts.hpp"

#include "coursegate/mail/layout.hpp"

#include <stdexcept>

namespace coursegate::mail {
namespace {

// A failed allocation ends here, too: libcurl rejects a null part.
void require_ok(CURLcode code)
{
    if (code != CURLE_OK)
        throw std::runtime_error(std::string("could not build the email: ") + curl_easy_strerror(code));
}

curl_mimepart* add_part(multipart& parent, const std::string& content, const char* type, const char* encoding)
{
    auto* const part = curl_mime_addpart(parent.parts.get());
    require_ok(curl_mime_data(part, content.data(), content.size()));
    require_ok(curl_mime_type(part, type));
    require_ok(curl_mime_encoder(part, encoding));
    return part;
}

void add_text(multipart& parent, const std::string& text, const char* type)
{
    std::string with_crlf;
    for (const char c : text)
        if (c != '\r')
            with_crlf += c == '\n' ? "\r\n" : std::string_view(&c, 1);
    add_part(parent, with_crlf, type, "quoted-printable");
}

void add_image(multipart& parent, const std::string& png, const std::string& content_id)
{
    auto* const part = add_part(parent, png, "image/png", "base64");
    auto headers = make_string_list({"Content-ID: <" + content_id + ">", "Content-Disposition: inline"});
    require_ok(curl_mime_headers(part, headers.release(), 1));
}

void add_attachment(multipart& parent, const attachment& file)
{
    const auto* const type = file.name.ends_with(".pdf")   ? "application/pdf"
                             : file.name.ends_with(".ics") ? "text/calendar; charset=utf-8"
                                                           : "application/octet-stream";
    require_ok(curl_mime_filename(add_part(parent, file.content, type, "base64"), file.name.c_str()));
}

void add_nested(multipart& parent, multipart inner)
{
    auto* const part = curl_mime_addpart(parent.parts.get());
    require_ok(curl_mime_type(part, inner.type.c_str()));
    require_ok(curl_mime_subparts(part, inner.parts.release()));
}

} // namespace

string_list make_string_list(const std::vector<std::string>& all)
{
    string_list out(nullptr, &curl_slist_free_all);
    for (const auto& element : all) {
        auto* const head = curl_slist_append(out.get(), element.c_str());
        if (head == nullptr)
            throw std::bad_alloc();
        if (!out)
            out.reset(head);
    }
    return out;
}

multipart build_mime(CURL* curl, const email_message& email, const std::string& site_url)
{
    const auto make = [&](const char* type) {
        return multipart{type, {curl_mime_init(curl), &curl_mime_free}};
    };
    const auto body = render_body(email, site_url);
    auto versions = make("multipart/alternative");
    auto related = make("multipart/related; type=\"text/html\"");
    add_text(versions, body.text, "text/plain; charset=utf-8");
    add_text(email.images.empty() ? versions : related, body.html, "text/html; charset=utf-8");
    for (std::size_t i = 0; i < email.images.size(); ++i)
        add_image(related, email.images[i].png, image_content_id(email, i));
    if (!email.images.empty())
        add_nested(versions, std::move(related));
    if (email.attachments.empty())
        return versions;
    auto mixed = make("multipart/mixed");
    add_nested(mixed, std::move(versions));
    for (const auto& file : email.attachments)
        add_attachment(mixed, file);
    return mixed;
}

} // namespace coursegate::mail
