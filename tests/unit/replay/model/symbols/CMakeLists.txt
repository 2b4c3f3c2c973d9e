# Programs whose call sites are known, built in the ways that debug information comes in, then looked at while they wait.
set(folder ${CMAKE_CURRENT_BINARY_DIR}/programs)
set(source ${CMAKE_CURRENT_SOURCE_DIR}/programs)
set(headers ${source}/mark.h ${source}/wrapped_mark.h)
set(outputs)
file(MAKE_DIRECTORY ${folder})
find_program(STOPLINE_GFORTRAN gfortran)

# variant(<name> <compiler> <options> <sources>...): builds programs/<name>.
function(variant name compiler options)
    list(TRANSFORM ARGN PREPEND ${source}/)
    add_custom_command(OUTPUT ${folder}/${name}
        COMMAND ${compiler} ${options} -Wl,--build-id -o ${folder}/${name} ${ARGN}
        WORKING_DIRECTORY ${folder} DEPENDS ${ARGN} ${headers}
        COMMENT "Building look-up program ${name}" COMMAND_EXPAND_LISTS VERBATIM)
    set(outputs ${outputs} ${folder}/${name} PARENT_SCOPE)
endfunction()

# derived(<name> <command>...): makes programs/<name> by binutils from programs that are described above it.
function(derived name)
    add_custom_command(OUTPUT ${folder}/${name} COMMAND ${ARGN} WORKING_DIRECTORY ${folder} DEPENDS ${outputs}
        COMMENT "Deriving look-up program ${name}" VERBATIM)
    set(outputs ${outputs} ${folder}/${name} PARENT_SCOPE)
endfunction()

set(c ${CMAKE_C_COMPILER})
variant(pie ${c} "-g;-O0;-fPIE;-pie" plain.c mark.c)
variant(no_pie ${c} "-g;-O0;-fno-pie;-no-pie" plain.c mark.c)
variant(dwarf4 ${c} "-gdwarf-4;-O0" plain.c mark.c)
variant(compressed ${c} "-g;-gz=zlib;-O0" plain.c mark.c)
variant(split ${c} "-g;-gsplit-dwarf;-O0" plain.c mark.c)
variant(no_debug_info ${c} "-g0;-O0" plain.c mark.c)
variant(optimised ${c} "-g;-O2;-fno-inline;-fno-ipa-cp;-fno-optimize-sibling-calls;-fno-tree-tail-merge" plain.c mark.c)
variant(classes ${CMAKE_CXX_COMPILER} "-g;-O0;-I${source}" classes.cpp mark.c)
variant(inlined ${CMAKE_CXX_COMPILER}
    "-g;-O2;-fno-optimize-sibling-calls;-fdebug-prefix-map=${source}/wrapped_mark.h=/usr/include/wrapped_mark.h" inlined.cpp mark.c)
if(STOPLINE_GFORTRAN)
    variant(fortran ${STOPLINE_GFORTRAN} "-g;-O0" fortran.F90 mark.c)
else()
    message(STATUS "gfortran not found: source look-up is not tested with Fortran")
endif()
variant(libmarked.so ${c} "-g;-O0;-fPIC;-shared" library.c mark.c)
add_custom_command(OUTPUT ${folder}/uses_library
    COMMAND ${c} -g -O0 -o ${folder}/uses_library ${source}/uses_library.c -L${folder} -lmarked -Wl,-rpath,$ORIGIN
    DEPENDS ${source}/uses_library.c ${folder}/libmarked.so ${headers}
    COMMENT "Building look-up program uses_library" VERBATIM)
derived(no_aranges ${CMAKE_OBJCOPY} -R .debug_aranges pie no_aranges)
derived(no_id ${CMAKE_OBJCOPY} -R .note.gnu.build-id pie no_id)
derived(no_id_dwarf4 ${CMAKE_OBJCOPY} -R .note.gnu.build-id dwarf4 no_id_dwarf4)
derived(no_id_optimised ${CMAKE_OBJCOPY} -R .note.gnu.build-id optimised no_id_optimised)
derived(no_id_no_aranges ${CMAKE_OBJCOPY} -R .debug_aranges no_id no_id_no_aranges)
derived(no_id_stripped ${CMAKE_STRIP} -o no_id_stripped no_id)
derived(stripped ${CMAKE_STRIP} -o stripped pie)
derived(separate sh -c
    "\"$1\" --only-keep-debug pie separate.debug && \"$1\" --strip-all --add-gnu-debuglink=separate.debug pie separate"
    sh ${CMAKE_OBJCOPY})
# Its debug information belongs to another build: it must not be used.
derived(mismatched sh -c
    "\"$1\" --only-keep-debug dwarf4 wrong.debug && \"$1\" --strip-debug --add-gnu-debuglink=wrong.debug no_pie mismatched"
    sh ${CMAKE_OBJCOPY})
add_custom_target(source_lines_programs DEPENDS ${outputs} ${folder}/uses_library)

set_property(SOURCE ${CMAKE_CURRENT_SOURCE_DIR}/source_lines_test.cpp
    ${CMAKE_CURRENT_SOURCE_DIR}/build_identity_test.cpp TARGET_DIRECTORY replay_tests
    PROPERTY COMPILE_DEFINITIONS STOPLINE_LOOKUP_PROGRAMS="${folder}" STOPLINE_LOOKUP_SOURCES="${source}")
add_dependencies(replay_tests source_lines_programs)
