#include "replay/agent/images/process_description.h"

#include "gdbmi/base/process/descriptors.h"
#include "gdbmi/base/process/proc_files.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_maps.h"
#include "replay/agent/images/image_error.h"
#include "tracelib/format/process_stat.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <unistd.h>

namespace stopline::agent {

namespace {

std::vector<ImageDescriptor> describeDescriptors(pid_t pid) {
    std::vector<ImageDescriptor> descriptors;
    for (const int number : process::descriptorsOf(pid)) {
        std::string path = process::descriptorTarget(pid, number);
        const std::optional<process::DescriptorState> state = process::descriptorState(pid, number);
        if (!state) {
            throw ImageError("descriptor " + std::to_string(number) + " cannot be read");
        }
        descriptors.push_back(
            {.number = number, .flags = state->flags, .offset = state->offset, .path = std::move(path)});
    }
    return descriptors;
}

} // namespace

ImageProcess describeProcess(pid_t process) {
    using enum trace::StatField;
    const trace::ProcessStat stat = trace::statOfProcess(process);
    ImageProcess result;
    result.program = process::withoutDeleted(process::programOf(process));
    result.directory = process::linkTarget(process::directoryLink(process));
    result.auxiliaryVector = process::auxiliaryVectorOf(process);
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
    result.descriptors = describeDescriptors(process);
    return result;
}

ImageProcess describeLiveProcess(pid_t process) {
    ImageProcess result = describeProcess(process);
    for (ImageDescriptor& one : result.descriptors) {
        const std::string& path = one.path;
        const bool isOrdinary = path.starts_with('/') && !path.starts_with("/dev/") &&
                                !process::isInProc(path) && !path.starts_with("/sys/") &&
                                !path.starts_with("/memfd:");
        const bool isRead = one.number > STDERR_FILENO && (one.flags & O_ACCMODE) != O_WRONLY;
        if (!(isOrdinary && isRead) && path != "/dev/null" && path != "/dev/zero") {
            one.path.clear();
        }
    }
    return result;
}

} // namespace stopline::agent
