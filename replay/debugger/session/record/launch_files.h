#pragma once

#include "replay/debugger/job/launch_spec.h"
#include "replay/model/recording/loaded_recording.h"

#include <QString>
#include <QStringList>

#include <map>
#include <set>
#include <string>
#include <utility>

namespace stopline::replay {

struct Core;
class Notices;

/// Detects changes to the program and to the files on its command line since the recording. RecordSystem owns
/// it.
class LaunchFiles {

  public:
    explicit LaunchFiles(Core& core);

    void note(const LaunchSpec& launch);
    /// Takes the build ids from a recording file instead.
    void noteBuilds(const LoadedRecording& loaded);
    /// Adds the findings of the file journal. A file that the job itself changes is not reported.
    void noteAccesses(const QStringList& changedInputs, const QStringList& outputs);
    void warnOfChanges();
    /// Returns true if the next refusesProgram() would refuse.
    [[nodiscard]] bool programChanged() const;
    /// Refuses the operation, once, if a program has been rebuilt.
    bool refusesProgram();
    [[nodiscard]] QStringList rebuilt() const { return {m_rebuilt.begin(), m_rebuilt.end()}; }

  private:
    Notices& m_notices;

    std::map<QString, std::pair<qint64, qint64>> m_files; ///< Each file has its size and modification time.
    std::map<QString, std::string> m_builds; ///< These are the build ids, as recorded or accepted.
    std::set<QString> m_rebuilt;
    std::set<QString> m_journaledInputs; ///< The paths are canonical.
};

} // namespace stopline::replay
