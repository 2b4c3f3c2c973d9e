#include "replay/seeker/expression/argument_filter.h"
#include "replay/seeker/expression/syntax.h"

#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::expression;
    for (const bool fortran : {false, true}) {
        try {
            if (const std::string text(data, data + size); isArgumentFilter(text)) {
                const ThreadView thread{
                    std::vector<std::uint64_t>(17), {}, [](auto, auto) { return std::string(); }};
                if (compileArgumentFilter(text)(thread).integer > 1) {
                    std::abort();
                }
            }
            const Syntax tree = parse({reinterpret_cast<const char*>(data), size}, fortran);
            if (tree.kind == Syntax::Kind::Binary && tree.operands.size() != 2) {
                std::abort();
            }
        } catch (const Unsupported&) {
            continue; // the only permitted way to fail
        }
    }
    return 0;
}
