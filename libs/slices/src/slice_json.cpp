#include "slice_json.hpp"

#include "object_reader.hpp"
#include "route_formats.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace coursegate::slices {

namespace {

constexpr std::string_view digits = "0123456789";
constexpr const char* every_event = "*";
constexpr const char* account_deleted_event = "account_linked.v1";

// The text before and after the first `mark`; two empty texts if there is no `mark`.
std::pair<std::string_view, std::string_view> split_once(std::string_view text, std::string_view mark)
{
    const auto at = text.find(mark);
    return at == text.npos ? std::pair<std::string_view, std::string_view>()
                           : std::pair(text.substr(0, at), text.substr(at + mark.size()));
}

bool is_routing_key(std::string_view text)
{
    const auto [type, version] = split_once(text, ".v");
    return is_snake_case_name(type) && consists_of(version, digits) && version.front() != '0';
}

constexpr text_format service_form{"stepik-sync", [](std::string_view text) { return !text.empty(); }};
constexpr text_format schema_form{"learning", is_snake_case_name};
constexpr text_format view_form{"learning.v_structure", [](std::string_view text) {
                                    const auto [schema, view] = split_once(text, ".v_");
                                    return is_snake_case_name(schema) &&
                                           consists_of(view, "abcdefghijklmnopqrstuvwxyz0123456789_");
                                }};
constexpr text_format table_form{"accounts.audit_log", [](std::string_view text) {
                                     const auto [schema, table] = split_once(text, ".");
                                     return is_snake_case_name(schema) && is_snake_case_name(table);
                                 }};
constexpr text_format column_form{"access.buyers.hash_ciphertext", [](std::string_view text) {
                                      const auto [schema, rest] = split_once(text, ".");
                                      const auto [table, column] = split_once(rest, ".");
                                      return is_snake_case_name(schema) && is_snake_case_name(table) &&
                                             is_snake_case_name(column);
                                  }};
constexpr text_format kind_form{
    "module", [](std::string_view text) { return text == "core" || text == "module"; }};
constexpr text_format typed_column_form{"user_id uuid", [](std::string_view text) {
                                            const auto [column, type] = split_once(text, " ");
                                            return is_snake_case_name(column) && column != "slice" &&
                                                   consists_of(
                                                       type, "abcdefghijklmnopqrstuvwxyz0123456789 []");
                                        }};
constexpr text_format name_form{"buyer_id", is_snake_case_name};
constexpr text_format action_form{
    "guest", [](std::string_view text) { return is_snake_case_name(text) || table_form.matches(text); }};
constexpr text_format key_form{"lesson_passed.v1", is_routing_key};
constexpr text_format binding_form{
    "lesson_passed.v1", [](std::string_view text) { return text == every_event || is_routing_key(text); }};
constexpr text_format method_form{"GET", [](std::string_view text) {
                                      return text == "GET" || text == "POST" || text == "PUT" ||
                                             text == "PATCH" || text == "DELETE";
                                  }};
constexpr text_format audience_form{
    "students", [](std::string_view text) { return parse_audience(text).has_value(); }};
constexpr text_format path_form{"/admin/courses/{id}", is_path};
constexpr text_format scope_form{"courses", is_snake_case_name};
constexpr text_format acting_form{"student",
    [](std::string_view text) { return text == "itself" || text == "student" || text == "staff"; }};
constexpr text_format represented_form{
    "telegram_users", [](std::string_view text) { return text == "telegram_users" || text == "canary"; }};
constexpr text_format title_form{"Webhooks", [](std::string_view text) { return !text.empty(); }};
constexpr text_format reader_form{"author", [](std::string_view text) {
                                      return text == "author" || text == "all_authors" || text == "support" ||
                                             text == "operator";
                                  }};
constexpr text_format page_form{
    "/admin/courses/{course}", [](std::string_view text) { return text.starts_with('/'); }};

constexpr text_format page_role_form{
    "shop", [](std::string_view text) { return base::find_enum<page_role>(text).has_value(); }};
constexpr text_format location_form{
    "sales", [](std::string_view text) { return base::find_enum<menu_location>(text).has_value(); }};
constexpr text_format needs_form{
    "homework", [](std::string_view text) { return parse_right(text).has_value(); }};

std::string_view schema_of(std::string_view relation)
{
    return relation.substr(0, relation.find('.'));
}

bool has(const std::vector<std::string>& all, std::string_view value)
{
    return std::find(all.begin(), all.end(), value) != all.end();
}

std::string slice_json_path(const slice& declared)
{
    return "services/" + declared.service + "/slice.json";
}

amqp::queue read_queue(const object_reader& reader, const std::string& service)
{
    reader.reject_unknown({"name", "bindings", "prefetch", "max_attempts", "uses_inbox"});
    amqp::queue out;
    out.name = reader.text("name", service_form);
    if (!out.name.starts_with(service + "."))
        reader.throw_invalid("name", fmt::format("'{}' does not begin with '{}.'", out.name, service));
    out.bindings = reader.texts("bindings", binding_form);
    if (has(out.bindings, every_event) && out.bindings.size() > 1)
        reader.throw_invalid("bindings", "must not combine '*' with other bindings");
    out.prefetch = reader.number("prefetch", out.prefetch);
    out.max_attempts = reader.number("max_attempts", out.max_attempts);
    out.uses_inbox = reader.flag("uses_inbox");
    return out;
}

audience read_audience(const object_reader& reader)
{
    return *parse_audience(reader.text("for", audience_form));
}

constexpr text_format right_form{
    "students", [](std::string_view name) { return parse_right(name).has_value(); }};

constexpr text_format use_form{"camera", [](std::string_view name) {
                                   return name == "camera" || name == "microphone" || name == "video" ||
                                          name == "wasm";
                               }};

route read_route(const object_reader& reader)
{
    reader.reject_unknown(
        {"method", "path", "for", "scope", "body_limit", "waits", "app", "fresh", "needs", "uses", "role"});
    route out;
    out.method = reader.text("method", method_form);
    out.path = reader.text("path", path_form);
    out.open_to = read_audience(reader);
    const bool is_api =
        out.path.starts_with("/v1/") || (out.path.starts_with("/api/") && out.open_to != audience::providers);
    if (is_api != (out.open_to == audience::tools))
        reader.throw_invalid("for", "must be 'tools' if and only if the path is under /v1 or /api");
    if (reader.has("scope")) {
        out.scope = reader.text("scope", scope_form);
        if (!is_api)
            reader.throw_invalid("scope", "is allowed only on API routes");
    }
    out.body_limit = static_cast<std::size_t>(reader.number("body_limit", 0));
    if (out.body_limit > 0 && out.method == "GET")
        reader.throw_invalid("body_limit", "requires a method with a request body");
    out.waits = reader.flag("waits");
    if (out.waits && !is_api)
        reader.throw_invalid("waits", "is allowed only on routes for 'tools'");
    out.app = reader.flag("app");
    const bool is_students = out.open_to == audience::students || out.open_to == audience::anybody;
    if (out.app && (!is_students || (out.method != "GET" && out.method != "POST")))
        reader.throw_invalid("app", "is allowed only on GET and POST routes for 'students' or 'anybody'");
    if (reader.has("role"))
        out.role = *base::find_enum<page_role>(reader.text("role", page_role_form));
    out.fresh = reader.flag("fresh");
    if (out.fresh && (out.open_to == audience::anybody || out.open_to == audience::providers || is_api))
        reader.throw_invalid("fresh", "is allowed only on routes that require sign-in");
    if (reader.has("needs")) {
        out.needs = *parse_right(reader.text("needs", right_form));
        if (out.open_to != audience::staff && out.open_to != audience::authors && !is_api)
            reader.throw_invalid("needs", "is allowed only on routes for 'staff', 'authors' or 'tools'");
    }
    const auto uses = reader.texts("uses", use_form);
    out.uses_camera = has(uses, "camera");
    out.uses_microphone = has(uses, "microphone");
    out.uses_video = has(uses, "video");
    out.uses_wasm = has(uses, "wasm");
    // Of these features, the Mini App's shell allows only video.
    const bool suits_app = !out.uses_camera && !out.uses_microphone && !out.uses_wasm;
    if (!uses.empty() && (is_api || (out.app && !suits_app) || out.open_to == audience::providers))
        reader.throw_invalid("uses", "is allowed only on pages outside the Mini App");
    return out;
}

api_call read_api_call(const object_reader& reader, const slice& owner)
{
    reader.reject_unknown({"method", "path", "as"});
    api_call out{reader.text("method", method_form), reader.text("path", path_form)};
    if (!out.path.starts_with("/v1/"))
        reader.throw_invalid("path", "must be under /v1");
    const auto is_same = [&](const api_call& call) {
        return call.method == out.method && call.path == out.path;
    };
    if (std::any_of(owner.calls.begin(), owner.calls.end(), is_same))
        reader.throw_invalid("path", fmt::format("'{}' is declared twice", out.path));
    if (const auto as = reader.text("as", acting_form); as != "itself")
        out.as = as == "staff" ? acting_as::staff : acting_as::student;
    if (out.as != acting_as::itself && owner.acts_for == represented::nobody)
        reader.throw_invalid("as", "requires 'acts_for': the users that the daemon may act on behalf of");
    return out;
}

std::string read_own_view(const object_reader& reader, const char* member, const slice& owner)
{
    auto out = reader.text(member, view_form);
    if (!has(owner.schemas, schema_of(out)))
        reader.throw_invalid(member, "names '" + out + "', which belongs to another slice");
    return out;
}

void read_navigation(const object_reader& reader, slice& out)
{
    reader.reject_unknown({"path", "title", "for", "location", "only_with"});
    navigation_entry entry{
        reader.text("path", path_form), reader.text("title", title_form), read_audience(reader)};
    if (reader.has("location"))
        entry.place = *base::find_enum<menu_location>(reader.text("location", location_form));
    if (entry.place == menu_location::course &&
        std::ranges::count(out.navigation, entry.place, &navigation_entry::place) > 0)
        reader.throw_invalid(
            "location", "must not be 'course' again: a module may add only one tab to a course");
    if (reader.has("only_with")) {
        entry.only_with = reader.text("only_with", name_form);
        if (entry.place != menu_location::health)
            reader.throw_invalid("only_with", "is allowed only on entries whose location is 'health'");
    }
    const auto is_target = [&](const route& r) { return r.method == "GET" && r.path == entry.path; };
    const auto target = std::ranges::find_if(out.routes, is_target);
    if (target == out.routes.end())
        reader.throw_invalid("path", fmt::format("'{}' is not one of its GET routes", entry.path));
    entry.needs = target->needs;
    if (entry.open_to == audience::tools || entry.open_to == audience::providers)
        reader.throw_invalid("for", "must not be 'tools' or 'providers'");
    out.navigation.push_back(std::move(entry));
}

api_scope read_scope(const object_reader& reader)
{
    reader.reject_unknown({"name", "title", "for"});
    api_scope out{reader.text("name", scope_form), reader.text("title", title_form), read_audience(reader)};
    if (out.open_to != audience::students && out.open_to != audience::staff)
        reader.throw_invalid("for", "must be 'students' or 'staff': who may have such a key");
    return out;
}

fault_kind read_fault_kind(const object_reader& reader)
{
    reader.reject_unknown({"kind", "for", "says", "says_of_student", "extent", "advice", "page", "link",
        "runbook", "command", "critical", "notice"});
    const auto optional = [&reader](const char* name) {
        return reader.has(name) ? reader.text(name, title_form) : "";
    };
    fault_kind out{reader.text("kind", name_form), reader.texts("for", reader_form),
        reader.texts("says", title_form), optional("says_of_student"), reader.texts("extent", title_form),
        reader.text("advice", title_form), reader.text("page", page_form), reader.text("link", title_form),
        optional("runbook"), optional("command"), reader.flag("critical"), reader.flag("notice")};
    if (out.readers.empty())
        reader.throw_invalid("for", "must list at least one role");
    if (out.says.empty() || out.says.size() > 2)
        reader.throw_invalid("says", "must be one string, or a singular and a plural form");
    if (out.runbook.empty() == has(out.readers, "operator"))
        reader.throw_invalid("runbook", "must be set if and only if 'for' includes 'operator'");
    return out;
}

today_line read_today_line(const object_reader& reader)
{
    reader.reject_unknown({"kind", "says", "link", "for", "needs", "news", "critical"});
    today_line out{reader.text("kind", name_form), reader.texts("says", title_form),
        reader.text("link", title_form), read_audience(reader)};
    if (out.says.size() != 2)
        reader.throw_invalid("says", "must be a singular and a plural form");
    if (out.open_to != audience::staff && out.open_to != audience::authors)
        reader.throw_invalid("for", "must be 'staff' or 'authors'");
    if (reader.has("needs"))
        out.needs = *parse_right(reader.text("needs", needs_form));
    out.is_news = reader.flag("news");
    out.is_critical = reader.flag("critical");
    return out;
}

void read_row_kinds(const object_reader& reader, slice& out)
{
    reader.for_each_key("row_kinds", view_form, [&](const object_reader& points, const char* point) {
        if (!out.extends(point))
            points.throw_invalid(point, "is not a point that this slice extends");
        points.for_each_object(point, [&](const object_reader& kind_reader) {
            kind_reader.reject_unknown({"kind", "title", "needs"});
            out.row_kinds.push_back({point, kind_reader.text("kind", name_form),
                kind_reader.text("title", title_form), *parse_right(kind_reader.text("needs", needs_form))});
        });
    });
}

encrypted_column read_encrypted_column(const object_reader& reader, const slice& owner)
{
    reader.reject_unknown({"column", "row"});
    const auto name = reader.text("column", column_form);
    if (!has(owner.schemas, schema_of(name)))
        reader.throw_invalid("column", "names '" + name + "', which belongs to another slice");
    const auto dot = name.rfind('.');
    return {name.substr(0, dot), name.substr(dot + 1), reader.texts("row", name_form)};
}

// The encrypted columns of the tables that every slice has.
std::vector<encrypted_column> builtin_encrypted_columns(const std::string& schema)
{
    return {{schema + ".idempotency_keys", "response_ciphertext", {"caller", "key"}},
        {schema + ".mail_queue", "secret_ciphertext", {"email_id"}},
        {schema + ".lookup_key", "key_ciphertext", {"is_singleton"}}};
}

bool subscribes_to(const slice& declared, std::string_view key)
{
    return std::any_of(declared.queues.begin(), declared.queues.end(),
        [&](const amqp::queue& q) { return has(q.bindings, key); });
}

extension_point read_extension_point(const object_reader& reader, const slice& owner)
{
    reader.reject_unknown({"view", "summary", "columns", "optional_columns", "on_change"});
    extension_point out;
    out.view = read_own_view(reader, "view", owner);
    reader.text("summary", title_form); // required, although only the documentation shows it
    for (const auto& column : reader.texts("columns", typed_column_form)) {
        const auto parts = split_once(column, " ");
        out.columns.push_back({std::string(parts.first), std::string(parts.second)});
    }
    if (out.columns.empty())
        reader.throw_invalid("columns", "must list at least one column");
    for (const auto& column : reader.texts("optional_columns", typed_column_form)) {
        const auto parts = split_once(column, " ");
        out.columns.push_back({std::string(parts.first), std::string(parts.second), /*is_optional=*/true});
    }
    if (reader.has("on_change"))
        out.on_change = reader.text("on_change", table_form);
    return out;
}

std::vector<std::string> read_own_tables(const object_reader& reader, const char* member, const slice& owner)
{
    auto out = reader.texts(member, table_form);
    for (const auto& table : out)
        if (!has(owner.schemas, schema_of(table)))
            reader.throw_invalid(member, "names '" + table + "', which belongs to another slice");
    return out;
}

// What the slice owns in the database, including what the built-in migrations create.
void read_storage(const object_reader& reader, slice& out)
{
    out.schemas = reader.texts("schemas", schema_form);
    if (out.schemas.empty())
        reader.throw_invalid("schemas", "must list at least one schema");
    const auto& first = out.schemas.front();
    out.append_only = read_own_tables(reader, "append_only", out);
    out.in_use = read_own_tables(reader, "in_use", out);
    out.disposable = read_own_tables(reader, "disposable", out);
    for (const auto* table : {"call_budgets", "call_holders", "inbox", "idempotency_keys", "leases",
             "lookup_key", "mail_bounces", "mail_queue"})
        out.disposable.push_back(first + "." + table);
    out.encrypted_columns = builtin_encrypted_columns(first);
    reader.for_each_object("encrypted_columns",
        [&](const object_reader& b) { out.encrypted_columns.push_back(read_encrypted_column(b, out)); });
    reader.for_each_object("extension_points",
        [&](const object_reader& p) { out.extension_points.push_back(read_extension_point(p, out)); });
    out.extensions.push_back({out.service, first + ".v_handled", "accounts.v_handled_messages"});
    out.extensions.push_back({out.service, first + ".v_heartbeat", "accounts.v_heartbeats"});
}

// Appends the members that both a slice and its integrations may have.
void read_connections(const object_reader& reader, slice& out)
{
    for (const auto& view : reader.texts("reads", view_form)) {
        if (has(out.schemas, schema_of(view)))
            reader.throw_invalid(
                "reads", "must list only views of other slices, but '" + view + "' is its own");
        out.reads.push_back(view);
    }
    for (const auto& key : reader.texts("publishes", key_form))
        out.publishes.push_back(key);
    reader.for_each_object(
        "queues", [&](const object_reader& q) { out.queues.push_back(read_queue(q, out.service)); });
    for (const auto& key : reader.texts("work_items", key_form)) {
        if (!subscribes_to(out, key))
            reader.throw_invalid("work_items", "names '" + key + "', which none of its queues subscribes to");
        out.work_items.push_back(key);
    }
    reader.for_each_object("routes", [&](const object_reader& r) { out.routes.push_back(read_route(r)); });
    reader.for_each_object("navigation", [&](const object_reader& n) { read_navigation(n, out); });
    reader.for_each_object(
        "calls", [&](const object_reader& c) { out.calls.push_back(read_api_call(c, out)); });
    reader.for_each_object(
        "problem_kinds", [&](const object_reader& k) { out.problem_kinds.push_back(read_fault_kind(k)); });
    reader.for_each_key("extends", view_form, [&](const object_reader& views, const char* point) {
        out.extensions.push_back({out.service, read_own_view(views, point, out), point});
    });
}

void read_integrations(const object_reader& reader, const module_set* modules, slice& out)
{
    if (out.is_module && reader.has("integrations"))
        reader.throw_invalid("integrations", "is allowed only in core slices");
    reader.for_each_key(
        "integrations", service_form, [&](const object_reader& integrations, const char* with) {
            const auto integration = integrations.object(with);
            integration.reject_unknown({"reads", "publishes", "queues", "work_items", "routes", "navigation",
                "calls", "problem_kinds", "extends"});
            if (modules == nullptr || modules->contains(with))
                read_connections(integration, out);
        });
}

void read_audits(const object_reader& reader, slice& out)
{
    out.audits = reader.texts("audits", action_form);
    if (out.audits.empty() == has(out.publishes, "audit_entry_created.v1"))
        reader.throw_invalid(
            "audits", "must be set if and only if the slice publishes 'audit_entry_created.v1'");
    reader.for_each_key("audit_labels", table_form, [&](const object_reader& labels, const char* action) {
        out.audit_labels.emplace(action, labels.text(action, title_form));
    });
}

// Records the owner of each name, and throws on a second owner.
class owners
{
public:
    void claim_unique_name(const slice& declared, const std::string& category, const std::string& name)
    {
        if (const auto [known, fresh] = by_name_.emplace(category + " '" + name + "'", declared.service);
            !fresh)
            throw_invalid(slice_json_path(declared),
                fmt::format("{} already belongs to {}", known->first, known->second));
    }

