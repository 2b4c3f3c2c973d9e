#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::replay {

class LastValueApi;
class ScanApi;

struct VisitQuery {
    QString expression;
    QString file;
    int line = 0;
    QVector<RankId> ranks;
    bool untilTrue = false; ///< go to the first visit at which the expression is not 0
    std::map<RankId, seek::SectionRequest> sections = {}; ///< for each rank, if the expression is a section
    QStringList further = {};                             ///< expressions
    QString condition = {};
    std::map<RankId, seek::ScanRange> ranges = {}; ///< by default, the whole past
    bool summarises = false;                       ///< only the first visits and the notable ones are listed

    [[nodiscard]] seek::ScanRange rangeOf(RankId rank) const {
        return ranges.contains(rank) ? ranges.at(rank) : seek::ScanRange();
    }
    [[nodiscard]] std::map<RankId, seek::ScanRange> rangesOfRanks() const {
        std::map<RankId, seek::ScanRange> all;
        for (const RankId rank : ranks) {
            all[rank] = rangeOf(rank);
        }
        return all;
    }
    friend bool operator==(const VisitQuery&, const VisitQuery&) = default;
};

struct RankVisits {
    RankId rank{0};
    std::vector<seek::Visit> visits = {};           ///< so far; with VisitQuery::untilTrue at most one
    std::optional<seek::VisitSummary> summary = {}; ///< once the rank's search is complete
    QString error = {};
    std::vector<std::string> doubts = {}; ///< as in seek::Answer
};

struct PastValues {
    VisitQuery query;
    std::vector<RankVisits> ranks = {};
    QStringList notes = {};
    /// The rank and index of the visit that a rank was last taken to.
    std::optional<std::pair<RankId, std::size_t>> current = {};
};

/// Where one rank is to go: to the first visit of a line in the first of the ranges that has one.
struct LineDestination {
    QString file;
    int line = 0;
    std::vector<seek::ScanRange> ranges = {}; ///< the last one is the widest
    Place otherwise = {};
};

/// Evaluates an expression at the past visits of a line. The commands begin a search, as those of SearchApi
/// do. SessionEvents::pastValuesChanged() announces new results.
class PastValuesApi : public Interface {
  public:
    virtual Status start(const VisitQuery& query) = 0;
    /// The same as a scan, which is no operation; see ScanApi. It cannot go to a visit.
    virtual Status scan(const VisitQuery& query) = 0;
    /// Of the last start() or scan().
    [[nodiscard]] virtual const Status& result() const = 0;
    /// Replaces the values by the rows of another question, for goTo().
    virtual void adopt(PastValues rows) = 0;
    [[nodiscard]] virtual ScanApi& scans() = 0;
    /// `index` is one of RankVisits::visits.
    virtual Status goTo(RankId rank, std::size_t index) = 0;
    /// Of the last query. They stay after a cancel.
    [[nodiscard]] virtual const PastValues& values() const = 0;
    /// Further values may come.
    [[nodiscard]] virtual bool searching() const = 0;
    /// For variables that are optimised out.
    [[nodiscard]] virtual LastValueApi& lastValues() = 0;
    /// Moves several ranks in one command. It keeps values().
    virtual Status goToLines(const std::map<RankId, LineDestination>& destinations) = 0;
};

} // namespace stopline::replay
