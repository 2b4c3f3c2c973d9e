// The files that a run has read, as its journal knows them.
#pragma once

#include "replay/analyses/explain/answer/explanation.h"

#include <functional>
#include <string>
#include <vector>

namespace stopline::files {
class Store;
}

namespace stopline::replay {

struct InputFile {
    QString path; ///< The canonical path. It is empty for standard input.
    QString name; ///< The name that the user is shown.
    std::string bytes = {};
    bool isKnown = true; ///< It is false if the file is too large, or has changed since the run.
    bool hasChanged = false;
    std::uint64_t size = 0; ///< The size when the run read it.

    [[nodiscard]] bool isText() const;
    /// Returns true for a text that is short enough to be written by hand.
    [[nodiscard]] bool hasSettings() const;
    /// Returns a text such as "case.in:12: dt = 0.5".
    [[nodiscard]] QString lineText(int line) const;
    [[nodiscard]] explain::Step stepAt(int line, const QString& text) const;
};

/// Returns InputFile::lineText() of the first three matching lines in the files with settings.
[[nodiscard]] QStringList settingsWhere(const std::vector<InputFile>& files,
                                        const std::function<bool(std::string_view line)>& matches);

/// Reads the disk: keep it off the window's thread. Names are relative to `directory`.
[[nodiscard]] std::vector<InputFile> readInputFiles(const files::Store& store, const QString& directory,
                                                    const std::string& standardInput,
                                                    const files::Store& examined);

} // namespace stopline::replay