    bool has(const std::string& category, const std::string& name) const
    {
        return by_name_.contains(category + " '" + name + "'");
    }

private:
    std::map<std::string, std::string> by_name_;
};

void check_path_conflicts(const slice& declared, const std::vector<slice>& all)
{
    for (const auto& other : all) {
        if (other.service == declared.service)
            return; // later slices compare themselves with this slice
        for (const auto& own_route : declared.routes)
            for (const auto& other_route : other.routes)
                if (patterns_overlap(own_route.path, other_route.path))
                    throw_invalid(
                        slice_json_path(declared), fmt::format("the path '{}' conflicts with '{}' of {}",
                                                       own_route.path, other_route.path, other.service));
    }
}

} // namespace

slice read_slice(
    const std::string& file, const std::string& folder, std::string_view text, const module_set* modules)
{
    const auto json = nlohmann::json::parse(text, nullptr, false);
    if (json.is_discarded())
        throw_invalid(file, "invalid JSON");
    const object_reader reader(file, "", json);
    reader.reject_unknown(
        {"service", "kind", "summary", "requires", "schemas", "reads", "append_only", "disposable", "in_use",
            "encrypted_columns", "extension_points", "extends", "integrations", "publishes", "work_items",
            "queues", "redrives", "extra_connections", "routes", "navigation", "scopes", "acts_for", "calls",
            "audits", "audit_labels", "problem_kinds", "today_lines", "row_kinds", "notification_topics"});
    slice out;
    out.service = reader.text("service", service_form);
    if (out.service != folder)
        reader.throw_invalid("service", fmt::format("'{}' does not match its directory name", out.service));
    out.is_module = reader.text("kind", kind_form) == "module";
    out.summary = reader.text("summary", title_form);
    out.required_modules = reader.texts("requires", service_form);
    if (!out.is_module && reader.has("requires"))
        reader.throw_invalid("requires", "is allowed only in modules: the core must run without them");
    if (reader.has("acts_for"))
        out.acts_for = reader.text("acts_for", represented_form) == "canary" ? represented::canary
                                                                             : represented::telegram_users;
    read_storage(reader, out);
    read_connections(reader, out);
    read_integrations(reader, modules, out);
    read_audits(reader, out);
    read_row_kinds(reader, out);
    if (out.extends("accounts.v_personal_data") && !subscribes_to(out, account_deleted_event))
        reader.throw_invalid(
            "extends", fmt::format("declares personal data, so a queue must subscribe to '{}' to erase it",
                           account_deleted_event));
    reader.for_each_object("scopes", [&](const object_reader& s) { out.scopes.push_back(read_scope(s)); });
    reader.for_each_object(
        "today_lines", [&](const object_reader& l) { out.today_lines.push_back(read_today_line(l)); });
    reader.for_each_object("notification_topics", [&](const object_reader& topic_reader) {
        topic_reader.reject_unknown({"name", "title"});
        out.topics.push_back({topic_reader.text("name", name_form), topic_reader.text("title", title_form)});
    });
    out.redrives = reader.flag("redrives");
    out.extra_connections = reader.number("extra_connections", 0);
    return out;
}

