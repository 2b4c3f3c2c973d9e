#include "replay/debugger/rewind/same_state.h"

#include "gdbmi/base/processor/restoration.h"

#include <gtest/gtest.h>

namespace stopline::replay {
namespace {

constexpr seek::Address kFrameOfState = 0x7000;

seek::StopState stateInLoop() {
    return {std::vector<std::uint64_t>(processor::kGeneralCount, 1),
            {kFrameOfState, std::string(512, '\0')},
            {{kFrameOfState + 200, "mine"}, {0x1000, "ours"}},
            {{0x9000, "step"}}};
}

template <typename Change>
bool staysTheSameState(Change change) {
    seek::StopState changed = stateInLoop();
    change(changed);
    return isSameState(stateInLoop(), changed);
}

TEST(SameState, IgnoresLeftoversAndSharedVariables) {
    EXPECT_TRUE(
        staysTheSameState([](auto& state) { state.registers[processor::kFlagsOfSystemCall] = 0x246; }));
    EXPECT_TRUE(staysTheSameState([](auto& state) { state.frame.bytes.replace(300, 4, "junk"); }));
    EXPECT_TRUE(staysTheSameState([](auto& state) { state.variables[1].bytes = "else"; }));
}

TEST(SameState, TellsIterationsApart) {
    EXPECT_FALSE(staysTheSameState([](auto& state) { ++state.registers[0]; }));
    EXPECT_FALSE(staysTheSameState([](auto& state) { state.frame.bytes[300] = 3; })); // a caller's loop
    EXPECT_FALSE(staysTheSameState([](auto& state) { state.variables[0].bytes = "next"; }));
    EXPECT_FALSE(staysTheSameState([](auto& state) { state.counters[0].bytes = "next"; }));
    EXPECT_FALSE(isSameState({}, {}));
}

} // namespace
} // namespace stopline::replay
