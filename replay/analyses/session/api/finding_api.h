#pragma once

#include "replay/analyses/checks/findings/finding.h"
#include "replay/debugger/session/api/interface.h"

namespace stopline::replay {

/// The findings of the recording on show. SessionEvents::findingsChanged() announces new results.
class FindingApi : public Interface {
  public:
    /// While on, it watches for deadlocks and analyses the recording at each stop.
    virtual void setWatching(bool on) = 0;
    [[nodiscard]] virtual bool watching() const = 0;
    /// A long recording is analysed only while somebody looks at the findings.
    virtual void setShown(bool shown) = 0;
    /// Reads the ranks and analyses everything, in the background.
    virtual void update() = 0;
    virtual void cancel() = 0;
    [[nodiscard]] virtual bool busy() const = 0;
    [[nodiscard]] virtual int percent() const = 0;
    /// Returns false if the recording has events that the findings do not cover.
    [[nodiscard]] virtual bool upToDate() const = 0;

    [[nodiscard]] virtual const std::vector<Finding>& findings() const = 0;
    /// Returns the findings that suppressions hide.
    [[nodiscard]] virtual const std::vector<Finding>& suppressed() const = 0;
    /// Returns what the check records say about a call.
    [[nodiscard]] virtual CallFacts factsOf(CallRef call) const = 0;
    /// Returns the frames of these return addresses in a process of the job, without those of MPI and libc.
    [[nodiscard]] virtual CallStack stackAt(RankId rank,
                                            const std::vector<std::uint64_t>& addresses) const = 0;
    /// Returns the deadlock that the ranks are in now, or null.
    [[nodiscard]] virtual const Finding* deadlock() const = 0;
    /// Returns false if a rank of that deadlock polls, or has another thread that may yet call MPI.
    [[nodiscard]] virtual bool deadlockIsCertain() const = 0;
    /// Call it when the job has had its time. The next analysis reports where the ranks are.
    virtual void noteTimeout() = 0;
    /// Returns what the program has used and the last analysis has not covered.
    [[nodiscard]] virtual QStringList unchecked() const = 0;
    /// Returns what is wrong. With `keep`, the rule also goes into the working directory's file.
    [[nodiscard]] virtual QString suppress(const QString& rule, bool keep) = 0;
};

} // namespace stopline::replay
