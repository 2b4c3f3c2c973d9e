// Reads the interpreter's frames and code objects directly. That allocates nothing, and a thread needs no
// lock for its own frames.
#pragma once

#include "tracelib/format/control/python_control.h"
#include "tracelib/preload/checks/python_api.h"
#include "tracelib/preload/python/memo.h"

#include <climits>
#include <cstring>
#include <span>

namespace stopline::preload {

using PythonObject = PythonApi::Object;

/// The value of the register that gdb calls fs_base, which is also Python's identifier of the thread.
[[nodiscard]] inline std::uint64_t threadPointer() {
    return reinterpret_cast<std::uint64_t>(__builtin_thread_pointer());
}

/// What is known of a code object.
struct CodeFacts {
    std::uint64_t key : 61;    ///< a hash of its file, name and first line, which is equal in all processes
    std::uint64_t hasFile : 1; ///< it is neither frozen nor made from a string
    std::uint64_t isUsers : 1; ///< its file is not installed
    std::uint64_t isExpression : 1; ///< a comprehension or a lambda
};

class FrameReader {
  public:
    /// Null for an interpreter whose structures are unknown.
    [[nodiscard]] static const trace::PythonLayout* findLayout();
    void start(const trace::PythonLayout& layout);

    [[nodiscard]] const trace::PythonLayout& layout() const { return m_layout; }
    /// As PythonLayout::forEachFrame().
    template <typename Visit>
    void forEachFrame(const void* threadState, const Visit& visit) const {
        m_layout.forEachFrame(
            std::uint64_t(toWord(threadState)), read, [&visit](std::uint64_t frame, std::uint64_t code) {
                return visit(fromWord<void*>(Word(frame)), fromWord<PythonObject>(Word(code)));
            });
    }
    [[nodiscard]] PythonObject codeOf(const void* frame) const;
    /// In bytes.
    [[nodiscard]] int instructionOf(const void* frame, PythonObject code) const;
    /// Borrowed, and null if the variable is unbound. For the versions before 3.13.
    [[nodiscard]] PythonObject variableOf(PythonObject frameObject, std::size_t index) const;
    [[nodiscard]] void* tracerOf(const void* threadState) const {
        return member<void*>(threadState, m_layout.threadTracer);
    }

    [[nodiscard]] CodeFacts factsOf(PythonObject code);
    [[nodiscard]] int firstLineOf(PythonObject code) const {
        return member<int>(code, m_layout.codeFirstLine);
    }
    /// Absolute, if the code has a file.
    void fileOf(PythonObject code, std::span<char> path) const;
    void nameOf(PythonObject code, std::span<char> name) const;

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
    [[nodiscard]] const char* charactersOf(PythonObject text) const;
    void encode(PythonObject text, std::span<char> utf8) const;
    [[nodiscard]] CodeFacts examine(PythonObject code) const;

    trace::PythonLayout m_layout;
    char m_directory[PATH_MAX]; ///< at the start, for relative file names
    Memo<4096> m_facts;
};

/// True for the files of Python's own library and of installed packages.
[[nodiscard]] bool isInstalledPath(const char* path);

} // namespace stopline::preload
