#include "handlers/people/undo_lesson_access.hpp"

#include "domain/errors.hpp"
#include "domain/sign_in/session.hpp"
#include "domain/user.hpp"
#include "handlers/middleware/staff_auth.hpp"

#include "coursegate/site/page_form.hpp"
#include "coursegate/site/request_reader.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

std::string describe_batch(const page_translator& tr, const undoable_batch& batch)
{
    const values args{{"whom", name_or_email("", batch.email)}, {"when", tr.time_ago(batch.at)}};
    if (!batch.opens)
        return tr.plural(msg("{n} lesson was locked manually for {whom}, {when}."),
            msg("{n} lessons were locked manually for {whom}, {when}."), batch.lessons, args);
    auto out = tr.plural(msg("{n} lesson was unlocked manually for {whom}, {when}."),
        msg("{n} lessons were unlocked manually for {whom}, {when}."), batch.lessons, args);
    if (batch.is_course_paused)
        out += " " + tr.text(msg("New videos play only after you resume the course."));
    else if (batch.lacks_video)
        out += " " + tr.text(msg("A lesson without a video has nothing to play until you add one."));
    return out;
}

} // namespace

nlohmann::json undoable_batches_json(const page_translator& tr, const std::vector<undoable_batch>& all)
{
    auto out = nlohmann::json::array();
    for (const auto& batch : all) {
        nlohmann::json item;
        item["batch_id"] = base::to_string(batch.batch_id);
        item["what_was_done"] = describe_batch(tr, batch);
        out.push_back(std::move(item));
    }
    return out;
}

// A crash before COMMIT undoes nothing; after COMMIT boomstream-grant gets the request. Pressed twice or too
// late, there is nothing to undo, and the page shows the current state.
async::task<http::response> undo_form(gateway& app, http::request& request, const visitor& viewer)
{
    const auto id = path_uuid(request, "id");
    auto submitted = submitted_form(request);
    const auto from = safe_redirect_path(submitted.text("from"));
    submitted.reject_unread_fields();
    const auto by = viewer.as_actor(request);
    bool is_done = true;
    auto body = [&](db::transaction& tx) { undo_access_batch(tx, by, rights_of(viewer), id); };
    try {
        co_await app.db.transact(body);
    }
    catch (const request_error& error) {
        if (error.kind() != error_kind::not_found)
            throw;
        is_done = false;
    }
    co_return http::response::redirect(from + (is_done ? "?done=undone" : ""));
}

} // namespace coursegate::web_gateway
