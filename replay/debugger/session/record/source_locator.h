#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/model/symbols/source_lines.h"
#include "replay/model/timeline/timeline.h"

#include <QString>

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

namespace stopline::replay {

struct Core;
class CurrentRecording;
class Notices;
class RecordingOpener;

/// Maps call sites to source lines, with a cache. RecordSystem owns it.
class SourceLocator {

  public:
    SourceLocator(Core& core, CurrentRecording& recording, const RecordingOpener& opener);

    [[nodiscard]] SourceLocation siteOf(RankId rank, CodeAddress address) const;
    [[nodiscard]] SourceLocation sourceOf(CallRef call) const;
    /// The lines of the rank's job, as opposed to a file that it replays. It is null while they are not
    /// known.
    [[nodiscard]] const SourceLines* linesOf(RankId rank) const;
    /// The file name of the program or library with this call, which has no source line. Empty if unknown.
    [[nodiscard]] QString moduleWithoutLines(RankId rank, CodeAddress address) const;
    /// Notes the modules of the rank's process, unless they are known. Ranks share the tables of a file.
    void loadLines(RankProcess* rank);
    [[nodiscard]] QString program(RankId rank) const;
    void setProgram(RankId rank, const QString& path) { m_programOf[rank.value()] = path; }
    /// Call it when the rank has called exec. `recorded` says that it had called MPI before.
    void onProgramReplaced(RankId rank, const QString& path, bool recorded);
    void forgetSites() { m_sites.clear(); }
    void forgetSymbols();

  private:
    Notices& m_notices;
    const CurrentRecording& m_recording;
    const RecordingOpener& m_opener;
    std::map<int, QString>& m_programOf; ///< It has each rank's program in the execution on show.

    std::map<RankId, std::shared_ptr<SourceLines>> m_symbols;
    /// The key is an agent's list of modules. Ranks on other hosts share their lines if it is equal.
    std::map<std::string, std::shared_ptr<SourceLines>> m_symbolsByModules;
    /// The key is a rank and an address.
    mutable std::map<std::pair<int, std::uint64_t>, SourceLocation> m_sites;
};

} // namespace stopline::replay
