#include "embedded.hpp"
#include "object_reader.hpp"
#include "slice_json.hpp"
#include "union_view.hpp"

#include "coursegate/slices/enabled_modules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <stdexcept>

namespace coursegate::slices {

namespace {

constexpr std::string_view services_folder = "services/";

// The text before and after the first `mark`; nullopt if there is no `mark`.
std::optional<std::pair<std::string_view, std::string_view>> split_declaration(
    std::string_view text, std::string_view mark)
{
    const auto at = text.find(mark);
    if (at == std::string_view::npos)
        return std::nullopt;
    return std::pair(text.substr(0, at), text.substr(at + mark.size()));
}

// An "a" after the number sorts a file between two others, which cannot be renamed once a database has them.
template <std::size_t Digits>
bool is_numbered_sql_file(std::string_view text)
{
    const auto parts = split_declaration(text, "_");
    if (!parts)
        return false;
    const auto number = parts->first.substr(0, parts->first.size() - (parts->first.ends_with('a') ? 1 : 0));
    return number.size() == Digits && consists_of(number, "0123456789") && parts->second.ends_with(".sql") &&
           is_snake_case_name(parts->second.substr(0, parts->second.size() - 4));
}

struct migration_folder
{
    std::string_view name;
    std::string_view name_prefix; // of its db::migrations
    text_format file_form;
};
constexpr migration_folder versioned_folder{"migrations", "", {"0001_users.sql", is_numbered_sql_file<4>}};
constexpr migration_folder repeatable_folder{
    "sql", db::migration::repeatable_prefix, {"010_users.sql", is_numbered_sql_file<3>}};

// With paths that are relative to the folder, and sorted.
std::vector<embedded_file> files_below(const std::string& folder)
{
    std::vector<embedded_file> out;
    for (const auto& f : embedded_files())
        if (f.path.starts_with(folder))
            out.push_back({f.path.substr(folder.size()), f.content});
    return out;
}

void add_migrations(slice& declared, const migration_folder& folder)
{
    const auto add = [&](const std::string& schema, const embedded_file& file) {
        declared.migrations.push_back(
            {schema, fmt::format("{}{}", folder.name_prefix, file.path), std::string(file.content)});
    };
    for (const auto& f : files_below(fmt::format("libs/slices/{}/", folder.name)))
        add(declared.schemas.front(), f);
    const auto root = fmt::format("{}{}/{}/", services_folder, declared.service, folder.name);
    for (const auto& f : files_below(root))
        if (std::ranges::count(declared.schemas, f.path.substr(0, f.path.find('/'))) == 0)
            throw_invalid(root + std::string(f.path), "the service does not declare this schema");
    for (const auto& schema : declared.schemas) {
        std::set<std::string_view> numbers;
        for (const auto& file : files_below(root + schema + "/")) {
            const auto location = fmt::format("{}{}/{}", root, schema, file.path);
            require_format(location, "file name", std::string(file.path), folder.file_form);
            const auto number = file.path.substr(0, file.path.find('_'));
            if (consists_of(number, "0"))
                throw_invalid(location, "the number 0 is reserved for the built-in migrations");
            if (!numbers.insert(number).second)
                throw_invalid(location, "another migration has the same number");
            add(schema, file);
        }
    }
}

// The core may still publish work for a disabled module, such as a payment. The binding "*" must not match it:
// unbound, it waits in the queue `unrouted` until the module is enabled.
void unbind_work_of(const slice& disabled, std::vector<slice>& others)
{
    for (auto& s : others)
        for (auto& q : s.queues)
            for (const auto& key : disabled.work_items)
                std::erase(q.bindings, key);
}

// The core and `modules`; null: every module.
std::vector<slice> read_slices(const module_set* modules)
{
    std::vector<slice> out, disabled;
    for (const auto& file : embedded_files()) {
        const auto parts = split_declaration(file.path, "/slice.json");
        if (!parts || !file.path.starts_with(services_folder))
            continue;
        auto declared = read_slice(std::string(file.path),
            std::string(parts->first.substr(services_folder.size())), file.content, modules);
        if (declared.is_module && modules != nullptr && !modules->contains(declared.service)) {
            disabled.push_back(std::move(declared));
            continue;
        }
        add_migrations(declared, versioned_folder);
        add_migrations(declared, repeatable_folder);
        out.push_back(std::move(declared));
    }
    link_slices(out);
    for (const auto& disabled_module : disabled)
        unbind_work_of(disabled_module, out);
    return out;
}

std::string replace_char(std::string text, char from, char replacement)
{
    std::replace(text.begin(), text.end(), from, replacement);
    return text;
}

} // namespace

bool slice::extends(std::string_view point) const
{
    return std::ranges::any_of(
        extensions, [&](const extension& candidate) { return candidate.point == point; });
}

bool slice::may_audit(std::string_view action) const
{
    const auto subject = action.substr(0, action.find('.'));
    return std::any_of(audits.begin(), audits.end(),
        [&](const std::string& pattern) { return pattern == action || pattern == subject; });
}

int slice::extra_connections_beside(int pool_size) const
{
    return std::min(extra_connections, (pool_size + 1) / 2);
}

std::string slice::role() const
{
    return "coursegate_" + replace_char(service, '-', '_');
}

std::string slice::url_variable() const
{
    std::string out = replace_char(service, '-', '_');
    std::transform(out.begin(), out.end(), out.begin(),
        [](unsigned char c) { return static_cast<char>(std::toupper(c)); });
    return out;
}

std::string slice::search_path() const
{
    return fmt::format("{}", fmt::join(schemas, ", "));
}

const std::vector<slice>& all()
{
    static const std::vector<slice> slices = read_slices(nullptr);
    return slices;
}

const std::vector<slice>& slices_for(const module_set& modules)
{
    if (modules == all_modules())
        return all();
    static std::mutex mutex;
    static std::map<module_set, std::vector<slice>> selections;
    const std::lock_guard lock(mutex);
    if (!selections.contains(modules))
        selections.emplace(modules, read_slices(&modules));
    return selections.at(modules);
}

const slice& find(const std::string& service)
{
    for (const auto& declared : is_enabled(service) ? enabled_slices() : all())
        if (declared.service == service)
            return declared;
    throw std::logic_error("no service '" + service + "' has a slice.json in this build");
}

amqp::topology topology_of(const slice& declared)
{
    amqp::topology out;
    out.queues = declared.queues;
    return out;
}

amqp::topology full_topology()
{
    amqp::topology out;
    for (const auto& declared : enabled_slices())
        out.queues.insert(out.queues.end(), declared.queues.begin(), declared.queues.end());
    return out;
}

std::vector<db::migration> migrations()
{
    std::vector<db::migration> out;
    // A topological order: a module has more transitive requirements than any module that it requires.
    std::map<std::size_t, std::vector<const slice*>> by_rank;
    for (const auto& declared : enabled_slices())
        by_rank[declared.is_module ? with_required({declared.service}).size() : 0].push_back(&declared);
    for (const auto& [rank, group] : by_rank) {
        for (const auto* declared : group)
            for (const auto& point : declared->extension_points)
                out.push_back(extension_point_migration(point));
        for (const auto* declared : group)
            out.insert(out.end(), declared->migrations.begin(), declared->migrations.end());
    }
    std::ranges::stable_partition(out, [](const db::migration& m) { return !m.is_repeatable(); });
    return out;
}

} // namespace coursegate::slices
