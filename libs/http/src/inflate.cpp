#include "inflate.hpp"

#include <zlib.h>

#include <algorithm>
#include <new>

namespace coursegate::http {

struct inflate::state
{
    z_stream stream{};
};

inflate::inflate() : state_(std::make_unique<state>())
{
    if (inflateInit2(&state_->stream, 16 + MAX_WBITS) != Z_OK) // 16: gzip, not zlib
        throw std::bad_alloc();
}

inflate::~inflate()
{
    inflateEnd(&state_->stream);
}

inflate::outcome inflate::decompress_chunk(std::string_view bytes, std::string& out, std::size_t limit)
{
    auto& stream = state_->stream;
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(bytes.data()));
    stream.avail_in = static_cast<uInt>(bytes.size());
    started_ = started_ || !bytes.empty();
    for (;;) {
        if (ended_) {
            // A gzip body may be several streams one after another.
            if (stream.avail_in == 0)
                return outcome::ok;
            ended_ = false;
            if (inflateReset(&stream) != Z_OK)
                return outcome::broken;
        }
        const auto before = out.size();
        const auto capacity =
            std::min(std::clamp<std::size_t>(bytes.size() * 4, 4 * 1024, 256 * 1024), limit - before + 1);
        out.resize(before + capacity);
        stream.next_out = reinterpret_cast<Bytef*>(out.data() + before);
        stream.avail_out = static_cast<uInt>(capacity);
        const int code = ::inflate(&stream, Z_NO_FLUSH);
        out.resize(before + capacity - stream.avail_out);
        if (out.size() > limit)
            return outcome::too_large;
        if (code == Z_STREAM_END)
            ended_ = true;
        else if (code != Z_OK && code != Z_BUF_ERROR)
            return outcome::broken;
        else if (stream.avail_out > 0) // zlib has produced all the output for this input
            return stream.avail_in == 0 ? outcome::ok : outcome::broken;
    }
}

} // namespace coursegate::http
