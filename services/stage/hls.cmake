# hls.js plays live streams in browsers that can't, or only far behind. It comes from npm, because Debian lacks it.
# Sets `hls_player` to the file if it could be fetched.
include(${CMAKE_CURRENT_LIST_DIR}/../../libs/npm.cmake)

set(hls_version 1.7.5)
set(hls_sha256 abcddc768851c45d70afb3edade9b3e5a2307e2d8380232446b0d51073e1a14e)
set(hls ${CMAKE_CURRENT_BINARY_DIR}/hls-${hls_version})
if(NOT EXISTS ${hls}/live_hls.js)
  coursegate_fetch_npm(hls.js ${hls_version} ${hls_sha256} ${hls} "only browsers that know HLS will play live streams"
    package/LICENSE package/dist/hls.light.min.mjs)
  if(is_fetched)
    file(READ ${hls}/package/LICENSE licence)
    file(READ ${hls}/package/dist/hls.light.min.mjs code)
    string(REGEX REPLACE "//# sourceMappingURL=[^\n]*" "" code "${code}")
    file(WRITE ${hls}/live_hls.js "/*! hls.js ${hls_version}\n${licence}*/\n${code}")
  endif()
endif()

file(GLOB hls_player ${hls}/live_hls.js)
