// A peek reads the stack or one number of a stopped thread without gdb.
#pragma once

#include <cstdint>
#include <string>
#include <tuple>
#include <vector>

namespace stopline::peek {

inline constexpr const char* kPeekOption = "--peek"; ///< This is an option of stopline-seeker.

/// A SavedStack stores it in the encoding of positional.h, so its fields() must not change.
struct Frame {
    std::uint64_t address = 0;
    std::string function = {}; ///< It is empty if the function is unknown.
    std::string file = {};
    int line = 0;
    std::string library = {}; ///< empty for the program itself

    auto fields() { return std::tie(address, function, file, line, library); }
};

struct Request {
    int pid = 0; ///< Zero means the rank that the agent traces.
    /// Unless it is zero, the frames before the one at this address are left out.
    std::uint64_t firstAddress = 0;
    std::string expression = {}; ///< If it is empty, the stack is wanted.
    std::uint64_t frame = 0;     ///< for the expression, as an index into Answer::frames
    /// As in debuginfo::ThreadState. The agent adds them unless the process has a gdb.
    std::vector<std::uint64_t> registers = {};
    /// The memory from the stack pointer on, for a process that goes on waiting in the library meanwhile.
    std::string stackTop = {};

    auto fields() { return std::tie(pid, firstAddress, expression, frame, registers, stackTop); }
};

/// Without frames or a value, gdb has to answer.
struct Answer {
    std::vector<Frame> frames = {}; ///< innermost first, with inlined calls
    std::string value = {};         ///< as gdb prints it
    std::string scope = {};         ///< equal for frames that see the same names

    auto fields() { return std::tie(frames, value, scope); }
};

} // namespace stopline::peek
