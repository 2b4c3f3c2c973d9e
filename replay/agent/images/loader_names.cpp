#include "replay/agent/images/loader_names.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "replay/agent/images/image_error.h"
#include "replay/agent/process_bytes.h"

#include <algorithm>
#include <climits>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <link.h>
#include <sstream>

namespace stopline::agent {

namespace {

using Word = BlankProcess::Word;

template <typename T>
T readObject(const BlankProcess& process, Word address) {
    T value{};
    process.read(address, std::as_writable_bytes(std::span(&value, 1)));
    return value;
}

/// Zeros where the memory cannot be read.
template <typename T>
T readObject(const ProcessBytes& process, Word address) {
    T value{};
    process.read(address, sizeof value).copy(reinterpret_cast<char*>(&value), sizeof value);
    return value;
}

Word auxiliaryValue(const std::string& bytes, Word type) {
    for (std::size_t at = 0; at + sizeof(Elf64_auxv_t) <= bytes.size(); at += sizeof(Elf64_auxv_t)) {
        Elf64_auxv_t entry{};
        std::memcpy(&entry, bytes.data() + at, sizeof entry);
        if (entry.a_type == type) {
            return entry.a_un.a_val;
        }
    }
    return 0;
}

/// The address of the first link_map, which the program's DT_DEBUG entry leads to; 0 if there is none.
Word findLoaderList(const auto& process, const std::string& auxiliary) {
    const Word headers = auxiliaryValue(auxiliary, AT_PHDR);
    Word bias = 0;
    for (Word i = 0, count = auxiliaryValue(auxiliary, AT_PHNUM); i < count; ++i) {
        const auto header = readObject<Elf64_Phdr>(process, headers + i * sizeof(Elf64_Phdr));
        bias = header.p_type == PT_PHDR ? headers - header.p_vaddr : bias; // it precedes the other entries
        for (Word at = 0; header.p_type == PT_DYNAMIC && at < header.p_memsz; at += sizeof(Elf64_Dyn)) {
            const auto entry = readObject<Elf64_Dyn>(process, bias + header.p_vaddr + at);
            if (entry.d_tag == DT_DEBUG) {
                return readObject<Word>(process, entry.d_un.d_ptr + offsetof(r_debug, r_map));
            }
        }
    }
    return 0;
}

std::string loaderNameOf(const BlankProcess& process, Word entry) {
    std::string name;
    Word address = readObject<Word>(process, entry + offsetof(link_map, l_name));
    while (name.find('\0') == std::string::npos && name.size() < PATH_MAX) {
        std::string part(machine::kSmallestPageBytes - address % machine::kSmallestPageBytes,
                         '\0'); // the next page may be unmapped
        process.read(address, std::as_writable_bytes(std::span(part)));
        name += part;
        address += part.size();
    }
    return name.substr(0, name.find('\0'));
}

/// A name in /proc goes with its process, and an update can turn a symbolic link to another version.
bool leadsTo(const std::string& name, const std::string& file) {
    std::error_code ignored;
    return name.starts_with('/') && !name.starts_with("/proc/") &&
           std::filesystem::equivalent(name, file, ignored);
}

} // namespace

std::vector<std::string> loadedLibraries(pid_t process) {
    constexpr int kMostEntries = 10'000; // damage can make a cycle
    const ProcessBytes memory(process);
    std::ostringstream auxiliary;
    auxiliary << std::ifstream("/proc/" + std::to_string(process) + "/auxv").rdbuf();
    std::vector<std::string> names;
    Word address = findLoaderList(memory, auxiliary.str());
    for (int seen = 0; address != 0 && seen < kMostEntries; ++seen) {
        const auto entry = readObject<link_map>(memory, address);
        const std::string bytes = memory.read(reinterpret_cast<Word>(entry.l_name), PATH_MAX);
        if (std::string name = bytes.substr(0, bytes.find('\0'));
            !name.empty() && !name.starts_with("linux-vdso")) {
            names.push_back(std::move(name));
        }
        address = reinterpret_cast<Word>(entry.l_next);
    }
    return names;
}

void renameMovedLibraries(BlankProcess& process, const CheckpointImage& image,
                          const std::vector<std::string>& paths) {
    STOPLINE_ASSERT(paths.size() == image.files.size(), "each file of an image has a path");
    const Word first = findLoaderList(process, image.process.auxiliaryVector);
    if (first == 0) {
        if (std::ranges::equal(paths, image.files, {}, {}, &ImageFile::path)) {
            return;
        }
        throw ImageError("its list of libraries cannot be found");
    }
    // gdb takes the first entry for the program, and finds that by /proc/PID/exe.
    Word entry = readObject<Word>(process, first + offsetof(link_map, l_next));
    for (std::size_t seen = 0; entry != 0 && seen < image.regions.size(); ++seen) { // damage can make a cycle
        const auto dynamic = readObject<Word>(process, entry + offsetof(link_map, l_ld));
        const auto region = std::ranges::find_if(image.regions, [&](const ImageRegion& one) {
            return one.file != ImageRegion::kNoFile && one.range.begin <= dynamic && dynamic < one.range.end;
        });
        if (region != image.regions.end() && !leadsTo(loaderNameOf(process, entry), paths[region->file])) {
            const Word name = process.keep({paths[region->file].c_str(), paths[region->file].size() + 1});
            process.write(entry + offsetof(link_map, l_name),
                          {reinterpret_cast<const char*>(&name), sizeof name});
        }
        entry = readObject<Word>(process, entry + offsetof(link_map, l_next));
    }
}

} // namespace stopline::agent
