// Reads the interpreter's frames and code objects directly. That allocates nothing, and a thread needs no
// lock for its own frames.
#pragma once

#include "tracelib/preload/base/memo.h"
#include "tracelib/preload/rank/python/python_api.h"

#include <cstring>
#include <span>

namespace stopline::preload {

using PythonObject = PythonApi::Object;

/// Returns the value of the register that gdb calls fs_base, which is also Python's identifier of the thread.
[[nodiscard]] inline std::uint64_t threadPointer() {
    return reinterpret_cast<std::uint64_t>(__builtin_thread_pointer());
}

/// What is known of a code object.
struct CodeFacts {
    /// This is a hash of its file, name and first line, which is equal in all processes.
    std::uint64_t key : 61;
    std::uint64_t hasFile : 1;      ///< It is neither frozen nor made from a string.
    std::uint64_t isUsers : 1;      ///< Its file is not installed.
    std::uint64_t isExpression : 1; ///< It is a comprehension or a lambda.
};

/// Reads frames, and caches the facts about code objects. PythonRank owns it.
class FrameReader {
  public:
    /// Only the first call counts.
    static void noteStartDirectory();
    [[nodiscard]] static const char* startDirectory();

    /// Works like PythonLayout::forEachFrame().
    template <typename Visit>
    static void forEachFrame(const void* threadState, const Visit& visit) {
        python.layout.forEachFrame(
            std::uint64_t(toWord(threadState)), read, [&visit](std::uint64_t frame, std::uint64_t code) {
                return visit(fromWord<void*>(Word(frame)), fromWord<PythonObject>(Word(code)));
            });
    }
    [[nodiscard]] static PythonObject codeOf(const void* frame);
    /// Returns the offset of the frame's instruction, in bytes.
    [[nodiscard]] static int instructionOf(const void* frame, PythonObject code);
    /// Returns a borrowed reference, or null if the variable is unbound. It serves the versions before 3.13.
    [[nodiscard]] static PythonObject variableOf(PythonObject frameObject, std::size_t index);
    [[nodiscard]] static void* tracerOf(const void* threadState) {
        return member<void*>(threadState, python.layout.threadTracer);
    }

    [[nodiscard]] CodeFacts factsOf(PythonObject code);
    [[nodiscard]] static int firstLineOf(PythonObject code) {
        return member<int>(code, python.layout.codeFirstLine);
    }
    /// Stores the path, which is absolute if the code has a file. A relative name counts from the start
    /// directory, unless only the current directory has such a file.
    static void fileOf(PythonObject code, std::span<char> path);
    static void nameOf(PythonObject code, std::span<char> name);
    /// Stores the name with its class. Before Python 3.11 it is the plain name.
    static void qualifiedNameOf(PythonObject code, std::span<char> name);

    template <typename T>
    [[nodiscard]] static T member(const void* object, std::uint64_t offset) {
        T value;
        std::memcpy(static_cast<void*>(&value), static_cast<const char*>(object) + offset, sizeof(T));
        return value;
    }

  private:
    static std::uint64_t read(std::uint64_t address, std::size_t size) {
        std::uint64_t value = 0;
        std::memcpy(&value, fromWord<const void*>(Word(address)), size);
        return value;
    }
    [[nodiscard]] static const char* charactersOf(PythonObject text);
    static void encode(PythonObject text, std::span<char> utf8);
    [[nodiscard]] static CodeFacts examine(PythonObject code);

    Memo<4096> m_facts;
};

/// Returns true for the files of Python's own library and of installed packages.
[[nodiscard]] bool isInstalledPath(const char* path);

} // namespace stopline::preload
