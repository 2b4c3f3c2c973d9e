#include "replay/debugger/job/frames/own_frames.h"

#include "gdbmi/base/process/runtime_files.h"
#include "tracelib/format/functions.h"

#include <algorithm>

namespace stopline::replay {

namespace {

bool isOwnLibraryFrame(const mi::Frame& frame) {
    return process::isPreloadedFile(frame.from.toStdString());
}

bool isLibcFrame(const mi::Frame& frame) {
    return process::isLibcFile(frame.from.toStdString());
}

/// gdb names no file for the vDSO, nor for a program without debug information. A peek names the vDSO.
bool mayBeVdsoFrame(const mi::Frame& frame) {
    return (frame.from.isEmpty() && frame.line == 0) || frame.from.startsWith(u"[vdso");
}

bool isWrapperWithEvents(const mi::Frame& frame) {
    const std::string name = frame.function.mid(frame.function.startsWith(u'P') ? 1 : 0).toStdString();
    for (std::size_t number = 0; number < std::size_t(trace::FunctionId::Count); ++number) {
        if (trace::functionName(trace::FunctionId(number)) == name) {
            return isOwnLibraryFrame(frame);
        }
    }
    return false;
}

} // namespace

bool isSignalFrame(const mi::Frame& frame) {
    return frame.function == u"<signal handler called>";
}

bool isBesideEvent(const QVector<mi::Frame>& frames) {
    return isOwnLibraryFrame(frames.value(0)) && std::ranges::any_of(frames, isWrapperWithEvents);
}

bool mayBeInWrapper(const mi::Frame& innermost) {
    return isOwnLibraryFrame(innermost) || isLibcFrame(innermost) || mayBeVdsoFrame(innermost);
}

std::optional<int> levelOfRunningWrapper(const QVector<mi::Frame>& frames) {
    const auto belowVdso = std::ranges::find_if_not(frames, mayBeVdsoFrame);
    std::optional<int> level;
    for (auto index = int(belowVdso - frames.begin()); index < frames.size(); ++index) {
        const mi::Frame& frame = frames[index];
        const bool endsOwnHandler = level == index - 1 && isSignalFrame(frame);
        if (isOwnLibraryFrame(frame) || endsOwnHandler) {
            level = index;
        } else if (!isLibcFrame(frame)) {
            return level;
        }
    }
    return std::nullopt;
}

std::optional<quint64> addressAfterWrapper(const QVector<mi::Frame>& frames) {
    return levelOfRunningWrapper(frames).transform([&frames](int level) {
        return std::find_if_not(frames.begin() + level + 1, frames.end(), isLibcFrame)->address;
    });
}

} // namespace stopline::replay
