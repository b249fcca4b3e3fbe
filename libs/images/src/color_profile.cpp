#include "color_profile.hpp"

#include "codecs.hpp"

#include <lcms2.h>

namespace coursegate::images {
namespace {

// Null if the profile is unusable.
std::shared_ptr<void> make_srgb_transform(std::string_view profile, cmsUInt32Number pixel_format)
{
    if (profile.empty() || profile.size() > max_profile_bytes)
        return nullptr;
    using handle = std::unique_ptr<void, decltype(&cmsCloseProfile)>;
    const handle from(
        cmsOpenProfileFromMem(profile.data(), static_cast<cmsUInt32Number>(profile.size())), cmsCloseProfile);
    const handle srgb(cmsCreate_sRGBProfile(), cmsCloseProfile);
    if (!from || !srgb)
        return nullptr;
    // These rare tags hold any number of processing steps, so the file would choose the cost.
    for (const auto tag : {cmsSigDToB0Tag, cmsSigDToB1Tag, cmsSigBToD0Tag, cmsSigBToD1Tag})
        if (cmsIsTag(from.get(), tag))
            return nullptr;
    auto* const transform =
        cmsCreateTransform(from.get(), pixel_format, srgb.get(), TYPE_RGBA_8, INTENT_PERCEPTUAL, 0);
    return transform ? std::shared_ptr<void>(transform, cmsDeleteTransform) : nullptr;
}

// Leaves each pixel's fourth byte as it is.
void transform_in_place(void* transform, std::span<std::uint8_t> pixels)
{
    cmsDoTransform(
        transform, pixels.data(), pixels.data(), static_cast<cmsUInt32Number>(pixels.size() / channels));
}

} // namespace

bitmap to_srgb(bitmap image, std::string_view profile)
{
    if (const auto transform = make_srgb_transform(profile, TYPE_RGBA_8))
        transform_in_place(transform.get(), image.rgba);
    return image;
}

cmyk_converter::cmyk_converter(std::string_view profile)
    : transform_(make_srgb_transform(profile, TYPE_CMYK_8_REV))
{}

void cmyk_converter::to_rgba(std::span<std::uint8_t> pixels) const
{
    if (transform_)
        transform_in_place(transform_.get(), pixels);
    for (auto *pixel = pixels.data(), *end = pixel + pixels.size(); pixel < end; pixel += channels) {
        if (!transform_)
            for (int c = 0; c < 3; ++c)
                pixel[c] = static_cast<std::uint8_t>(pixel[c] * pixel[3] / 255);
        pixel[3] = 255;
    }
}

} // namespace coursegate::images
