#include "admission.hpp"
#include "codecs.hpp"
#include "color_profile.hpp"
#include "orientation.hpp"

#include <png.h>

namespace coursegate::images {
namespace {

// One compressed byte can inflate to a thousand, so libpng reads nothing that the pixels don't need.
class png_reader
{
public:
    explicit png_reader(std::string_view file) : unread_(file), allowed_bytes_(file.size()) {}
    ~png_reader() { png_destroy_read_struct(&png_, &info_, nullptr); }
    png_reader(const png_reader&) = delete;
    png_reader& operator=(const png_reader&) = delete;

    dimensions read_header()
    {
        png_ = png_create_read_struct(PNG_LIBPNG_VER_STRING, this, on_error, on_warning);
        info_ = png_create_info_struct(png_);
        if (!info_)
            throw std::bad_alloc();
        png_set_read_fn(png_, this, on_read);
        png_set_user_limits(png_, PNG_UINT_31_MAX, PNG_UINT_31_MAX); // admit_image() gives the better reason
        constexpr png_byte needed_chunks[] = "iCCP\0gAMA\0eXIf";
        png_set_keep_unknown_chunks(png_, PNG_HANDLE_CHUNK_NEVER, nullptr, -1);
        png_set_keep_unknown_chunks(png_, PNG_HANDLE_CHUNK_AS_DEFAULT, needed_chunks, 3);
        png_read_info(png_, info_);
        return {static_cast<int>(png_get_image_width(png_, info_)),
            static_cast<int>(png_get_image_height(png_, info_))};
    }

    std::string_view exif() const
    {
        png_bytep bytes = nullptr;
        png_uint_32 size = 0;
        png_get_eXIf_1(png_, info_, &size, &bytes);
        return {reinterpret_cast<const char*>(bytes), size};
    }

    bitmap read_pixels(dimensions stored, dimensions size)
    {
        request_rgba();
        scaler small(stored, size);
        if (png_get_interlace_type(png_, info_) == PNG_INTERLACE_NONE)
            read_pass(small, stored, {0, 1}, {0, 1});
        else
            for (int pass = 0; pass < PNG_INTERLACE_ADAM7_PASSES; ++pass)
                read_pass(small, stored, {PNG_PASS_START_COL(pass), PNG_PASS_COL_OFFSET(pass)},
                    {PNG_PASS_START_ROW(pass), PNG_PASS_ROW_OFFSET(pass)});
        return to_srgb(small.result(), profile());
    }

private:
    struct stride
    {
        int first;
        int step;
    };

    std::string_view profile() const
    {
        png_charp name = nullptr;
        int compression = 0;
        png_bytep bytes = nullptr;
        png_uint_32 size = 0;
        png_get_iCCP(png_, info_, &name, &compression, &bytes, &size);
        return {reinterpret_cast<const char*>(bytes), size};
    }

    void request_rgba()
    {
        png_set_expand(png_);
        png_set_scale_16(png_);
        png_set_gray_to_rgb(png_);
        png_set_add_alpha(png_, 0xFFFF, PNG_FILLER_AFTER);
        if (double gamma = 0; profile().empty() && png_get_gAMA(png_, info_, &gamma) != 0)
            png_set_gamma(png_, PNG_DEFAULT_sRGB, gamma);
        png_read_update_info(png_, info_);
    }

    void read_pass(scaler& small, dimensions stored, stride columns, stride rows)
    {
        if (columns.first >= stored.width)
            return;
        std::vector<std::uint8_t> row(png_get_rowbytes(png_, info_));
        for (int y = rows.first; y < stored.height; y += rows.step) {
            allowed_bytes_ = 3 * row.size() + 65'536; // with the last row, libpng inflates all surplus data
            png_read_row(png_, row.data(), nullptr);
            small.add_row(row.data(), static_cast<std::size_t>(y), static_cast<std::size_t>(columns.first),
                static_cast<std::size_t>(columns.step));
        }
    }

    static void on_read(png_structp png, png_bytep buffer, std::size_t size)
    {
        auto& self = *static_cast<png_reader*>(png_get_io_ptr(png));
        if (size > self.unread_.size() || size > self.allowed_bytes_)
            throw refusal{errc::broken};
        self.unread_.remove_prefix(self.unread_.copy(reinterpret_cast<char*>(buffer), size));
        self.allowed_bytes_ -= size;
    }

    [[noreturn]] static void on_error(png_structp, png_const_charp) { throw refusal{errc::broken}; }

    static void on_warning(png_structp png, png_const_charp)
    {
        if (--static_cast<png_reader*>(png_get_error_ptr(png))->warnings_left_ < 0)
            throw refusal{errc::broken};
    }

    std::string_view unread_;
    std::size_t allowed_bytes_;
    int warnings_left_ = 20; // each may stand for a profile that was inflated and dropped
    png_structp png_ = nullptr;
    png_infop info_ = nullptr;
};

} // namespace

bitmap decode_png(std::string_view file, const limits& bounds)
{
    png_reader reader(file);
    const auto stored = reader.read_header();
    const orientation rotation(reader.exif());
    const auto size = rotation.scaled_size(stored, bounds);
    // Interlaced and 16-bit files are read by rows, too.
    const auto admission = admit_image(stored, size, /*decoder_bytes=*/0);
    return rotation.make_upright(reader.read_pixels(stored, size));
}

} // namespace coursegate::images
