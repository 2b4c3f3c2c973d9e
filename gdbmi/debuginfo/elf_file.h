// The headers and symbols of an ELF file, by libelf. It needs no libdw, so the agent starts quickly.
#pragma once

#include "gdbmi/base/process/file_descriptor.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

struct Elf;

namespace stopline::debuginfo {

struct FunctionSymbol {
    std::uint64_t begin = 0;
    std::uint64_t size = 0;
    std::string name;
};

/// Owns the descriptor and libelf's handle of one ELF file. The file is read on demand and never mapped, so
/// overwriting it cannot cause a bus error. A file that is missing, damaged or of another format gives empty
/// answers.
class ElfFile {
  public:
    enum class Kind : std::uint8_t { None, Program, Core, Other }; ///< Libraries count as programs.
    struct Architecture {
        unsigned machine = 0;
        unsigned wordClass = 0;
        unsigned byteOrder = 0;

        [[nodiscard]] std::string name() const;
        friend bool operator==(const Architecture&, const Architecture&) = default;
    };

    explicit ElfFile(const std::string& path);
    explicit ElfFile(FileDescriptor descriptor);
    ~ElfFile();
    ElfFile(const ElfFile&) = delete;
    ElfFile& operator=(const ElfFile&) = delete;

    [[nodiscard]] bool valid() const { return m_elf != nullptr; }
    /// The handle is meant for libdw, and is valid as long as this object.
    [[nodiscard]] Elf* handle() const { return m_elf; }
    [[nodiscard]] int descriptor() const { return m_file.get(); }
    [[nodiscard]] Kind kind() const;
    [[nodiscard]] Architecture architecture() const;
    /// The id is in hexadecimal.
    [[nodiscard]] std::string buildId() const;
    /// The path of the dynamic loader.
    [[nodiscard]] std::string interpreter() const;
    [[nodiscard]] std::vector<std::string> neededLibraries() const;
    [[nodiscard]] bool hasSection(std::string_view name) const;
    /// The functions that the file defines, ordered by address. The dynamic symbols serve if there are no
    /// others.
    [[nodiscard]] std::vector<FunctionSymbol> functions() const;
    [[nodiscard]] bool definesFunction(std::string_view name) const;
    /// Whether the dynamic symbols define a function or variable of this name.
    [[nodiscard]] bool exports(std::string_view name) const;
    /// The names of the imported symbols, by the address of the word that the loader fills in.
    [[nodiscard]] std::map<std::uint64_t, std::string> imports() const;
    /// `address` is the linker's. The result is shorter where the segment ends.
    [[nodiscard]] std::string bytesAt(std::uint64_t address, std::size_t count) const;
    /// The linker's address of an offset in the file.
    [[nodiscard]] std::optional<std::uint64_t> addressOf(std::uint64_t offset) const;

  private:
    FileDescriptor m_file;
    Elf* m_elf = nullptr;
};

} // namespace stopline::debuginfo
