# Defines stopline_zydis. The ranks' hosts may lack Zydis, so a shared library is installed beside the seeker.
# conda-forge has no package of it. A build with conda's compiler takes the system's, which needs only an old glibc.
block()
    set(CMAKE_IGNORE_PREFIX_PATH "")
    set(roots ${Zydis_ROOT} $ENV{Zydis_ROOT})
    find_library(STOPLINE_ZYDIS_LIBRARY Zydis HINTS ${roots} PATHS /usr
        PATH_SUFFIXES lib lib64 lib/${CMAKE_SYSTEM_PROCESSOR}-linux-gnu NO_CMAKE_FIND_ROOT_PATH)
    find_path(STOPLINE_ZYDIS_HEADERS Zydis/Disassembler.h HINTS ${roots} PATHS /usr PATH_SUFFIXES include NO_CMAKE_FIND_ROOT_PATH)
    if(NOT STOPLINE_ZYDIS_LIBRARY OR NOT EXISTS ${STOPLINE_ZYDIS_HEADERS}/Zycore)
        message(FATAL_ERROR "Zydis 4 or 5 with Zycore was not found. Install libzydis-dev or zydis-devel, or set Zydis_ROOT to a prefix with both; see resources/docs/install.md.")
    endif()

    # The other headers and libraries of that prefix stay out of the search paths.
    set(folder ${CMAKE_CURRENT_BINARY_DIR}/zydis)
    file(MAKE_DIRECTORY ${folder} ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
    foreach(name Zydis Zycore)
        file(CREATE_LINK ${STOPLINE_ZYDIS_HEADERS}/${name} ${folder}/${name} SYMBOLIC)
    endforeach()
    file(REAL_PATH ${STOPLINE_ZYDIS_LIBRARY} library)
    execute_process(COMMAND ${CMAKE_OBJDUMP} -p ${library} OUTPUT_VARIABLE headers COMMAND_ERROR_IS_FATAL ANY)
    if(headers MATCHES "SONAME +([^\n]+)")
        set(copy ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/${CMAKE_MATCH_1})
        configure_file(${library} ${copy} COPYONLY)
        install(FILES ${copy} DESTINATION ${STOPLINE_PRIVATE_DIR})
        set(library ${copy})
    endif()
    add_library(stopline_zydis INTERFACE)
    target_include_directories(stopline_zydis SYSTEM INTERFACE ${folder})
    target_link_libraries(stopline_zydis INTERFACE ${library})

    # Each header begins with the licence.
    file(READ ${folder}/Zydis/Zydis.h header)
    string(FIND "${header}" "*/" end)
    string(SUBSTRING "${header}" 0 ${end} licence)
    file(WRITE ${folder}/LICENSE "${licence}*/\n")
    install(FILES ${folder}/LICENSE DESTINATION share/doc/stopline/third-party/zydis)
endblock()
