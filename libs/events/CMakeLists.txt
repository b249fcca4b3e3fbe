coursegate_lib(events PUBLIC coursegate_base coursegate_async coursegate_log nlohmann_json::nlohmann_json PRIVATE fmt::fmt)

# The title of each event is in its schema. Those of one service alone are in its folder.
get_filename_component(root ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
file(GLOB schemas CONFIGURE_DEPENDS ${root}/proto-schemas/events/*.schema.json ${root}/services/*/events/*.schema.json)
list(FILTER schemas EXCLUDE REGEX "/envelope\\.")
set(titles ${CMAKE_CURRENT_BINARY_DIR}/titles.cpp)
add_custom_command(
  OUTPUT ${titles}
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${titles} "-D FILES=${schemas}" -P ${CMAKE_CURRENT_SOURCE_DIR}/titles.cmake
  DEPENDS ${schemas} titles.cmake
  COMMENT "Collecting the titles of events"
  VERBATIM)
coursegate_add_data_source(coursegate_events ${titles})
