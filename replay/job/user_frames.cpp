#include "replay/job/user_frames.h"

#include "gdbmi/gdb/gdb_libraries.h"

#include <QString>

#include <algorithm>

namespace stopline::replay {

bool isLibraryFrame(const mi::Frame& frame) {
    if (frame.function.startsWith(u"stopline_") || frame.function == u"??") {
        return true;
    }
    // Frames of libraries without debug information have no file; those of system libraries are never the
    // user's.
    return mi::isRuntimeLibrary(frame.from) || mi::isSanitizerFrame(frame);
}

const mi::Frame* innermostUserFrame(const QVector<mi::Frame>& frames) {
    const auto user = std::find_if(frames.begin(), frames.end(),
                                   [](const mi::Frame& frame) { return !isLibraryFrame(frame); });
    return user == frames.end() ? nullptr : &*user;
}

bool runsPython(const mi::GdbSession& gdb) {
    const QVector<mi::Library> libraries = gdb.libraries();
    return std::any_of(libraries.begin(), libraries.end(),
                       [](const mi::Library& library) { return library.path.contains(u"/mpi4py/"); });
}

} // namespace stopline::replay
