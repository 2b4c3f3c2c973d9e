#include "replay/debugger/job/frames/user_frames.h"

#include "gdbmi/gdb/gdb_libraries.h"
#include "replay/debugger/job/frames/python_lines.h"
#include "replay/debugger/job/frames/statement_frames.h"
#include "replay/model/symbols/code_owner.h"

#include <QString>
#include <QVariant>

#include <algorithm>

namespace stopline::replay {

bool isLibraryFrame(const mi::Frame& frame) {
    if (frame.interpreted) {
        return !frame.from.isEmpty();
    }
    if (isPassedFrame(frame) || frame.function.startsWith(u"stopline_") || frame.function == u"??") {
        return true;
    }
    // Frames of libraries without debug information have no file; those of system libraries are never the
    // user's.
    return mi::isRuntimeLibrary(frame.from) || mi::isSanitizerFrame(frame);
}

namespace {

/// Of the outermost signal frame that only library code follows, and whose handler is Stopline's.
int levelOfOwnSignal(const QVector<mi::Frame>& stack) {
    int level = -1;
    bool calleeIsOwn = false;
    for (const mi::Frame& frame : stack) {
        if (calleeIsOwn && frame.function == u"<signal handler called>") {
            level = frame.level;
        } else if (!isLibraryFrame(frame)) {
            break;
        }
        calleeIsOwn = frame.function.startsWith(u"stopline::preload::");
    }
    return level;
}

} // namespace

LibraryFrames::LibraryFrames(const QVector<mi::Frame>& stack)
    : m_hasUserLine(std::ranges::any_of(
          stack, [](const mi::Frame& frame) { return frame.line > 0 && !isLibraryFrame(frame); })),
      m_hasPython(!stack.isEmpty() && stack.last().interpreted), m_parkedBelow(levelOfOwnSignal(stack)) {}

bool LibraryFrames::operator()(const mi::Frame& frame) const {
    if (frame.line == 0 && (m_hasPython || frame.level <= m_parkedBelow)) {
        return true;
    }
    return isLibraryFrame(frame) &&
           (m_hasUserLine || frame.function == u"??" || mi::isSanitizerFrame(frame) ||
            ownerOfModule(frame.from) != CodeOwner::Library);
}

const mi::Frame* innermostUserFrame(const QVector<mi::Frame>& frames) {
    const auto user = std::ranges::find_if(frames, [isLibrary = LibraryFrames(frames)](const mi::Frame& one) {
        return !isLibrary(one) && one.function != u"<signal handler called>";
    });
    return user == frames.end() ? nullptr : &*user;
}

bool runsPython(const mi::GdbSession& gdb) {
    return gdb.isKnownToRunPython() || hasMpi4py(gdb.libraries());
}

bool hasMpi4py(const QVector<mi::Library>& libraries) {
    // Every stop asks this several times, and the ranks of a large job share their list.
    thread_local std::pair<QVector<mi::Library>, bool> last;
    if (!last.first.isSharedWith(libraries)) {
        last = {libraries, std::ranges::any_of(libraries, [](const mi::Library& library) {
                    return library.path.contains(u"/mpi4py/");
                })};
    }
    return last.second;
}

} // namespace stopline::replay
