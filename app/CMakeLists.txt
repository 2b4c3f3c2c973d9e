find_path(QSCINTILLA_INCLUDE_DIR Qsci/qsciscintilla.h PATH_SUFFIXES qt6 REQUIRED)
find_library(QSCINTILLA_LIBRARY NAMES qscintilla2_qt6 REQUIRED)

# Only the executable links the session: the window's tests replace it with a scripted one.
stopline_component(stopline_script script QT core USES stopline_words)
stopline_component(stopline_app_core cli QT core USES stopline_script)
stopline_component(stopline_commands commands QT core USES stopline_app_core stopline_job stopline_export)

stopline_component(stopline_widgets widgets QT widgets USES stopline_app_core Qt6::Widgets)
stopline_component(stopline_source source QT widgets USES stopline_widgets ${QSCINTILLA_LIBRARY})
stopline_component(stopline_panels panels QT widgets USES stopline_widgets stopline_viewer)
stopline_component(stopline_app window QT widgets USES stopline_panels stopline_source ALONE window_main.cpp)
target_include_directories(stopline_source SYSTEM PUBLIC ${QSCINTILLA_INCLUDE_DIR})
target_sources(stopline_widgets PRIVATE ../resources/stopline.qrc)
set_target_properties(stopline_widgets PROPERTIES AUTORCC ON)

add_executable(stopline main.cpp)
target_link_libraries(stopline PRIVATE stopline_app stopline_commands stopline_replay)
stopline_precompile(stopline core)

include(GNUInstallDirs)
install(TARGETS stopline RUNTIME DESTINATION ${CMAKE_INSTALL_BINDIR})
install(FILES ../resources/packaging/org.stopline.Stopline.desktop DESTINATION ${CMAKE_INSTALL_DATADIR}/applications)
install(FILES ../resources/icons/stopline.svg DESTINATION ${CMAKE_INSTALL_DATADIR}/icons/hicolor/scalable/apps)
