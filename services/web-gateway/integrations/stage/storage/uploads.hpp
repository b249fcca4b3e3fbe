// An author's request to put the recording of a live stream into a lesson. stage reads the request and sends the file.
#pragma once

#include "coursegate/base/enums.hpp"
#include "coursegate/base/uuid.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/actor.hpp"

#include <cstdint>
#include <optional>
#include <string>

namespace coursegate::web_gateway {

struct recording_upload
{
    base::uuid show_id{};
    std::int64_t course_id = 0;
    std::int64_t lesson_id = 0;
    std::string title;
    // Names the recording's version, so Boomstream can be asked whether it has the file.
    std::string file_title;
    bool is_asked = false;    // the recording is being uploaded, or in a lesson
    bool is_overdue = false;  // sent ten minutes ago, so Boomstream should list the file by now
    bool is_given_up = false; // a day has passed since it was sent
};

// nullopt: the course has no such show with a ready recording.
std::optional<recording_upload> recording_to_upload(
    db::transaction& tx, std::int64_t course_id, const base::uuid& show_id, std::int64_t lesson_id);

// Changes nothing while another upload of the show waits. Without `upload_url` no file is sent.
void request_upload(db::transaction& tx, const site::actor& by, const recording_upload& upload,
    const std::optional<std::string>& upload_url);

// Claims an upload that stage has finished sending, so that one instance polls Boomstream for it. It is due again after
// 30 seconds.
std::optional<recording_upload> claim_sent_upload(db::transaction& tx);

// Column: catalog.uploads.state.
BOOST_DEFINE_ENUM_CLASS(upload_state, waiting, done, not_arrived, not_processed, not_attached)

// False: another instance has settled the upload.
bool finish_upload(db::transaction& tx, const recording_upload& upload, upload_state state,
    const std::optional<std::string>& boom_media);

extern const db::due_condition upload_check_is_due;

} // namespace coursegate::web_gateway
