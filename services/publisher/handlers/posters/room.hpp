// The room of posters: serves a post's poster, and takes the picture on which it is drawn.
#pragma once

#include "handlers/context.hpp"
#include "storage/editor/posts.hpp"

#include <nlohmann/json_fwd.hpp>

namespace coursegate::publisher {

void wire_posters(wiring& w);

// Sets data["picture"] for post_picture.part.html.
void add_posters_data(
    db::transaction& tx, const context& d, const post& p, const visitor& who, nlohmann::json& data);

} // namespace coursegate::publisher
