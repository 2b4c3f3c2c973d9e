#pragma once

#include "replay/debugger/job/rank_process.h"
#include "replay/model/symbols/source_lines.h"
#include "replay/protocol/debug_build_protocol.h"

namespace stopline::replay {

/// What the debugger knows of the debug build that a rank's agent has. The live RankProcess owns it.
class RankDebugBuild : public QObject {
  public:
    explicit RankDebugBuild(RankProcess& live) : QObject(&live), m_live(live) {}

    /// The agent is about to replace its build, unless it has this one.
    void select(int number, const QString& path);
    void setRun(debug_build::Run run);
    void setShown(bool shown) { m_shown = shown; }

    /// This is the number that seek::Mark uses. It is 0 if there is no build.
    [[nodiscard]] int number() const { return m_number; }
    [[nodiscard]] const QString& path() const { return m_path; }
    /// The rank's past process runs this build.
    [[nodiscard]] bool isShown() const { return m_shown; }
    [[nodiscard]] const SourceLines& lines() const { return *m_lines; }

    /// A query from a mark goes to the build of that mark. This gives those that begin elsewhere to the build
    /// that is shown.
    void route(seek::Query& query) const;

  private:
    const RankProcess& m_live;
    int m_number = 0;
    QString m_path;
    bool m_shown = false;
    debug_build::Run m_run;
    std::unique_ptr<SourceLines> m_lines = std::make_unique<SourceLines>();
};

[[nodiscard]] inline bool isInDebugBuild(const Target& target) {
    return target.mark.build != 0;
}
/// The event of a target in a build, without its place between events. 0 is the job's program.
[[nodiscard]] Target sameCallIn(int build, const Target& target);

} // namespace stopline::replay
