# Builds site.css from pages/styles, with the font Inter. Its subsets come from npm, because Debian has only the whole
# font. Sets `style_files` to the stylesheet and the fonts that could be fetched.
include(${CMAKE_CURRENT_LIST_DIR}/../../libs/npm.cmake)

set(inter_version 5.2.8)
set(inter_sha256 de400e4154a9cbd8ecdaf99183b39a1277a217d967472bfa8b33af1dafc324a7)
set(inter ${CMAKE_CURRENT_BINARY_DIR}/inter-${inter_version})
if(NOT EXISTS ${inter}/package/unicode.json)
  coursegate_fetch_npm(@fontsource-variable/inter ${inter_version} ${inter_sha256} ${inter}
    "pages will use the system's font" package/unicode.json package/files/*-wght-normal.woff2)
endif()

set(style_files ${CMAKE_CURRENT_BINARY_DIR}/site.css)
set(font_faces "")
if(EXISTS ${inter}/package/unicode.json)
  file(READ ${inter}/package/unicode.json ranges)
  set(font_faces "/* Inter: Copyright The Inter Project Authors, SIL Open Font License 1.1 */\n")
  foreach(subset latin-ext latin cyrillic) # a browser loads only those that a page needs
    set(name inter-${subset}-wght-normal.woff2)
    list(APPEND style_files ${inter}/package/files/${name})
    string(JSON range GET "${ranges}" ${subset})
    file(SHA256 ${inter}/package/files/${name} hash)
    string(SUBSTRING ${hash} 0 16 hash) # as in site::pages::asset_path
    string(APPEND font_faces "@font-face { font-family: Inter; font-weight: 100 900; font-display: swap; "
      "src: url(/assets/${hash}.${name}); unicode-range: ${range}; }\n")
  endforeach()
endif()
file(CONFIGURE OUTPUT fonts.css CONTENT "${font_faces}")

# A later file may override an earlier one.
set(styles base components forms tables shell student account messages offers today course contacts)
list(TRANSFORM styles REPLACE ".+" "${CMAKE_CURRENT_SOURCE_DIR}/pages/styles/\\0.css")
list(PREPEND styles ${CMAKE_CURRENT_BINARY_DIR}/fonts.css)
add_custom_command(OUTPUT site.css COMMAND ${CMAKE_COMMAND} -E cat ${styles} > site.css DEPENDS ${styles} VERBATIM)
