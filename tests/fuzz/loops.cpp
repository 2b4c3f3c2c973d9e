// The loops of a source file, and what their text says about their counters.
#include "replay/debugger/session/steps/loop_text.h"

#include <algorithm>
#include <cstdlib>

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace stopline::replay;
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const std::ptrdiff_t lines = std::ranges::count(text, '\n') + 1;
    for (const std::string_view path : {"a.cpp", "a.f90", "a.f", "a.py"}) {
        for (const SourceLoop& loop : sourceLoops(path, text)) {
            const LoopText facts = readLoopText(path, text, loop);
            const auto isInLoop = [&loop](int line) { return loop.holds(line); };
            if (loop.first < 1 || loop.last < loop.first || loop.last > lines ||
                !std::ranges::all_of(facts.bodyLines, isInLoop)) {
                std::abort();
            }
        }
    }
    return 0;
}
