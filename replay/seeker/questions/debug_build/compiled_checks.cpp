#include "replay/seeker/questions/debug_build/compiled_checks.h"

#include "replay/protocol/host/check_messages.h"

#include <algorithm>
#include <libelf.h>

namespace stopline::debug_build {

namespace {

constexpr std::string_view kFortranChecks = "-fcheck";
constexpr std::string_view kLibraryAssertions = "_GLIBCXX_ASSERTIONS";

/// Code without -fcheck has other uses for its report function, so the text of a bounds check tells.
bool hasBoundsChecks(const debuginfo::ElfFile& file) {
    std::size_t size = 0;
    const char* bytes = elf_rawfile(file.handle(), &size);
    return std::string_view(bytes, size).find("' of dimension 1 of array '") != std::string_view::npos;
}

} // namespace

void CompiledChecks::add(const std::string& path, const debuginfo::ElfFile& file) {
    const bool isRuntime =
        std::ranges::any_of(std::initializer_list<const char*>{"san.so", "/libstopline-", "/libstdc++",
                                                               "/libgfortran", "/libmpi"},
                            [&](const char* name) { return path.find(name) != std::string::npos; });
    if (isRuntime || path.starts_with("/usr/lib")) {
        return;
    }
    const auto imports = file.imports();
    const auto calls = [&imports](const char* part) {
        return std::ranges::any_of(
            imports, [part](const auto& one) { return one.second.find(part) != std::string::npos; });
    };
    m_hasFortran = m_hasFortran || calls("_gfortran_");
    m_hasCxx = m_hasCxx || calls("__throw_length_error"); // it uses a container
    // Clang links its sanitizers statically, and its AddressSanitizer includes the other one's functions.
    const bool containsAsan = file.exports("__asan_init");
    for (const auto& [tool, isThere] :
         {std::pair(kFortranChecks, calls("_gfortran_runtime_error_at") && hasBoundsChecks(file)),
          {agent::kAddressSanitizer, calls("__asan_report_") || containsAsan},
          {agent::kUndefinedSanitizer,
           calls("__ubsan_handle_") || (file.exports("__ubsan_on_report") && !containsAsan)},
          {kLibraryAssertions, calls("__glibcxx_assert_fail") || calls("__gnu_debug")}}) {
        if (isThere) {
            m_tools.insert(tool);
        }
    }
}

std::vector<std::string> CompiledChecks::tools() const {
    return {m_tools.begin(), m_tools.end()};
}

std::vector<std::string> CompiledChecks::missingFlags() const {
    std::vector<std::string> flags;
    for (const auto& [tool, applies, flag] :
         {std::tuple(kFortranChecks, m_hasFortran, "-fcheck=all"),
          {agent::kAddressSanitizer, true, "-fsanitize=address"},
          {agent::kUndefinedSanitizer, !m_hasFortran, "-fsanitize=undefined"},
          {kLibraryAssertions, m_hasCxx, "-D_GLIBCXX_ASSERTIONS"}}) {
        if (applies && !m_tools.contains(tool)) {
            flags.emplace_back(flag);
        }
    }
    return flags;
}

} // namespace stopline::debug_build
