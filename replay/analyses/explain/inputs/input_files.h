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
    QString path; ///< canonical; empty for standard input
    QString name; ///< for the user
    std::string bytes = {};
    bool isKnown = true; ///< false: it is too large, or has changed since the run
    bool hasChanged = false;
    std::uint64_t size = 0; ///< when the run read it

    [[nodiscard]] bool isText() const;
    /// A text that is short enough to be written by hand.
    [[nodiscard]] bool hasSettings() const;
    /// "case.in:12: dt = 0.5"
    [[nodiscard]] QString lineText(int line) const;
    [[nodiscard]] explain::Step stepAt(int line, const QString& text) const;
};

/// InputFile::lineText() of the first three matching lines in the files with settings.
[[nodiscard]] QStringList settingsWhere(const std::vector<InputFile>& files,
                                        const std::function<bool(std::string_view line)>& matches);

/// Reads the disk: keep it off the window's thread. Names are relative to `directory`.
[[nodiscard]] std::vector<InputFile> readInputFiles(const files::Store& store, const QString& directory,
                                                    const std::string& standardInput,
                                                    const files::Store& examined);

} // namespace stopline::replay
