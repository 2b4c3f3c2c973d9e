# Everything here uses the interfaces of a session. Only the two main functions construct one.
stopline_component(stopline_script script QT core USES stopline_inspect stopline_steps stopline_session_over_time stopline_explain)
stopline_component(stopline_dispatch dispatch QT core USES stopline_script)
stopline_component(stopline_array_files array_files QT core USES stopline_dispatch)
stopline_component(stopline_verbs verbs GROUPED APART over_time past questions state QT core USES stopline_array_files)
stopline_component(stopline_batch batch QT core USES stopline_verbs)
add_library(stopline_demo_files STATIC ../resources/demos.qrc)
set_target_properties(stopline_demo_files PROPERTIES AUTORCC ON)
target_link_libraries(stopline_demo_files PRIVATE Qt6::Core)
stopline_component(stopline_demos demos QT core USES stopline_mi PRIVATE stopline_demo_files)
stopline_component(stopline_app_core cli QT core USES stopline_batch stopline_demos)
stopline_component(stopline_commands commands QT core USES stopline_app_core stopline_job stopline_export stopline_report)
stopline_component(stopline_dap dap QT core USES stopline_app_core)

find_package(PkgConfig REQUIRED)
pkg_check_modules(READLINE REQUIRED IMPORTED_TARGET readline)
# Its compiler flags redefine feature macros, which the precompiled header forbids.
set_target_properties(PkgConfig::READLINE PROPERTIES INTERFACE_COMPILE_OPTIONS "")
stopline_component(stopline_prompt prompt QT core USES stopline_app_core PRIVATE PkgConfig::READLINE)

stopline_component(stopline_remote remote QT core USES stopline_mi Qt6::Network)
stopline_component(stopline_mcp mcp QT core USES stopline_remote)
stopline_component(stopline_serve serve QT core USES stopline_prompt stopline_remote)

add_executable(stopline main.cpp)
target_link_libraries(stopline PRIVATE $<$<BOOL:${STOPLINE_GUI}>:stopline_app> stopline_serve stopline_mcp stopline_commands stopline_dap stopline_replay stopline_own_runtime)
target_compile_definitions(stopline PRIVATE STOPLINE_GUI=$<BOOL:${STOPLINE_GUI}> STOPLINE_DIAGRAM=$<BOOL:${STOPLINE_DIAGRAM}>)
stopline_precompile(stopline core)
add_dependencies(stopline stopline-jobs)
add_custom_command(TARGET stopline POST_BUILD COMMAND stopline help --man > stopline.1 BYPRODUCTS stopline.1 VERBATIM)

if(STOPLINE_DIAGRAM)
    target_link_libraries(stopline_array_files PRIVATE Qt6::Gui)
    stopline_component(stopline_dap_diagram dap_diagram QT ${STOPLINE_PAINT_HEADERS} USES stopline_dap PRIVATE stopline_viewer_paint)
    target_link_libraries(stopline PRIVATE stopline_dap_diagram)
endif()

stopline_join_units(stopline_script stopline_dispatch stopline_verbs)
stopline_join_units(stopline_batch stopline_app_core stopline_commands stopline_dap stopline_prompt stopline_serve)

if(NOT STOPLINE_GUI)
    return()
endif()

find_path(QSCINTILLA_INCLUDE_DIR Qsci/qsciscintilla.h PATH_SUFFIXES qt6)
find_library(QSCINTILLA_LIBRARY NAMES qscintilla2_qt6)
if(NOT QSCINTILLA_INCLUDE_DIR OR NOT QSCINTILLA_LIBRARY)
    message(FATAL_ERROR "The window needs QScintilla for Qt 6 (Debian: libqscintilla2-qt6-dev). Install it, or build "
        "without the window: cmake --preset nogui")
endif()

stopline_component(stopline_widgets widgets QT widgets USES stopline_app_core Qt6::Widgets)
stopline_component(stopline_source source QT widgets USES stopline_widgets ${QSCINTILLA_LIBRARY})
stopline_component(stopline_panels panels GROUPED APART frames messages QT widgets USES stopline_widgets stopline_viewer)
stopline_component(stopline_views views QT widgets USES stopline_widgets)
stopline_component(stopline_analysis_panels analysis QT widgets USES stopline_widgets stopline_viewer)
stopline_component(stopline_app window QT widgets USES stopline_analysis_panels stopline_views stopline_panels stopline_source stopline_serve PRIVATE stopline_session ALONE window_main.cpp)
target_link_libraries(stopline_app PRIVATE ${CMAKE_DL_LIBS})
target_link_options(stopline PRIVATE LINKER:--dynamic-list=${CMAKE_CURRENT_SOURCE_DIR}/window/exports.list)
target_include_directories(stopline_source SYSTEM PUBLIC ${QSCINTILLA_INCLUDE_DIR})

# The Help menu shows the manual.
file(GLOB manual CONFIGURE_DEPENDS ../README.md ../resources/docs/*.md ../resources/docs/internals/*.md
    ../resources/screenshots/*.png ../resources/screenshots/*.gif)
set(entries)
foreach(path IN LISTS manual)
    file(RELATIVE_PATH name ${PROJECT_SOURCE_DIR} ${path})
    string(REPLACE "&" "&amp;" path ${path})
    string(APPEND entries "<file alias=\"${name}\">${path}</file>\n")
endforeach()
file(CONFIGURE OUTPUT manual.qrc CONTENT "<RCC><qresource>\n@entries@</qresource></RCC>\n" @ONLY)
qt_add_big_resources(manual_object ${CMAKE_CURRENT_BINARY_DIR}/manual.qrc)
target_compile_options(rcc_object_manual PRIVATE -fno-lto) # rcc writes the data into the object file
add_library(stopline_resources STATIC ../resources/stopline.qrc ${manual_object})
set_target_properties(stopline_resources PROPERTIES AUTORCC ON)
target_link_libraries(stopline_resources PRIVATE Qt6::Core)
target_link_libraries(stopline_widgets PRIVATE stopline_resources)

stopline_join_units(stopline_widgets stopline_panels)
stopline_join_units(stopline_app stopline_source stopline_views stopline_analysis_panels)
