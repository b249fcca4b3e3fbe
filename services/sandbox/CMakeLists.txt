coursegate_service(sandbox
  LIBS coursegate_base coursegate_async coursegate_http coursegate_images coursegate_log coursegate_runtime nlohmann_json::nlohmann_json OpenSSL::Crypto ZLIB::ZLIB fmt::fmt)

# Course data, templates and the page become part of the program: it works from any folder.
set(embedded_files
  course/247644.tsv course/recorded-row.tsv course/templates.json
  page/index.html page/page.css page/page.js page/helpers.js page/icon.svg page/player.css page/player.js
  page/phone.html page/phone.css page/phone.js page/pay.html page/pay.css page/pay.js
  videos/lists.mp4 videos/loops.mp4 videos/queries.mp4)
list(TRANSFORM embedded_files PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/ OUTPUT_VARIABLE embedded_paths)
add_custom_command(
  OUTPUT ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp
  COMMAND ${CMAKE_COMMAND} -D OUTPUT=${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp
    -D FOLDER=${CMAKE_CURRENT_SOURCE_DIR} "-D FILES=${embedded_files}" -P ${CMAKE_CURRENT_SOURCE_DIR}/embed.cmake
  DEPENDS ${embedded_paths} embed.cmake
  VERBATIM)
coursegate_add_data_source(sandbox-lib ${CMAKE_CURRENT_BINARY_DIR}/embedded.cpp)
