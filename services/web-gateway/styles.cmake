# Builds site.css from pages/styles, with the font Inter. Its subsets come from npm, because Debian has only the whole
# font. Sets `style_files` to the stylesheet and the fonts that could be fetched.
include(${CMAKE_CURRENT_LIST_DIR}/../../libs/npm.cmake)

set(inter_version 6.0.3)
set(inter_sha256 9d0824a511804743f2afb47435f3c92831f4bc506d7d5900b4a7a1b02e1f354c)
set(inter ${CMAKE_CURRENT_BINARY_DIR}/inter-${inter_version})
if(NOT EXISTS ${inter}/package/wght.css)
  coursegate_fetch_npm(@fontsource-variable/inter ${inter_version} ${inter_sha256} ${inter}
    "pages will use the system's font" package/wght.css package/files/*-wght-normal.woff2)
endif()

set(style_files ${CMAKE_CURRENT_BINARY_DIR}/site.css)
set(font_faces "")
if(EXISTS ${inter}/package/wght.css)
  file(READ ${inter}/package/wght.css published_faces)
  set(font_faces "/* Inter: Copyright The Inter Project Authors, SIL Open Font License 1.1 */\n")
  # A browser loads only the subsets that a page needs. Each of them has the space, and the last one that has a
  # character supplies it, so latin comes last.
  foreach(subset cyrillic latin-ext latin)
    set(name inter-${subset}-wght-normal.woff2)
    list(APPEND style_files ${inter}/package/files/${name})
    if(NOT published_faces MATCHES "${name}[^}]*unicode-range: ([^;]+)")
      message(FATAL_ERROR "Inter's wght.css has no unicode-range for ${name}.")
    endif()
    string(REPLACE " " "" range "${CMAKE_MATCH_1}")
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
