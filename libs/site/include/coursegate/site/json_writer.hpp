// Writes JSON member by member, for responses so frequent that building a tree of values first would be most
// of the work.
#pragma once

#include <concepts>
#include <optional>
#include <string>
#include <string_view>

namespace coursegate::site {

// Texts must be UTF-8, as all texts from the database are.
class json_writer
{
public:
    const std::string& text() const { return out_; }

    void begin_object() { begin('{'); }
    void end_object() { out_ += '}'; }
    void begin_list() { begin('['); }
    void end_list() { out_ += ']'; }

    void name(std::string_view key)
    {
        value(key);
        out_ += ':';
    }
    template <class T>
    void member(std::string_view key, const T& content)
    {
        name(key);
        value(content);
    }

    void value(std::string_view text);
    void value(std::nullopt_t) { append_raw_value("null"); }
    template <std::same_as<bool> B>
    void value(B content)
    {
        append_raw_value(content ? "true" : "false");
    }
    template <std::integral I>
        requires(!std::same_as<I, bool>)
    void value(I content)
    {
        append_raw_value(std::to_string(content));
    }
    template <class T>
    void value(const std::optional<T>& content)
    {
        if (content)
            value(*content);
        else
            value(std::nullopt);
    }

private:
    // Puts a comma before every value but the first.
    void write_separator()
    {
        if (!out_.empty() && out_.back() != '{' && out_.back() != '[' && out_.back() != ':')
            out_ += ',';
    }
    void begin(char bracket)
    {
        write_separator();
        out_ += bracket;
    }
    void append_raw_value(std::string_view plain)
    {
        write_separator();
        out_ += plain;
    }

    std::string out_;
};

} // namespace coursegate::site
