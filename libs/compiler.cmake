# What the build needs from the machine.
set(install_hint "On Debian 12 or 13, run `deploy/local/install build build-tests`, which installs the libraries.")

function(coursegate_check_compiler)
  if(NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU OR CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    message(FATAL_ERROR "Coursegate needs GCC 16 or later, but ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_ID} "
      "${CMAKE_CXX_COMPILER_VERSION}. Put its g++ first in PATH, or run deploy/local/install-toolchain. Then delete "
      "${CMAKE_BINARY_DIR}, and configure again.")
  endif()
endfunction()

# This is only a warning, because a library may have been installed from another source.
function(coursegate_report_missing_packages)
  set(sections build)
  if(BUILD_TESTING)
    list(APPEND sections build-tests)
  endif()
  execute_process(COMMAND ${CMAKE_SOURCE_DIR}/deploy/local/install --missing ${sections}
    OUTPUT_VARIABLE missing OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(missing)
    message(WARNING "These Debian packages are not installed: ${missing}. ${install_hint}")
  endif()
endfunction()
