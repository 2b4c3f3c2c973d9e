#include "gdbmi/agent/program/images/process_description.h"

#include "gdbmi/agent/program/images/image_error.h"
#include "gdbmi/debuginfo/process_maps.h"

#include <filesystem>
#include <fstream>
#include <sstream>
#include <sys/resource.h>

namespace stopline::agent {

namespace {

std::string procText(const std::filesystem::path& path) {
    std::ostringstream text;
    text << std::ifstream(path, std::ios::binary).rdbuf();
    return text.str();
}

std::string procLink(const std::filesystem::path& path) {
    std::error_code ignored;
    return std::filesystem::read_symlink(path, ignored);
}

/// Indexed by the field numbers of proc(5). Those that are no unsigned numbers are meaningless.
std::vector<std::uint64_t> statNumbers(const std::string& text) {
    constexpr std::size_t kAfterName = 3;
    std::vector<std::uint64_t> numbers(kAfterName);
    std::istringstream words(text.substr(text.rfind(')') + 1));
    for (std::string word; words >> word;) {
        numbers.push_back(std::strtoull(word.c_str(), nullptr, 10));
    }
    return numbers;
}

std::vector<ImageDescriptor> describeDescriptors(const std::filesystem::path& folder) {
    std::vector<ImageDescriptor> descriptors;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folder / "fd", error), last; entry != last;
         entry.increment(error)) {
        ImageDescriptor& one = descriptors.emplace_back();
        one.number = std::stoi(entry->path().filename());
        one.path = procLink(entry->path());
        std::string name;
        std::istringstream info(procText(folder / "fdinfo" / entry->path().filename()));
        if (!(info >> name >> one.offset >> name >> std::oct >> one.flags)) {
            throw ImageError("descriptor " + std::to_string(one.number) +
                             " of its checkpoint cannot be read");
        }
    }
    return descriptors;
}

} // namespace

ImageProcess describeProcess(pid_t process) {
    constexpr std::size_t kCode = 26, kStack = 28, kData = 45, kHeap = 47, kArguments = 48, kEnvironment = 50;
    const std::filesystem::path folder = "/proc/" + std::to_string(process);
    const std::vector<std::uint64_t> stat = statNumbers(procText(folder / "stat"));
    ImageProcess result;
    result.program = debuginfo::withoutDeleted(procLink(folder / "exe"));
    result.directory = procLink(folder / "cwd");
    result.auxiliaryVector = procText(folder / "auxv");
    rlimit stack{};
    if (stat.size() < kEnvironment + 2 || result.program.empty() || result.auxiliaryVector.empty() ||
        ::prlimit(process, RLIMIT_STACK, nullptr, &stack) != 0) {
        throw ImageError("its checkpoint has ended, or may not be inspected");
    }
    result.stackLimit = stack.rlim_cur;
    result.code = {stat[kCode], stat[kCode + 1]};
    result.data = {stat[kData], stat[kData + 1]};
    result.arguments = {stat[kArguments], stat[kArguments + 1]};
    result.environment = {stat[kEnvironment], stat[kEnvironment + 1]};
    result.heapBegin = stat[kHeap];
    result.stackBegin = stat[kStack];
    result.descriptors = describeDescriptors(folder);
    return result;
}

} // namespace stopline::agent
