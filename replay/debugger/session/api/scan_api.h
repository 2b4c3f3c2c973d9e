#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/chains/origin_chain.h"
#include "replay/debugger/session/api/interface.h"
#include "replay/model/coverage/coverage.h"
#include "replay/protocol/scan_range.h"

#include <map>

namespace stopline::replay {

class RunReader;

/// Scans of the past. They move no rank and are no operation, so other commands stay available. A search
/// ends them. Destroying a task cancels its scan. SessionEvents::operationChanged() announces progress.
class ScanApi : public Interface {
  public:
    /// Where the scanned past ends.
    enum class End : std::uint8_t { Present, ShownPlace, MarkOfQuery };
    struct Job {
        RankId rank;
        seek::Query query;
        End end = End::Present;
    };

    /// The whole past of one of the ranks that are scanned together.
    [[nodiscard]] virtual seek::ScanRange wholePast(RankId rank, const QVector<RankId>& ranks) const = 0;
    /// How much of these parts of the run a scan can reach.
    [[nodiscard]] virtual Coverage coverage(const std::map<RankId, seek::ScanRange>& ranges) const = 0;
    /// The mark at which a scan of the rank ends. For the present of a rank that has ended, it is empty.
    virtual Task<seek::Mark> markAt(RankId rank, End end) = 0;
    /// One answer for each job, which can be an error.
    virtual Task<std::vector<seek::Answer>> run(std::vector<Job> jobs) = 0;
    /// Finds an expression's value in the rank's selected frame.
    virtual Task<OriginChoice> locate(RankId rank, QString expression) = 0;
    /// Empty unless a scan is under way.
    [[nodiscard]] virtual QString progress() const = 0;
    /// Makes a reader for scans in the background. The reader must not outlive the session.
    [[nodiscard]] virtual std::shared_ptr<RunReader> newReader() const = 0;
};

} // namespace stopline::replay
