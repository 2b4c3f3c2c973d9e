#pragma once

#include "replay/debugger/session/api/interface.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/protocol/seek_protocol.h"
#include "replay/protocol/visit_protocol.h"

namespace stopline::replay {

class LastValueApi;
class ScanApi;

struct VisitQuery {
    QString expression;
    QString file;
    int line = 0;
    QVector<RankId> ranks;
    bool untilTrue = false; ///< The search goes to the first visit at which the expression is not 0.
    /// If the expression is a section, each rank has an entry.
    std::map<RankId, seek::SectionRequest> sections = {};
    QStringList further = {}; ///< These are further expressions.
    QString condition = {};
    std::map<RankId, seek::ScanRange> ranges = {}; ///< By default, the whole past is searched.
    bool summarises = false;                       ///< Only the first visits and the notable ones are listed.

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

/// Describes a value that was not taken at a line.
struct PastMoment {
    QString label = {};                  ///< An example is "set 3 at 4.8s, step = 410".
    std::optional<double> position = {}; ///< See PastValues::axis. Without it, the value is not plotted.
    /// Going to the value takes these ranks to their places. Without any, only the visit's own rank moves.
    std::map<RankId, seek::Spot> places = {};
};

struct RankVisits {
    RankId rank{0};
    /// These are the visits so far. With VisitQuery::untilTrue, there is at most one.
    std::vector<seek::Visit> visits = {};
    std::optional<seek::VisitSummary> summary = {}; ///< It is set once the rank's search is complete.
    QString error = {};
    std::vector<std::string> doubts = {}; ///< See seek::Answer.
    std::vector<PastMoment> moments = {}; ///< Values over time have one for each visit.
    QString title = {};                   ///< It replaces "rank N" for values that several ranks share.
};

struct PastValues {
    VisitQuery query;
    std::vector<RankVisits> ranks = {};
    QStringList notes = {};
    /// The rank and index of the visit that a rank was last taken to.
    std::optional<std::pair<RankId, std::size_t>> current = {};
    /// It names the positions of values over time, as in "time step". It is empty for other values.
    QString axis = {};
    /// If the values are the logged results of a reduction, these name all such curves.
    QStringList curves = {};
    qsizetype curve = 0; ///< This one is shown.
};

/// Where one rank is to go: to the first visit of a line in the first of the ranges that has one.
struct LineDestination {
    QString file;
    int line = 0;
    std::vector<seek::ScanRange> ranges = {}; ///< The last one is the widest.
    Place otherwise = {};
};

/// Evaluates an expression at the past visits of a line. The commands begin a search, as those of SearchApi
/// do. SessionEvents::pastValuesChanged() announces new results.
class PastValuesApi : public Interface {
  public:
    virtual Status start(const VisitQuery& query) = 0;
    /// Like start(), but as a scan, which is no operation; see ScanApi. It cannot go to a visit.
    virtual Status scan(const VisitQuery& query) = 0;
    /// The result of the last start() or scan().
    [[nodiscard]] virtual const Status& result() const = 0;
    /// Replaces the values by the rows of another question, for goTo().
    virtual void adopt(PastValues rows) = 0;
    [[nodiscard]] virtual ScanApi& scans() = 0;
    /// `index` is one of RankVisits::visits.
    virtual Status goTo(RankId rank, std::size_t index) = 0;
    /// The values of the last query. They stay after a cancel.
    [[nodiscard]] virtual const PastValues& values() const = 0;
    /// Returns true while further values may come.
    [[nodiscard]] virtual bool searching() const = 0;
    /// Gives access to the variables that are optimised out.
    [[nodiscard]] virtual LastValueApi& lastValues() = 0;
    /// Moves several ranks in one command. It keeps values().
    virtual Status goToLines(const std::map<RankId, LineDestination>& destinations) = 0;
    /// Does the same for results of the ranks' seekers.
    virtual Status goToSpots(const std::map<RankId, seek::Spot>& places) = 0;
};

} // namespace stopline::replay
