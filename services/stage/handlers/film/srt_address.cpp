// Gives a show its SRT address, in the studio and by the API.
#include "domain/film/relay.hpp"
#include "handlers/film/room.hpp"
#include "storage/film/srt_ports.hpp"
#include "storage/streams/streams.hpp"
#include "storage/studio/deeds.hpp"
#include "storage/studio/key_readers.hpp"

#include "coursegate/site/limit_reached.hpp"
#include "coursegate/site/page_form.hpp"
#include "coursegate/site/reading.hpp"

#include <nlohmann/json.hpp>

#include <string>

namespace coursegate::stage {
namespace {

std::string srt_address(db::transaction& tx, const context& d, const base::uuid& show_id, int port)
{
    return "srt://" + d.settings.srt_host + ":" + std::to_string(port) +
           "?passphrase=" + secret_in_key(stream_key(tx, d.keys, show_id).expose());
}

async::task<std::string> open_srt_port(
    const context& d, http::request& request, const visitor& who, base::uuid show_id)
{
    auto open = [&](db::transaction& tx) {
        const auto s = stream_to_change(tx, who, show_id);
        if (d.settings.first_srt_port == 0)
            throw site::not_found("SRT is off: the operator has not set SRT_PORTS.");
        note_key_reader(tx, show_id, who.user_id); // the address holds the key
        if (const auto port = srt_port_of(tx, show_id))
            return srt_address(tx, d, show_id, *port);
        const auto port = may_publish(s, base::now())
                              ? assign_srt_port(tx, s, d.settings.first_srt_port, d.settings.last_srt_port)
                              : std::nullopt;
        if (!port)
            throw site::limit_reached({},
                {std::string(
                     texts::say("There is no SRT address for this stream. A course has at most two, and only "
                                "while the server has free ports and the stream is not over. Use RTMP.")),
                    {}});
        note_deed(tx, who.acting(request), s, "stream.srt");
        return srt_address(tx, d, show_id, *port);
    };
    co_return co_await d.db.transact(open);
}

async::task<http::response> ask_for_srt(const context& d, http::request& request, const visitor& who)
{
    const auto show_id = site::path_uuid(request, "id");
    site::sent_form(request).finish();
    co_await open_srt_port(d, request, who, show_id);
    co_return http::response::redirect("/admin/events/" + base::to_string(show_id) + "/live#srt");
}

async::task<http::response> put_srt(const context& d, http::request& request, const visitor& who)
{
    site::body_reader(request).finish();
    const auto address = co_await open_srt_port(d, request, who, site::path_uuid(request, "show_id"));
    co_return http::response::json(200, {{"address", address}});
}

} // namespace

void add_srt_data(db::transaction& tx, const context& d, const stream& s, nlohmann::json& data)
{
    if (d.settings.first_srt_port == 0)
        return;
    const auto port = srt_port_of(tx, s.show_id);
    data["srt"] = {{"srt_address", port ? srt_address(tx, d, s.show_id, *port) : ""}};
}

void wire_srt(wiring& w)
{
    const auto by = site::with_context(w.d);
    w.add({{"POST", "/admin/events/{id}/live/srt", by(ask_for_srt)},
        {"PUT", "/v1/streams/{show_id}/srt", by(put_srt)}});
}

} // namespace coursegate::stage
