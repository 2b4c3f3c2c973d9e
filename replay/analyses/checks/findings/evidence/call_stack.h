// Call stacks as findings show them.
#pragma once

#include "replay/model/symbols/code_owner.h"
#include "tracelib/format/types.h"

#include <QStringList>

#include <functional>
#include <vector>

namespace stopline::replay {

/// One frame.
struct FindingSource {
    QString file;
    int line = 0;
    QString function;         ///< The name of the function, or of the library if no more is known.
    bool approximate = false; ///< It is true if the line is a guess.
    QString module = {};      ///< The path of its program or library; empty for a script.
    CodeAddress address{0};
    CodeOwner owner = CodeOwner::User;

    /// Returns a text such as "solver.c:12", or the function.
    [[nodiscard]] QString shortText() const;
    /// Returns a text such as "solver.c:12", or the name of the module.
    [[nodiscard]] QString placeText(bool path) const;
    /// Returns a key that is equal for the same place on all ranks.
    [[nodiscard]] QString key() const;
};
/// The innermost frame comes first.
using CallStack = std::vector<FindingSource>;

/// A stack without the frames of MPI, libc and the like.
struct UserStack {
    CallStack frames;
    FindingSource place; ///< The innermost frame in the user's sources, or else the best other.
    QString library;     ///< The system library of the innermost frame, if it is in one.
    QString entered;     ///< The function of MPI or libc in which the stack ends, if it does.
    /// If it is false, the stack has only frames of the runtime, of which `frames` keeps the innermost.
    bool inProgram = false;
};

/// `resolve` gives the frames of an address. Without it, the frames have their lines already.
[[nodiscard]] UserStack userStackOf(const CallStack& frames,
                                    const std::function<CallStack(CodeAddress)>& resolve);
[[nodiscard]] bool isSameStack(const CallStack& one, const CallStack& other);
/// Returns a text such as "#0 relax at solver.c:7", one for each frame.
[[nodiscard]] QStringList stackLines(const CallStack& stack, bool paths);
/// Returns the path relative to the current directory, if the file is below it.
[[nodiscard]] QString displayPath(const QString& file);

/// Returns the frame of a SiteText or SourceLine, and those of its callers.
template <typename Site, typename Text>
[[nodiscard]] CallStack inlinedFrames(const Site& site, Text text) {
    CallStack frames{{text(site.file), site.line, text(site.function), site.approximate}};
    for (const Site& caller : site.callers) {
        frames.push_back({text(caller.file), caller.line, text(caller.function)});
    }
    return frames;
}

} // namespace stopline::replay
