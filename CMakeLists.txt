cmake_minimum_required(VERSION 4.4)
project(Stopline VERSION 0.8.0 LANGUAGES C CXX)

set(STOPLINE_PROCESSOR ${CMAKE_SYSTEM_PROCESSOR})
if(NOT IS_DIRECTORY ${PROJECT_SOURCE_DIR}/gdbmi/base/processor/${STOPLINE_PROCESSOR})
    message(FATAL_ERROR "Stopline runs only on x86_64 and aarch64, not on ${STOPLINE_PROCESSOR}. See resources/docs/internals/languages.md for porting.")
endif()

include(resources/cmake/languages.cmake)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
if(NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
# One directory for every program and module: the window finds its agent and libraries beside itself.
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# Below the prefix: the agent, the MPI modules and the demos. bin/stopline finds them relative to itself.
set(STOPLINE_PRIVATE_DIR lib/stopline)

option(STOPLINE_GUI "Build the window (needs Qt Widgets and QScintilla)" ON)
option(STOPLINE_DIAGRAM "Without the window: draw the diagram for editors (needs Qt Gui)" OFF)
if(STOPLINE_GUI)
    set(STOPLINE_DIAGRAM ON)
endif()
option(STOPLINE_SEEKER "Build stopline-seeker, which searches the past (needs Zydis and x86-64)" ON)
if(NOT IS_DIRECTORY ${PROJECT_SOURCE_DIR}/replay/seeker/mechanisms/probe/${STOPLINE_PROCESSOR})
    message(STATUS "The seeker is not built: it does not support ${STOPLINE_PROCESSOR}")
    set(STOPLINE_SEEKER OFF)
endif()
option(STOPLINE_TESTS "Build the tests and benchmarks" ON)
option(STOPLINE_WARNINGS_AS_ERRORS "Treat compiler warnings as errors" OFF)
option(STOPLINE_ASSERTIONS "Check the invariants of the debugger, the agent and the seeker" ON)
set(STOPLINE_SANITIZE "" CACHE STRING "Sanitizers (not in what is preloaded): address,undefined or thread")

# Every target links this interface; nothing else sets warning flags.
add_library(stopline_warnings INTERFACE)
if(STOPLINE_WARNINGS_AS_ERRORS OR NOT CMAKE_BUILD_TYPE STREQUAL Release) # they only slow a user's build down
    target_compile_options(stopline_warnings INTERFACE -Wall -Wextra -Wpedantic -Wshadow
        "$<$<COMPILE_LANGUAGE:CXX>:-Wnon-virtual-dtor;-Woverloaded-virtual>"
        $<$<BOOL:${STOPLINE_WARNINGS_AS_ERRORS}>:-Werror>)
endif()

# For our own programs and libraries, never for what is loaded into the user's process.
add_library(stopline_sanitizers INTERFACE)
if(STOPLINE_SANITIZE)
    target_compile_options(stopline_sanitizers INTERFACE -fsanitize=${STOPLINE_SANITIZE} -fno-omit-frame-pointer)
    target_link_options(stopline_sanitizers INTERFACE -fsanitize=${STOPLINE_SANITIZE})
    if(STOPLINE_SANITIZE MATCHES "thread") # it does not know fences, which order what a rank and we share: no threads of one program
        target_compile_options(stopline_sanitizers INTERFACE -Wno-tsan)
    endif()
endif()

# The installed programs also run where the C++ library is older than the compiler's: on compute nodes, and as a package.
add_library(stopline_own_runtime INTERFACE)
if(NOT STOPLINE_SANITIZE)
    target_link_options(stopline_own_runtime INTERFACE -static-libstdc++)
endif()

# Qt asks for this flag later. Before glibc 2.34, the second configuration would otherwise add it and rebuild everything.
set(THREADS_PREFER_PTHREAD_FLAG ON)
find_package(Threads REQUIRED)
find_package(ZLIB REQUIRED)
find_package(Qt6 6.4 REQUIRED COMPONENTS Core Network)
add_library(stopline_qt INTERFACE)
target_compile_definitions(stopline_qt INTERFACE QT_NO_CAST_FROM_ASCII QT_NO_FOREACH QT_DISABLE_DEPRECATED_BEFORE=0x060400)

# With a compile definition instead, a new version would rebuild every file.
file(CONFIGURE OUTPUT include/stopline_version.h CONTENT "#define STOPLINE_VERSION \"@PROJECT_VERSION@\"\n")
include_directories(${PROJECT_SOURCE_DIR} ${PROJECT_BINARY_DIR}/include)
include(resources/cmake/components.cmake)
set(STOPLINE_STANDARD_HEADERS <algorithm> <array> <chrono> <deque> <functional> <map> <memory> <optional> <set> <span>
    <string> <unordered_map> <variant> <vector>)
set(STOPLINE_CORE_HEADERS ${STOPLINE_STANDARD_HEADERS} <QCoreApplication> <QDir> <QElapsedTimer> <QHash> <QObject>
    <QPointer> <QProcess> <QRegularExpression> <QString> <QTimer> <QVariant>)
set(STOPLINE_WIDGET_HEADERS ${STOPLINE_CORE_HEADERS} <QAction> <QApplication> <QDockWidget> <QKeyEvent> <QLabel>
    <QPainter> <QTreeView>)
stopline_header_set(standard HEADERS ${STOPLINE_STANDARD_HEADERS} <cmath> <filesystem> <fstream> <mutex> <sstream> <thread>
    LIBRARIES Threads::Threads)
stopline_header_set(core HEADERS ${STOPLINE_CORE_HEADERS} LIBRARIES Qt6::Core stopline_qt)
if(STOPLINE_GUI)
    find_package(Qt6 6.4 REQUIRED COMPONENTS Gui Widgets)
    stopline_header_set(widgets HEADERS ${STOPLINE_WIDGET_HEADERS} LIBRARIES Qt6::Widgets stopline_qt)
    set(STOPLINE_PAINT_HEADERS widgets)
    set(STOPLINE_PAINT_LIBRARY Qt6::Widgets)
elseif(STOPLINE_DIAGRAM)
    find_package(Qt6 6.4 REQUIRED COMPONENTS Gui)
    stopline_header_set(gui HEADERS ${STOPLINE_CORE_HEADERS} <QPainter> LIBRARIES Qt6::Gui stopline_qt)
    set(STOPLINE_PAINT_HEADERS gui)
    set(STOPLINE_PAINT_LIBRARY Qt6::Gui)
endif()

add_subdirectory(tracelib)
# AArch64 has tests of its own, which need no seeker.
string(COMPARE EQUAL ${STOPLINE_PROCESSOR} aarch64 core_tests_only)
if(STOPLINE_TESTS AND NOT (STOPLINE_GUI AND (STOPLINE_SEEKER OR core_tests_only) AND TARGET stopline_mpi_openmpi))
    message(STATUS "The tests are not built: they need the window, the seeker and Open MPI")
    set(STOPLINE_TESTS OFF)
endif()

if(STOPLINE_TESTS)
    enable_testing()
endif()

add_subdirectory(gdbmi)
add_subdirectory(replay)
if(STOPLINE_DIAGRAM)
    add_subdirectory(viewer)
endif()
add_subdirectory(app)
add_subdirectory(resources)
add_subdirectory(resources/packaging)
if(STOPLINE_TESTS AND core_tests_only)
    find_package(Python3 REQUIRED COMPONENTS Interpreter)
    add_subdirectory(tests/e2e/arm)
elseif(STOPLINE_TESTS)
    find_package(GTest REQUIRED)
    add_subdirectory(tests)
endif()
