# For FetchContent and add_subdirectory(): defines the same targets as find_package(grape). Meson does the build, through
# install.py.
cmake_minimum_required(VERSION 4.4)
project(grape LANGUAGES C CXX)

set(GRAPE_OPTIONS "" CACHE STRING "A list of further arguments for `meson setup`, such as -Dprofile=edge")
if(CMAKE_CROSSCOMPILING AND NOT "${GRAPE_OPTIONS} $ENV{GRAPE_OPTIONS}" MATCHES "--cross-file")
  message(FATAL_ERROR "To compile Grape for another system, set GRAPE_OPTIONS to --cross-file=FILE. "
    "${CMAKE_CURRENT_SOURCE_DIR}/packaging/cross has such files.")
endif()
find_package(Python3 3.14 REQUIRED COMPONENTS Interpreter)

set(prefix "${CMAKE_CURRENT_BINARY_DIR}/installed")
list(JOIN CMAKE_C_COMPILER_LAUNCHER " " c_launcher)
list(JOIN CMAKE_CXX_COMPILER_LAUNCHER " " cxx_launcher)
set(install_py "${CMAKE_COMMAND}" -E env
  "CC=${c_launcher} ${CMAKE_C_COMPILER}" "CXX=${cxx_launcher} ${CMAKE_CXX_COMPILER}"
  "${Python3_EXECUTABLE}" "${CMAKE_CURRENT_SOURCE_DIR}/install.py"
  --private --prefix "${prefix}" --work "${CMAKE_CURRENT_BINARY_DIR}" ${GRAPE_OPTIONS})

# Meson writes the definitions of the targets when it configures.
execute_process(COMMAND ${install_py} --until configure RESULT_VARIABLE status)
if(NOT status EQUAL 0)
  message(FATAL_ERROR "Grape could not be configured; the lines above say why.")
endif()
file(COPY "${CMAKE_CURRENT_BINARY_DIR}/grape-objects/capi/grape-config.cmake" DESTINATION "${prefix}/lib/cmake/grape")
file(MAKE_DIRECTORY "${prefix}/include")
include("${prefix}/lib/cmake/grape/grape-config.cmake")

get_target_property(shared grape::grape IMPORTED_LOCATION)
get_target_property(static grape::static IMPORTED_LOCATION)
add_custom_target(grape_build ALL COMMAND ${install_py} BYPRODUCTS "${shared}" "${static}" USES_TERMINAL VERBATIM)
foreach(target grape::grape grape::static)
  set_target_properties(${target} PROPERTIES IMPORTED_GLOBAL TRUE)
  add_dependencies(${target} grape_build)
endforeach()
