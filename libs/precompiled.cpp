// The template instantiations that the precompiled header declares.
#include "precompiled.hpp"

using nlohmann::json;

namespace {
json parse_text(std::string_view text, const json::parser_callback_t& heard, bool throws, bool comments)
{
    return json::parse(text.data(), text.data() + text.size(), heard, throws, comments);
}
} // namespace

#define COURSEGATE_PARSE(TEXT)                                                                               \
    template <>                                                                                              \
    template <>                                                                                              \
    json json::parse(TEXT text, parser_callback_t heard, bool throws, bool comments)                         \
    {                                                                                                        \
        return parse_text(text, heard, throws, comments);                                                    \
    }
COURSEGATE_PARSE(const std::string&)
COURSEGATE_PARSE(std::string&)
COURSEGATE_PARSE(std::string&&)
COURSEGATE_PARSE(const std::string_view&)
COURSEGATE_PARSE(std::string_view&)
COURSEGATE_PARSE(std::string_view&&)

template <>
std::string json::dump(int indent, char filler, bool ascii, error_handler_t broken_text) const
{
    std::string text;
    nlohmann::detail::serializer<json> writer(
        nlohmann::detail::output_adapter<char>(text), filler, broken_text);
    writer.dump(*this, indent >= 0, ascii, indent >= 0 ? static_cast<unsigned>(indent) : 0);
    return text;
}

#define COURSEGATE_TEMPLATE template
#include "precompiled_templates.hpp"
