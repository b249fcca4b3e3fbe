// The page of one post, /admin/posts/{id}. All features have sections there, and show it when they reject a form.
#pragma once

#include "handlers/context.hpp"

#include "coursegate/async/task.hpp"
#include "coursegate/base/uuid.hpp"

#include <string>

namespace coursegate::publisher {

// With an `error`, the page shows this sentence and has the status 422. Throws `request_error` as load_visible_post()
// does.
async::task<http::response> show_post_page(
    const context& ctx, const visitor& viewer, base::uuid post_id, std::string error = {});

} // namespace coursegate::publisher
