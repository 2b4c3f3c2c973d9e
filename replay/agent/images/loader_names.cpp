#include "replay/agent/images/loader_names.h"

#include "gdbmi/base/diagnostics/assertion.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/agent/images/image_error.h"

#include <algorithm>
#include <climits>
#include <cstring>
#include <filesystem>
#include <link.h>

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
T readObject(const process::ProcessMemory& process, Word address) {
    return process.object<T>(address);
}

/// The address of the first link_map, which the program's DT_DEBUG entry leads to; 0 if there is none.
Word findLoaderList(const auto& process, const std::string& auxiliary) {
    const Word headers = process::auxiliaryValue(auxiliary, AT_PHDR);
    Word bias = 0;
    for (Word i = 0, count = process::auxiliaryValue(auxiliary, AT_PHNUM); i < count; ++i) {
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
    return name.starts_with('/') && !process::isInProc(name) &&
           std::filesystem::equivalent(name, file, ignored);
}

} // namespace

std::vector<std::string> loadedLibraries(pid_t process) {
    constexpr int kMostEntries = 10'000; // damage can make a cycle
    const process::ProcessMemory memory(process);
    std::vector<std::string> names;
    Word address = findLoaderList(memory, process::auxiliaryVectorOf(process));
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
