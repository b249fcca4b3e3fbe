# Browser libraries that Debian lacks are fetched from npm while the build is configured, pinned by their hashes.
# The file missing-npm-packages in the build folder lists those that could not be fetched.
include_guard(GLOBAL)
file(REMOVE ${CMAKE_BINARY_DIR}/missing-npm-packages)
set(NPM_REGISTRY https://registry.npmjs.org CACHE STRING "Where the build fetches browser libraries")
option(REQUIRE_NPM_PACKAGES "Stop if a browser library cannot be fetched, as a release must" OFF)

# Unpacks the files ARGN ("package/LICENSE") of `package` into `folder`, and sets `is_fetched`. Without the registry
# it warns with the sentence `loss`, and the build continues. Another hash than `sha256` stops the build.
function(coursegate_fetch_npm package version sha256 folder loss)
  get_filename_component(name ${package} NAME)
  set(archive ${folder}/${name}-${version}.tgz)
  set(is_fetched FALSE PARENT_SCOPE)
  file(DOWNLOAD ${NPM_REGISTRY}/${package}/-/${name}-${version}.tgz ${archive} TIMEOUT 60 TLS_VERIFY ON STATUS status)
  if(NOT status MATCHES "^0;")
    if(REQUIRE_NPM_PACKAGES)
      message(FATAL_ERROR "${package} could not be fetched from ${NPM_REGISTRY} (${status}).")
    endif()
    message(WARNING "${package} could not be fetched from ${NPM_REGISTRY} (${status}): ${loss}.")
    file(APPEND ${CMAKE_BINARY_DIR}/missing-npm-packages "${package}\n")
    return()
  endif()
  file(SHA256 ${archive} found)
  if(NOT found STREQUAL sha256)
    message(FATAL_ERROR "${archive} has the SHA-256 ${found}, not ${sha256}.")
  endif()
  file(ARCHIVE_EXTRACT INPUT ${archive} DESTINATION ${folder} PATTERNS ${ARGN})
  set(is_fetched TRUE PARENT_SCOPE)
endfunction()
