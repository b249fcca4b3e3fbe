// The template instantiations that most files need. precompiled.hpp includes this list to declare them, and
// precompiled.cpp to define them; each says what COURSEGATE_TEMPLATE stands for. Without the list, a quarter of
// the functions in each object file are copies of these.
COURSEGATE_TEMPLATE class std::allocator<char>;
COURSEGATE_TEMPLATE class std::basic_string<char>;
COURSEGATE_TEMPLATE class std::basic_string_view<char>;
COURSEGATE_TEMPLATE class std::map<std::string, std::string>;
COURSEGATE_TEMPLATE class std::optional<std::int64_t>;
COURSEGATE_TEMPLATE class std::optional<std::string>;
COURSEGATE_TEMPLATE class std::set<std::int64_t>;
COURSEGATE_TEMPLATE class std::set<std::string>;
COURSEGATE_TEMPLATE class std::vector<std::int64_t>;
COURSEGATE_TEMPLATE class std::vector<std::pair<std::string, std::string>>;
COURSEGATE_TEMPLATE class std::vector<std::string>;
COURSEGATE_TEMPLATE class std::vector<std::string_view>;

COURSEGATE_TEMPLATE class nlohmann::basic_json<>;
COURSEGATE_TEMPLATE class nlohmann::detail::iter_impl<const nlohmann::json>;
COURSEGATE_TEMPLATE class std::map<std::string, nlohmann::json, std::less<>>;
COURSEGATE_TEMPLATE class std::vector<nlohmann::json>;
COURSEGATE_TEMPLATE nlohmann::json::basic_json(const std::string&) noexcept(false);
COURSEGATE_TEMPLATE nlohmann::json::basic_json(std::string&) noexcept(false);
COURSEGATE_TEMPLATE nlohmann::json::basic_json(std::string&&) noexcept(false);
COURSEGATE_TEMPLATE nlohmann::json::basic_json(const std::string_view&) noexcept(false);
COURSEGATE_TEMPLATE nlohmann::json::basic_json(std::string_view&&) noexcept(false);
