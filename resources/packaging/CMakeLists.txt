# Installation and the Debian package. The layout below the prefix is fixed, so that the tree can be moved.
set(id org.stopline.Stopline)

# Keeps libraries outside the system's directories, such as conda's Qt, reachable after installation.
set_target_properties(stopline stopline-agent stopline-files PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
install(TARGETS stopline DESTINATION bin)
install(TARGETS stopline-agent stopline-files DESTINATION ${STOPLINE_PRIVATE_DIR})
if(STOPLINE_SEEKER)
    set_target_properties(stopline-seeker PROPERTIES INSTALL_RPATH_USE_LINK_PATH ON)
    set_property(TARGET stopline-seeker APPEND PROPERTY INSTALL_RPATH $ORIGIN) # for Zydis
    install(TARGETS stopline-seeker DESTINATION ${STOPLINE_PRIVATE_DIR})
endif()

configure_file(stopline-add-mpi ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/ @ONLY)
install(PROGRAMS ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/stopline-add-mpi stopline-remote DESTINATION bin)
install(PROGRAMS ${PROJECT_SOURCE_DIR}/app/build_jobs DESTINATION share/stopline/module)
install(FILES ../cmake/languages.cmake DESTINATION share/stopline/module)
install(DIRECTORY module/ ${PROJECT_SOURCE_DIR}/tracelib DESTINATION share/stopline/module PATTERN __pycache__ EXCLUDE)
# The same layout in the build tree.
configure_file(module/CMakeLists.txt ${CMAKE_BINARY_DIR}/share/stopline/module/CMakeLists.txt COPYONLY)
configure_file(../cmake/languages.cmake ${CMAKE_BINARY_DIR}/share/stopline/module/ COPYONLY)
configure_file(${PROJECT_SOURCE_DIR}/app/build_jobs ${CMAKE_BINARY_DIR}/share/stopline/module/ COPYONLY)
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/tracelib ${CMAKE_BINARY_DIR}/share/stopline/module/tracelib SYMBOLIC)

install(FILES ../../README.md ../../CHANGELOG.md ../../LICENSE DESTINATION share/doc/stopline)
install(DIRECTORY ../docs ../screenshots DESTINATION share/doc/stopline/resources)
install(FILES ${CMAKE_BINARY_DIR}/app/stopline.1 DESTINATION share/man/man1)
install(FILES completion.bash DESTINATION share/bash-completion/completions RENAME stopline)
if(STOPLINE_GUI)
    install(FILES ${id}.desktop ${id}.Recording.desktop DESTINATION share/applications)
    install(FILES ${id}.xml DESTINATION share/mime/packages)
    install(FILES ${id}.metainfo.xml DESTINATION share/metainfo)
    install(FILES ../icons/stopline.svg DESTINATION share/icons/hicolor/scalable/apps)
endif()

set(CPACK_GENERATOR DEB)
set(CPACK_PACKAGE_NAME stopline)
set(CPACK_PACKAGE_CONTACT "Stopline maintainers")
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "Debugger for MPI programs that can go back in time")
set(CPACK_PACKAGE_DESCRIPTION "Stopline runs gdb on every rank, records every message, and takes the job\nback to any point of its space-time diagram.")
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_DEPENDS "gdb, openmpi-bin | mpich")
if(STOPLINE_GUI)
    # Qt loads these as plugins, so dpkg-shlibdeps does not see them.
    string(APPEND CPACK_DEBIAN_PACKAGE_DEPENDS ", qt6-qpa-plugins, libqt6svg6, qt6-svg-plugins | libqt6svg6 (<< 6.8), fonts-dejavu-core")
endif()
include(CPack)
