#include "replay/seeker/questions/data_races/loaded_code.h"

#include "gdbmi/base/process/process_maps.h"
#include "gdbmi/base/process/runtime_files.h"
#include "gdbmi/debuginfo/elf_file.h"

#include <stdexcept>

namespace stopline::races {

namespace {

LoadedCode::Role roleOfFile(std::string_view name) {
    using enum LoadedCode::Role;
    if (process::isLibcFile(name)) {
        return Libc;
    }
    if (process::isOpenMpFile(name)) {
        return Runtime;
    }
    constexpr std::pair<std::string_view, LoadedCode::Role> kPrefixes[] = {
        {"libstopline", Stopline}, {"ld-", Runtime},     {"libgfortran", Runtime}, {"libgcc_s", Runtime},
        {"libmpi.", Runtime},      {"libmpi_", Runtime}, {"libmpich", Runtime}};
    const auto* known =
        std::ranges::find_if(kPrefixes, [name](const auto& one) { return name.starts_with(one.first); });
    return known != std::end(kPrefixes) ? known->second : Other;
}

} // namespace

/// libc chooses its string functions at run time, so their symbols are of no use.
LoadedCode::LoadedCode(int pid, const trace::MemoryControl& control) : m_pid(pid) {
    for (const trace::CheckedFunction& one : control.functions) {
        if (one.address == 0 || one.size >= trace::CheckedFunction::kOneByte) {
            continue;
        }
        if (one.reads[0] == 0) {
            m_functions[one.address] = Function{{Meaning::Fill, one.size}, "memset"};
        } else if (one.writes != 0) {
            m_functions[one.address] = Function{{Meaning::Copy, one.size}, "memcpy"};
        } else if (one.reads[1] != 0) {
            m_functions[one.address] = Function{{Meaning::Compare, one.size}, "memcmp"};
        } else {
            m_functions[one.address] = Function{{Meaning::Read, one.size, one.reads[0]}, {}};
        }
    }
}

const LoadedCode::Part& LoadedCode::partAt(Address address) {
    const auto find = [&]() -> const Part* {
        const auto found =
            std::ranges::upper_bound(m_parts, address, {}, [](const Part& one) { return one.mapping.end; });
        return found != m_parts.end() && found->mapping.begin <= address ? &*found : nullptr;
    };
    if (find() == nullptr) {
        m_parts.clear();
        for (process::Mapping& mapping : process::mapsOf(m_pid)) {
            Part& part = m_parts.emplace_back(Part{std::move(mapping)});
            part.role = roleOfFile(part.fileName());
        }
    }
    const Part* part = find();
    return part != nullptr ? *part : m_nothing;
}

void LoadedCode::readFunctions(const Part& part) {
    const process::Mapping& mapping = part.mapping;
    const debuginfo::ElfFile file(mapping.deleted ? process::pathOfDeleted(m_pid, mapping) : mapping.path);
    // The mapping starts at a page, which can lie before its segment.
    const std::uint64_t middle = (mapping.end - mapping.begin) / 2;
    const std::optional<Address> linked = file.addressOf(mapping.offset + middle);
    if (!linked) {
        if (!file.valid() && part.role != Role::Other) {
            throw std::runtime_error(mapping.path +
                                     " has been replaced or cannot be read; run the job again");
        }
        return;
    }
    const bool isCxxLibrary = part.fileName().find("c++") != std::string::npos;
    for (const debuginfo::FunctionSymbol& symbol : file.functions()) {
        const std::optional<KnownFunction> known = knownFunction(symbol.name);
        // Our own malloc lies between these two. It uses calloc, which shows the block of posix_memalign.
        const bool isRedundant =
            known && known->managesMemory() &&
            (isCxxLibrary || (part.role == Role::Libc && symbol.name.find("map") == std::string::npos &&
                              symbol.name != "calloc"));
        // A program may have a function `send` of its own, or wrap MPI.
        const bool isNamesake =
            known && (known->isMpi() ? part.role != Role::Stopline
                                     : part.role == Role::Other && !known->managesMemory() &&
                                           symbol.name.find('_') == std::string::npos);
        if (known && !isRedundant && !isNamesake) {
            m_functions.try_emplace(
                symbol.begin + mapping.begin + middle - *linked,
                Function{*known, symbol.name.substr(symbol.name.starts_with("PMPI_") ? 1 : 0)});
        }
    }
}

const LoadedCode::Function* LoadedCode::functionAt(Address address) {
    if (!partAt(address).mapping.executable) { // a new library has taken the place of other memory
        m_parts.clear();
    }
    if (const Part& part = partAt(address);
        part.mapping.isCode() && m_read.insert(part.mapping.begin).second) {
        readFunctions(part);
    }
    const auto found = m_functions.find(address);
    return found != m_functions.end() ? &found->second : nullptr;
}

} // namespace stopline::races
