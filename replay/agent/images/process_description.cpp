#include "replay/agent/images/process_description.h"

#include "gdbmi/base/process/process_maps.h"
#include "replay/agent/images/image_error.h"
#include "tracelib/format/process_stat.h"

#include <fcntl.h>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <sys/resource.h>
#include <unistd.h>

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
            throw ImageError("descriptor " + std::to_string(one.number) + " cannot be read");
        }
    }
    return descriptors;
}

} // namespace

ImageProcess describeProcess(pid_t process) {
    using enum trace::StatField;
    const std::filesystem::path folder = "/proc/" + std::to_string(process);
    const trace::ProcessStat stat = trace::statOfProcess(process);
    ImageProcess result;
    result.program = debuginfo::withoutDeleted(procLink(folder / "exe"));
    result.directory = procLink(folder / "cwd");
    result.auxiliaryVector = procText(folder / "auxv");
    rlimit stack{};
    if (!stat.find(EnvironmentEnd) || result.program.empty() || result.auxiliaryVector.empty() ||
        ::prlimit(process, RLIMIT_STACK, nullptr, &stack) != 0) {
        throw ImageError("its process has ended, or may not be inspected");
    }
    result.stackLimit = stack.rlim_cur;
    result.code = {stat.numberOrZero(CodeBegin), stat.numberOrZero(CodeEnd)};
    result.data = {stat.numberOrZero(DataBegin), stat.numberOrZero(DataEnd)};
    result.arguments = {stat.numberOrZero(ArgumentsBegin), stat.numberOrZero(ArgumentsEnd)};
    result.environment = {stat.numberOrZero(EnvironmentBegin), stat.numberOrZero(EnvironmentEnd)};
    result.heapBegin = stat.numberOrZero(HeapBegin);
    result.stackBegin = stat.numberOrZero(StackBegin);
    result.descriptors = describeDescriptors(folder);
    return result;
}

ImageProcess describeLiveProcess(pid_t process) {
    ImageProcess result = describeProcess(process);
    for (ImageDescriptor& one : result.descriptors) {
        const std::string& path = one.path;
        const bool isOrdinary = path.starts_with('/') && !path.starts_with("/dev/") &&
                                !path.starts_with("/proc/") && !path.starts_with("/sys/") &&
                                !path.starts_with("/memfd:");
        const bool isRead = one.number > STDERR_FILENO && (one.flags & O_ACCMODE) != O_WRONLY;
        if (!(isOrdinary && isRead) && path != "/dev/null" && path != "/dev/zero") {
            one.path.clear();
        }
    }
    return result;
}

} // namespace stopline::agent
