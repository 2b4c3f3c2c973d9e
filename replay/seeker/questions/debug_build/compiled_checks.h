#pragma once

#include "gdbmi/debuginfo/elf_file.h"

#include <set>

namespace stopline::debug_build {

/// Which run-time checks the files of a debug build have, as their imports show. BuildRun owns it.
class CompiledChecks {
  public:
    void add(const std::string& path, const debuginfo::ElfFile& file);
    [[nodiscard]] std::vector<std::string> tools() const;
    [[nodiscard]] std::vector<std::string> missingFlags() const;

  private:
    bool m_hasFortran = false;
    bool m_hasCxx = false;
    std::set<std::string_view> m_tools;
};

} // namespace stopline::debug_build