void link_slices(std::vector<slice>& all)
{
    owners known;
    std::vector<std::string> public_events; // what the binding "*" stands for
    std::map<std::string, std::string> works;
    for (const auto& s : all)
        for (const auto& key : s.work_items)
            works.emplace(key, s.service);
    for (const auto& declared : all) {
        for (const auto& schema : declared.schemas)
            known.claim_unique_name(declared, "schema", schema);
        for (const auto& point : declared.extension_points)
            known.claim_unique_name(declared, "extension point", point.view);
        for (const auto& topic : declared.topics)
            known.claim_unique_name(declared, "notification topic", topic.name);
        for (const auto& scope : declared.scopes)
            known.claim_unique_name(declared, "scope", scope.name);
        for (const auto& subject : declared.audits)
            known.claim_unique_name(declared, "audit log subject", subject);
        for (const auto& kind : declared.problem_kinds)
            known.claim_unique_name(declared, "problem type", kind.name);
        for (const auto& line : declared.today_lines)
            known.claim_unique_name(declared, "Today item", line.kind);
        for (const auto& kind : declared.row_kinds)
            known.claim_unique_name(declared, "kind of row", kind.point + " " + kind.name);
        for (const auto& r : declared.routes)
            known.claim_unique_name(declared, "route", r.method + " " + r.path);
        check_path_conflicts(declared, all);
        for (const auto& key : declared.publishes)
            if (!works.contains(key) && !has(public_events, key))
                public_events.push_back(key);
    }
    for (const auto& declared : all)
        for (const auto& declared_route : declared.routes)
            if (!declared_route.scope.empty() && !known.has("scope", declared_route.scope))
                throw_invalid(slice_json_path(declared),
                    fmt::format("'{}' requires the scope '{}', which no slice declares", declared_route.path,
                        declared_route.scope));
    for (auto& declared : all)
        for (auto& queue : declared.queues) {
            if (has(queue.bindings, every_event))
                queue.bindings = public_events;
            for (const auto& key : queue.bindings)
                if (const auto found = works.find(key);
                    found != works.end() && found->second != declared.service)
                    throw_invalid(slice_json_path(declared),
                        fmt::format("queue '{}' subscribes to '{}', which only {} may consume", queue.name,
                            key, found->second));
        }
}

} // namespace coursegate::slices
