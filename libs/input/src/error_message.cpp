#include "coursegate/input/error_message.hpp"

namespace coursegate::input {

std::string error_message::in_english() const
{
    auto out = text;
    for (const auto& [name, value] : values) {
        const auto placeholder = "{" + name + "}";
        if (const auto pos = out.find(placeholder); pos != out.npos)
            out.replace(pos, placeholder.size(), value);
    }
    return out;
}

} // namespace coursegate::input
