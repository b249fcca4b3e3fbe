#include "domain/dump_file.hpp"

#include "coursegate/base/encoding.hpp"

#include <fmt/format.h>
#include <openssl/evp.h>

#include <istream>
#include <ostream>
#include <stdexcept>

namespace coursegate::ctl {
namespace {

constexpr std::string_view trailer_prefix = R"({"lines":)";

std::string format_trailer(std::int64_t lines, const std::string& digest)
{
    return fmt::format(R"({}{},"sha256":"{}"}})", trailer_prefix, lines, digest);
}

void check_openssl(int result)
{
    if (result != 1)
        throw std::runtime_error("OpenSSL failed: SHA-256");
}

} // namespace

struct running_digest::impl
{
    std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context{EVP_MD_CTX_new(), &EVP_MD_CTX_free};
};

running_digest::running_digest() : impl_(std::make_unique<impl>())
{
    check_openssl(EVP_DigestInit_ex(impl_->context.get(), EVP_sha256(), nullptr));
}

running_digest::~running_digest() = default;

void running_digest::update(std::string_view bytes)
{
    check_openssl(EVP_DigestUpdate(impl_->context.get(), bytes.data(), bytes.size()));
}

std::string running_digest::finish()
{
    std::string out(32, '\0');
    check_openssl(
        EVP_DigestFinal_ex(impl_->context.get(), reinterpret_cast<unsigned char*>(out.data()), nullptr));
    return base::to_hex(out);
}

void dump_writer::line(std::string_view json)
{
    digest_.update(json);
    digest_.update("\n");
    ++lines_;
    out_ << json << '\n';
}

void dump_writer::finish()
{
    out_ << format_trailer(lines_, digest_.finish()) << std::endl;
    if (!out_)
        throw std::runtime_error("could not finish writing the dump");
}

std::optional<std::string> dump_reader::line()
{
    std::string out;
    const bool has_more = static_cast<bool>(std::getline(in_, out));
    // a line without a newline was truncated
    if (!has_more || (in_.eof() && !out.starts_with(trailer_prefix)))
        throw std::runtime_error(fmt::format("the dump is truncated after {} lines", lines_));
    if (out.starts_with(trailer_prefix)) {
        if (out != format_trailer(lines_, digest_.finish()))
            throw std::runtime_error("the dump is modified or corrupt: checksum mismatch");
        return std::nullopt;
    }
    digest_.update(out);
    digest_.update("\n");
    ++lines_;
    return out;
}

} // namespace coursegate::ctl
