#include "handlers/student/watching.hpp"

#include "domain/refused.hpp"
#include "handlers/boundary/heart_beats.hpp"
#include "handlers/boundary/student_state.hpp"

#include "coursegate/base/encoding.hpp"
#include "coursegate/site/form.hpp"
#include "coursegate/site/input.hpp"

#include <nlohmann/json.hpp>

namespace coursegate::web_gateway {
namespace {

constexpr std::int64_t longest_video = 24 * 3600;

heart_beat beat_in(const http::request& request)
{
    auto f = form::parse(request.body);
    const auto seconds = [&](const char* field) {
        return static_cast<int>(checked_number(f.text(field), field, 0, longest_video));
    };
    heart_beat out;
    out.played = seconds("played");
    out.position = seconds("position");
    out.length = seconds("length");
    f.finish();
    return out;
}

http::response never_kept(http::response out)
{
    out.headers.set("Cache-Control", "no-store");
    return out;
}

} // namespace

async::task<http::response> watched_route(gateway& g, http::request& request)
{
    if (request.path.starts_with("/app/") && !g.addresses.has_mini_app)
        co_return never_kept(http::response::text(404, ""));
    const auto one = std::make_shared<reported_beat>();
    try {
        one->id_hash = base::sha256(request.path_parameters.at("secret_id"));
        one->beat = beat_in(request);
        co_await g.students.beats.note(one);
    }
    catch (const refused&) { // none of our pages sends such a form
        co_return never_kept(http::response::text(422, ""));
    }
    catch (const base::dependency_down&) {
        request.log.warning("the database is not available");
        co_return never_kept(http::response::text(503, ""));
    }
    co_return never_kept(one->is_known
                             ? http::response::json(200, nlohmann::json{{"go_on_at", one->go_on_at}})
                             : http::response::text(404, ""));
}

} // namespace coursegate::web_gateway
