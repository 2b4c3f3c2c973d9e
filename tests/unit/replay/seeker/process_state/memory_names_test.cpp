#include "gdbmi/base/processor/registers.h"
#include "replay/seeker/questions/process_state/memory_names.h"

#include <gtest/gtest.h>

#include <csignal>
#include <elf.h>
#include <sys/ptrace.h>
#include <sys/uio.h>
#include <sys/wait.h>

namespace stopline::verify {

namespace {

/// Runs a program, and names the memory of each of its calls of ask().
std::vector<MemoryName> namesIn(const std::string& program) {
    const std::string path = PROGRAM_DIRECTORY "/" + program;
    std::array<int, 2> ends{};
    EXPECT_EQ(::pipe(ends.data()), 0);
    const int pid = ::fork();
    if (pid == 0) {
        ::dup2(ends[1], STDOUT_FILENO);
        ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr);
        ::execl(path.c_str(), path.c_str(), nullptr);
        ::_exit(1);
    }
    ::close(ends[1]);
    std::vector<MemoryName> names;
    for (int status = 0; ::waitpid(pid, &status, 0) == pid && WIFSTOPPED(status);) {
        std::array<Address, 3> words{};
        if (WSTOPSIG(status) == SIGSTOP && ::read(ends[0], words.data(), sizeof words) == sizeof words) {
            processor::Registers registers;
            iovec buffer{&registers.words, sizeof registers.words};
            EXPECT_EQ(::ptrace(PTRACE_GETREGSET, pid, NT_PRSTATUS, &buffer), 0);
            names.push_back(nameMemory(pid, registers.inDwarfOrder(), words[0], {words[1], words[2]}, [] {}));
        }
        ::ptrace(PTRACE_CONT, pid, nullptr, WSTOPSIG(status) == SIGSEGV ? SIGKILL : 0);
    }
    ::close(ends[0]);
    return names;
}

using Texts = std::vector<std::string>;

Texts textsOf(const std::vector<MemoryName>& names) {
    Texts texts;
    for (const MemoryName& name : names) {
        texts.push_back(name.block + "|" + name.element);
    }
    return texts;
}

} // namespace

TEST(MemoryNames, NameBlocksAndElementsInCpp) {
    for (const std::string level : {"O0", "O3"}) {
        const std::vector<MemoryName> names = namesIn("owners_cpp_" + level);
        ASSERT_EQ(textsOf(names),
                  (Texts{"grid|grid->count", "grid->cells|grid->cells[10]", "grid->cells|grid->cells[-1]",
                         "grid->faces|grid->faces[6]", "grid->material|grid->material->conductivity",
                         "grid->rows[2]|grid->rows[2][1]", "g_coarse->cells|g_coarse->cells[3]", "|g_coarse",
                         "|state.count"}))
            << level;
        EXPECT_TRUE(names[8].file.ends_with("owners.cpp"));
        EXPECT_EQ(names[8].line, 46);
        EXPECT_EQ(names[8].function, "main");
    }
}

#ifdef HAVE_FORTRAN
TEST(MemoryNames, NameBlocksAndElementsInFortran) {
    for (const std::string level : {"O0", "O3"}) {
        EXPECT_EQ(textsOf(namesIn("owners_f90_" + level)),
                  (Texts{"profile|profile(300)", "density|density(2,4)",
                         "patches(2)%cells|patches(2)%cells(3)", "|counts(2)"}))
            << level;
    }
}
#endif

} // namespace stopline::verify
