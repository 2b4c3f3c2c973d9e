#include "gdbmi/debuginfo/debug_file.h"
#include "gdbmi/debuginfo/dwarf_file.h"
#include "gdbmi/debuginfo/dwarf_lines.h"
#include "gdbmi/debuginfo/function_list.h"
#include "gdbmi/debuginfo/function_names.h"

#include <gtest/gtest.h>

#include <csignal>
#include <fstream>
#include <sys/mman.h>
#include <unistd.h>

namespace stopline::debuginfo {
namespace {

/// A copy of the fake rank that is large enough to be mapped.
struct PaddedProgram {
    PaddedProgram() {
        std::ofstream(path) << std::ifstream(FAKE_RANK).rdbuf();
        resize(off_t{32} << 20);
    }
    void resize(off_t bytes) const { EXPECT_EQ(::ftruncate(file.get(), bytes), 0); }

    FileDescriptor file{::memfd_create("program", MFD_CLOEXEC)};
    std::string path = "/proc/self/fd/" + std::to_string(file.get());
};

std::uint64_t addressOfMain(const DwarfFile& file) {
    for (const FunctionSymbol& symbol : file.functions()) {
        if (symbol.name == "main") {
            return symbol.begin;
        }
    }
    return 0;
}

TEST(DwarfFile, AMappedFileThatIsTruncatedRaisesNoBusError) {
    const PaddedProgram program;
    const DwarfFile file(program.path);
    const std::uint64_t main = addressOfMain(file);
    EXPECT_EQ(DwarfLines(file.dwarf()).at(main).value_or(CodeLine()).function, "main");
    EXPECT_FALSE(file.isOverwritten());
    std::size_t size = 0;
    const volatile char* bytes = elf_rawfile(dwarf_getelf(file.dwarf()), &size);
    program.resize(0);
    EXPECT_EQ(bytes[size / 2], 0);
    EXPECT_EQ(bytes[1], 0);
    EXPECT_TRUE(file.isOverwritten());
}

TEST(DwarfFile, OtherBusErrorsStayFatal) {
    ASSERT_NE(std::signal(SIGBUS, SIG_DFL), SIG_ERR); // AddressSanitizer's handler exits instead
    const PaddedProgram program;
    const DwarfFile file(program.path);
    const FileDescriptor empty(::memfd_create("empty", MFD_CLOEXEC));
    const auto* page = static_cast<volatile char*>(::mmap(nullptr, 1, PROT_READ, MAP_SHARED, empty.get(), 0));
    EXPECT_EXIT(::_exit(*page), testing::KilledBySignal(SIGBUS), "");
}

TEST(DebugFile, AnOverwrittenLargeFileGivesNoLines) {
    const PaddedProgram program;
    const DwarfFile plain(FAKE_RANK);
    std::uint64_t offset = 0;
    while (offset < (1U << 24) && plain.code().addressOf(offset) != addressOfMain(plain)) {
        offset += 1;
    }
    const auto file = DebugFile::atPath(program.path);
    EXPECT_EQ(file->statementsAt(offset).own.function, "main");
    program.resize(100);
    EXPECT_EQ(file->statementsAt(offset).own.line, 0);
}

TEST(FunctionList, HasTheProgramsOwnFunctions) {
    const FunctionList list = listFunctions(FAKE_RANK, false);
    EXPECT_FALSE(list.lacksUnits);
    EXPECT_EQ(list.files.at(FAKE_RANK_SOURCE).count("main(int, char**)"), 1U);
    for (const auto& [path, functions] : list.files) {
        EXPECT_FALSE(path.starts_with("/usr/")) << path;
    }
    EXPECT_TRUE(listFunctions(FAKE_RANK, true).files.empty());
    EXPECT_TRUE(listFunctions(FAKE_RANK_SOURCE, false).files.empty());
}

TEST(FunctionList, ASignatureHasParametersButNoReturnTypeOrClone) {
    EXPECT_EQ(functionSignature("_ZNK4Grid2atEii"), "Grid::at(int, int) const");
    EXPECT_EQ(functionSignature("_Z5twiceIdET_S0_"), "twice<double>(double)");
    EXPECT_EQ(functionSignature("_ZL5relaxPdi.constprop.0"), "relax(double*, int)");
    EXPECT_EQ(functionSignature("main"), "");
}

} // namespace
} // namespace stopline::debuginfo
