#include "coursegate/http/gzip.hpp"

#include "inflate.hpp"

#include <zlib.h>

#include <new>

namespace coursegate::http {

std::string gzip(std::string_view body, gzip_for usage)
{
    constexpr int as_gzip = 16 + MAX_WBITS;
    constexpr int memory = 8; // zlib's default
    const int effort = usage == gzip_for::many ? Z_BEST_COMPRESSION : Z_BEST_SPEED;
    z_stream stream{};
    if (deflateInit2(&stream, effort, Z_DEFLATED, as_gzip, memory, Z_DEFAULT_STRATEGY) != Z_OK)
        throw std::bad_alloc();
    std::string out(deflateBound(&stream, static_cast<uLong>(body.size())), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(body.data()));
    stream.avail_in = static_cast<uInt>(body.size());
    stream.next_out = reinterpret_cast<Bytef*>(out.data());
    stream.avail_out = static_cast<uInt>(out.size());
    deflate(&stream, Z_FINISH); // `out` is large enough for a single call
    out.resize(stream.total_out);
    deflateEnd(&stream);
    return out;
}

std::optional<std::string> gunzip(std::string_view packed, std::size_t limit)
{
    inflate stream;
    std::string out;
    if (packed.empty() || stream.decompress_chunk(packed, out, limit) != inflate::outcome::ok ||
        !stream.is_complete())
        return std::nullopt;
    return out;
}

bool accepts_gzip(std::string_view accept_encoding)
{
    const auto at = accept_encoding.find("gzip");
    return at != accept_encoding.npos && !accept_encoding.substr(at).starts_with("gzip;q=0");
}

} // namespace coursegate::http
