#include "coursegate/site/answers.hpp"
#include "coursegate/site/limit_reached.hpp"

#include "coursegate/async/workers.hpp"
#include "coursegate/db/pool.hpp"
#include "coursegate/site/entity_tag.hpp"
#include "coursegate/site/page_form.hpp"

namespace coursegate::site {
namespace {

int status_of(refusal kind)
{
    switch (kind) {
    case refusal::invalid:
        return 400;
    case refusal::unauthorized:
        return 401;
    case refusal::forbidden:
        return 403;
    case refusal::not_found:
        return 404;
    case refusal::conflict:
        return 409;
    case refusal::outdated:
        return 412;
    }
    return 400;
}

http::response answer_of(const refused& no)
{
    auto out = http::response::error(status_of(no.kind()), no.slug(), no.message(), no.field());
    if (no.kind() == refusal::unauthorized)
        out.headers.set("WWW-Authenticate", "Bearer realm=\"coursegate\"");
    return out;
}

http::response unavailable(std::string_view slug, const char* sentence)
{
    auto out = http::response::error(503, std::string(slug), sentence);
    out.headers.set("Retry-After", "5");
    return out;
}

async::task<http::response> made_or_refused(http::request& request, const answer_maker& make)
{
    try {
        co_return co_await make();
    }
    catch (const refused& no) {
        co_return answer_of(no);
    }
    catch (const db::in_doubt&) {
        request.log.warning("the connection to the database broke during COMMIT");
        co_return unavailable(slug::outcome_unknown, "The connection to the database broke at the last "
                                                     "moment: it may or may not have happened. Look, or "
                                                     "repeat the request with the same Idempotency-Key.");
    }
    catch (const db::unavailable&) {
        request.log.warning("the database is not available");
        co_return unavailable(slug::database_unavailable,
            "The database can't be reached right now. Nothing was changed; try again in a few seconds.");
    }
    catch (const base::dependency_down& e) {
        request.log.warning("an answer needs what is not available", {{"detail", e.what()}});
    }
    catch (const async::busy& e) {
        request.log.warning("an answer needs what has too much to do", {{"detail", e.what()}});
    }
    co_return unavailable(
        slug::unavailable, "What this needs can't be reached right now. Try again in a few seconds.");
}

} // namespace

async::task<http::response> answer_in_json(http::request& request, answer_maker make)
{
    auto out = co_await made_or_refused(request, make);
    const bool only_reads = request.method == "GET" || request.method == "HEAD";
    if (out.status == 200 && only_reads && !out.stream) {
        out = unless_known(request, std::move(out));
        out.headers.set("Cache-Control", "private, no-cache");
    }
    else
        out.headers.set("Cache-Control", "no-store");
    co_return out;
}

async::task<http::response> answer_in_parts(
    http::request& request, const pages& p, const reader& seen_by, answer_maker make)
{
    try {
        co_return co_await make();
    }
    catch (const refused& no) {
        const auto why = tell(no, p, seen_by);
        co_return answer_of(why.page, why.status);
    }
    catch (const base::dependency_down& e) {
        request.log.warning("a page needs what is not available", {{"detail", e.what()}});
    }
    catch (const async::busy& e) {
        request.log.warning("a page needs what has too much to do", {{"detail", e.what()}});
    }
    auto away = answer_of(p.problem_part(503, seen_by), 503);
    away.headers.set("Retry-After", "5");
    co_return away;
}

told_refusal tell(const refused& no, const pages& p, const reader& who)
{
    if (no.kind() == refusal::not_found)
        return {404, p.problem_part(404, who)};
    if (no.slug() == slug::limit_reached)
        return {409, p.short_page(p.text(who.language, say("A limit is reached")),
                         fault_sentence(p, who.language, no), "/dashboard", who)};
    if (no.kind() != refusal::invalid)
        return {403, p.problem_part(403, who)};
    // Most pages with a form show the error themselves.
    if (no.field().empty())
        return {400, p.problem_part(400, who)};
    return {400, p.short_page(p.text(who.language, say("This could not be understood")),
                     fault_sentence(p, who.language, no), home_of(who), who)};
}

} // namespace coursegate::site
