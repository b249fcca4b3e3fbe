// The image on which a post's poster is drawn.
#pragma once

#include "storage/editor/posts.hpp"

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/images/image_reencoding.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace coursegate::publisher {

inline constexpr images::limits image_limits{1600, 1600, 250 * 1024};

// Sets the image of a post. `jpeg` comes from images::reencode_as_jpeg(file, image_limits), which must not run on the
// event loop; an empty `jpeg` removes the image. The post gets its next revision and is a draft again. Returns false,
// and changes nothing, if the post is unknown, published or cancelled. The caller checks permissions.
bool store_background_image(
    db::transaction& tx, const base::uuid& post_id, std::string_view jpeg, bool is_ai_generated);

BOOST_DEFINE_ENUM_CLASS(image_source, author, model, show)

// What a poster is drawn on: the post's own image, else its show's poster.
struct poster_image
{
    base::uuid picture_id{};
    image_source source{};
    std::string jpeg; // empty unless `with_file`
};
std::optional<poster_image> find_background_image(db::transaction& tx, const post& post, bool with_file);

} // namespace coursegate::publisher
