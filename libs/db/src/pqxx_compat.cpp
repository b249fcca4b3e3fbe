#include "pqxx_compat.hpp"

#if PQXX_VERSION_MAJOR >= 7

namespace coursegate::db::pqxx_compat {

namespace {

// The result points into `params`.
pqxx::params to_pqxx_params(const std::vector<param>& params)
{
    pqxx::params out;
    out.reserve(params.size());
    for (const auto& p : params) {
        if (p.text())
            out.append(pqxx::zview(*p.text()));
        else
            out.append();
    }
    return out;
}

} // namespace

void configure(pqxx::connection& link)
{
    link.set_verbosity(pqxx::error_verbosity::verbose);
}

void prepare(pqxx::connection& link, const std::string& name, const std::string& sql)
{
    link.prepare(name, sql);
}

pqxx::result exec_prepared(
    pqxx::transaction_base& work, const std::string& name, const std::vector<param>& params)
{
    return work.exec(pqxx::prepped(name), to_pqxx_params(params));
}

pqxx::result exec_params(
    pqxx::transaction_base& work, const std::string& sql, const std::vector<param>& params)
{
    return work.exec(sql, to_pqxx_params(params));
}

} // namespace coursegate::db::pqxx_compat

#else

// How libpqxx turns a parameter into text.
template <>
struct pqxx::string_traits<coursegate::db::param>
{
    static constexpr const char* name() noexcept { return "coursegate::db::param"; }
    static constexpr bool has_null() noexcept { return true; }
    static bool is_null(const coursegate::db::param& parameter) { return !parameter.text().has_value(); }
    static std::string to_string(const coursegate::db::param& parameter) { return *parameter.text(); }
};

namespace coursegate::db::pqxx_compat {

void configure(pqxx::connection& link)
{
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"
    link.inhibit_reactivation(true);
#pragma GCC diagnostic pop
    link.set_verbosity(pqxx::connection_base::verbose);
}

void prepare(pqxx::connection& link, const std::string& name, const std::string& sql)
{
    link.prepare(name, sql); // only remembers the text
    link.prepare_now(name);
}

pqxx::result exec_prepared(
    pqxx::transaction_base& work, const std::string& name, const std::vector<param>& params)
{
    return work.exec_prepared(name, pqxx::prepare::make_dynamic_params(params));
}

pqxx::result exec_params(
    pqxx::transaction_base& work, const std::string& sql, const std::vector<param>& params)
{
    return work.exec_params(sql, pqxx::prepare::make_dynamic_params(params));
}

} // namespace coursegate::db::pqxx_compat

#endif
