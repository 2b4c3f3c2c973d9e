// The preloaded library cannot load Zydis. This compares its small decoders with the seeker's.
#include "replay/seeker/mechanisms/flow/x86_64/encoding.h"
#include "tests/unit/replay/seeker/decoder/all_forms.h"
#include "tracelib/machine/atomic_sites.h"
#include "tracelib/machine/machine.h"

#include <gtest/gtest.h>

#include <set>

namespace stopline::flow {
namespace {

TEST(PreloadedDecoders, AgreeWithTheModel) {
    std::set<std::string> wrong;
    std::set<std::string> known;
    int atomics = 0;
    forEachForm([&](const std::string& bytes, const Instruction& one) {
        const machine::Code code(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
        const auto expect = [&](bool holds, const char* what) {
            if (!holds) {
                wrong.insert(one.name + ": " + what);
            }
        };
        Encoding encoding;
        ASSERT_TRUE(Decoder().decode(bytes, 0, &encoding));
        // A branch with a prefix for 16 bits differs between processors.
        if (const auto shape = machine::instructionShape(code);
            shape.length != 0 && (one.target() == 0 || bytes.find('\x66') == std::string::npos)) {
            known.insert(one.name);
            expect(shape.length == one.next && shape.modRmOffset == encoding.modRmOffset, "shape");
        }
        if (const Argument* memory = one.access(); memory != nullptr && memory->size != 0) {
            expect(std::uint64_t(machine::accessWidth(code.data()).bytes) <=
                       (one.lanes ? one.lanes->bytes : memory->size),
                   "width");
        }
        if (const auto atomic = machine::decodeAtomic(code)) {
            ++atomics;
            expect(encoding.isLocked && atomic->bytes == one.access()->size &&
                       atomic->source == encoding.regField &&
                       atomic->memory.displacement == std::int32_t(one.access()->constant),
                   "atomic");
        }
    });
    EXPECT_EQ(wrong, std::set<std::string>());
    EXPECT_GT(known.size(), 1000U);
    EXPECT_GE(atomics, 9);
}

} // namespace
} // namespace stopline::flow
