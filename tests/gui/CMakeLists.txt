stopline_header_set(qtest HEADERS ${STOPLINE_WIDGET_HEADERS} <QMainWindow> <QSettings> <QSignalSpy> <QTest>
    LIBRARIES Qt6::Network Qt6::Test Qt6::Widgets stopline_qt)

# stopline_gui_tests(<folder> <library>...)
# Links the Qt Test classes of a folder into <folder>_gui_tests. Each *_test.cpp file is one test.
function(stopline_gui_tests folder)
    set(target ${folder}_gui_tests)
    file(GLOB suites CONFIGURE_DEPENDS ${folder}/*_test.cpp)
    file(GLOB fixtures CONFIGURE_DEPENDS ${folder}/*_fixture.h)
    add_executable(${target} suite.cpp ${suites} ${fixtures})
    set_target_properties(${target} PROPERTIES AUTOMOC ON AUTOGEN_ORIGIN_DEPENDS OFF)
    target_link_libraries(${target} PRIVATE ${ARGN})
    stopline_precompile(${target} qtest)
    stopline_group_tests(${target} app/variables_test.cpp viewer/diagram_races_test.cpp)
    list(TRANSFORM suites REPLACE ".*/(.*)_test[.]cpp" "\\1")
    foreach(suite IN LISTS suites)
        add_test(NAME ${folder}.${suite} COMMAND ${target} ${suite})
        set_tests_properties(${folder}.${suite} PROPERTIES TIMEOUT 300 LABELS "gui;${folder}"
            ENVIRONMENT "QT_QPA_PLATFORM=offscreen;FONTCONFIG_FILE=${CMAKE_CURRENT_SOURCE_DIR}/fonts.conf")
    endforeach()
endfunction()

add_subdirectory(app)
add_subdirectory(viewer EXCLUDE_FROM_ALL)
stopline_gui_tests(app stopline_app stopline_scripted_session stopline_viewer_synthetic)
stopline_gui_tests(viewer stopline_viewer stopline_viewer_synthetic)
