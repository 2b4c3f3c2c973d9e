# usage: cmake -D MOC=<program> -D HEADERS=<list> -D OUTPUT=<file> -P moc.cmake
# Writes the meta-object code of all headers into one file, which then joins its folder's unity build.
# moc gets no include paths: it needs nothing from other headers, and reading them takes most of its time.
set(code "")
foreach(header IN LISTS HEADERS)
    file(STRINGS ${header} marks REGEX "^ *Q_(OBJECT|GADGET|NAMESPACE)")
    if(marks)
        execute_process(COMMAND ${MOC} ${header} OUTPUT_VARIABLE part COMMAND_ERROR_IS_FATAL ANY)
        string(APPEND code "${part}")
    endif()
endforeach()
file(WRITE ${OUTPUT}.new "${code}")
file(COPY_FILE ${OUTPUT}.new ${OUTPUT} ONLY_IF_DIFFERENT)
