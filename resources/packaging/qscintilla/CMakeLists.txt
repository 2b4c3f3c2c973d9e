# A static QScintilla for Qt 6, which conda-forge lacks. build-qscintilla runs this.
# It has only the window's three languages and no printing, which would need Qt PrintSupport and CUPS.
cmake_minimum_required(VERSION 4.4)
project(QScintilla LANGUAGES CXX)
find_package(Qt6 6.4 REQUIRED COMPONENTS Widgets)

file(READ ${SOURCES}/scintilla/src/Catalogue.cpp catalogue)
string(REGEX REPLACE "(\tLINK_LEXER\\(lm[A-Za-z0-9_]+\\);\r?\n)+"
    "LINK_LEXER(lmCPP) LINK_LEXER(lmF77) LINK_LEXER(lmFortran) LINK_LEXER(lmNull) LINK_LEXER(lmPython)\n" catalogue "${catalogue}")
file(WRITE ${CMAKE_BINARY_DIR}/Catalogue.cpp "${catalogue}")

file(GLOB engine ${SOURCES}/scintilla/src/*.cpp ${SOURCES}/scintilla/lexlib/*.cpp)
list(FILTER engine EXCLUDE REGEX "/Catalogue.cpp$")
foreach(language CPP Fortran Null Python)
    list(APPEND engine ${SOURCES}/scintilla/lexers/Lex${language}.cpp)
endforeach()

file(GLOB widget ${SOURCES}/src/*.cpp ${SOURCES}/src/*.h ${SOURCES}/src/Qsci/*.h)
list(FILTER widget EXCLUDE REGEX "/(qscilexer[a-z0-9]+|qsciprinter|qscimacro|MacPasteboardMime)[.](h|cpp)$")
foreach(language cpp fortran fortran77 python)
    list(APPEND widget ${SOURCES}/src/qscilexer${language}.cpp ${SOURCES}/src/Qsci/qscilexer${language}.h)
endforeach()

add_library(qscintilla2_qt6 STATIC ${engine} ${widget} ${CMAKE_BINARY_DIR}/Catalogue.cpp)
set_target_properties(qscintilla2_qt6 PROPERTIES AUTOMOC ON POSITION_INDEPENDENT_CODE ON CXX_STANDARD 17)
target_include_directories(qscintilla2_qt6 PRIVATE ${SOURCES}/src ${SOURCES}/scintilla/include ${SOURCES}/scintilla/lexlib
    ${SOURCES}/scintilla/src)
target_compile_definitions(qscintilla2_qt6 PRIVATE SCINTILLA_QT SCI_LEXER INCLUDE_DEPRECATED_FEATURES NDEBUG QT_NO_DEBUG)
target_compile_options(qscintilla2_qt6 PRIVATE -O1 -w -ffile-prefix-map=${SOURCES}=qscintilla)
target_link_libraries(qscintilla2_qt6 PRIVATE Qt6::Widgets)
target_precompile_headers(qscintilla2_qt6 PRIVATE <QWidget>)
set_property(SOURCE ${engine} PROPERTY SKIP_PRECOMPILE_HEADERS ON)

install(TARGETS qscintilla2_qt6 DESTINATION lib)
install(DIRECTORY ${SOURCES}/src/Qsci DESTINATION include)
install(FILES ${SOURCES}/LICENSE ${SOURCES}/scintilla/src/License.txt DESTINATION licences)
install(FILES CMakeLists.txt build-qscintilla DESTINATION licences/recipe)
