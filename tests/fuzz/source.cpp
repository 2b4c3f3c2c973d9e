// The scanner of source files, in each form.
#include "gdbmi/source/source_file.h"

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::source;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    for (const Form form : {Form::C, Form::FreeFortran, formOf("a.f", text)}) {
        const SourceFile file(text, form);
        int line = 0;
        for (const Statement& one : file.statementsByLine()) {
            if (one.firstLine() <= line || one.lastLine() < one.firstLine() || one.key().empty()) {
                std::abort();
            }
            line = one.lastLine();
        }
        if (std::ranges::count(file.listing(), '\t') != 5 * std::ssize(file.statements())) {
            std::abort();
        }
    }
    return 0;
}
