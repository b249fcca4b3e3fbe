// The subset of Mustache that our templates use, filled directly from JSON or from C++ objects: {{name}},
// {{{name}}} (unescaped), {{a.b}}, {{.}}, {{#section}}, {{^inverted}}, {{! comments}}. Kainjow Mustache was
// too slow for the dashboard: it copies all data first and writes a page in many small parts.
#pragma once

#include <nlohmann/json_fwd.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace coursegate::site {

// Immutable after construction: any thread may fill it.
class mustache
{
public:
    enum class escaping
    {
        html,
        none, // for plain text
    };
    // Throws std::invalid_argument that says what is wrong with the source.
    explicit mustache(std::string_view source, escaping mode = escaping::html);

    // The value of a name. Texts and pointed-to objects must live until the page is written.
    class fields;
    class list;
    using value = std::variant<std::monostate, bool, std::int64_t, std::string_view, const nlohmann::json*,
        const fields*, const list*>;

    // An object that resolves names. A page of fifty lessons is filled from the lessons themselves, because
    // converting them to JSON first took longer than writing the page.
    class fields
    {
    public:
        virtual ~fields() = default;
        virtual value find(std::string_view name) const = 0; // monostate for a name it does not have
    };
    // A list; a section is repeated for each element.
    class list
    {
    public:
        virtual ~list() = default;
        virtual bool is_empty() const = 0;
        virtual void each(const std::function<void(value)>& write) const = 0;
    };

    // The scopes in which names are looked up, the last scope first. A section appends its own scope.
    using scopes = std::vector<value>;

    // monostate, false, an empty text, an empty list and a missing name count as false: their sections are
    // left out.
    std::string render(scopes data) const;

private:
    struct part
    {
        enum class kind
        {
            text,
            value,
            markup, // an unescaped value
            section,
            inverted,
        } type;
        std::string text{};              // for kind::text
        std::vector<std::string> path{}; // for all other kinds: {{asset.site_css}}; empty: {{.}}
        std::size_t end = 0;             // for a section: the index of the first part after it
    };
    static value find(const scopes& stack, const std::vector<std::string>& path);
    void render_range(std::size_t from, std::size_t to, scopes& stack, std::string& out) const;

    std::vector<part> parts_;
    escaping escaping_;
};

// & < > " ' as entities.
void append_html(std::string& out, std::string_view text);

} // namespace coursegate::site
