#include "coursegate/base/error.hpp"

#include "coursegate/base/result.hpp"

namespace coursegate::base {

namespace {

class category final : public std::error_category
{
public:
    const char* name() const noexcept override { return "coursegate.base"; }
    std::string message(int code) const override
    {
        switch (static_cast<errc>(code)) {
        case errc::malformed:
            return "malformed text";
        case errc::unknown_key:
            return "encrypted with a key that is not in SECRET_KEY";
        case errc::not_authentic:
            return "the encrypted value was modified or belongs to another context";
        }
        return "unknown error " + std::to_string(code);
    }
};

} // namespace

const std::error_category& base_category() noexcept
{
    static const category instance;
    return instance;
}

std::error_code make_error_code(errc code) noexcept
{
    return {static_cast<int>(code), base_category()};
}

void throw_exception_from_error(const error& failure, const boost::source_location&)
{
    throw std::system_error(failure.code, failure.detail);
}

} // namespace coursegate::base
