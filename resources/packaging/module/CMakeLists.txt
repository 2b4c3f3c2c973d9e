# Builds the MPI modules alone, for stopline-add-mpi. STOPLINE_SOURCES is the folder that holds tracelib.
cmake_minimum_required(VERSION 4.4)
project(StoplineModule LANGUAGES C CXX ASM)

include(languages.cmake)
set(STOPLINE_PRIVATE_DIR .)
set(STOPLINE_UNITY_BUILD ON)
find_package(ZLIB REQUIRED)
add_library(stopline_warnings INTERFACE)
include_directories(${STOPLINE_SOURCES})
add_subdirectory(${STOPLINE_SOURCES}/tracelib/preload preload)
