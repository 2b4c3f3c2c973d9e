#pragma once

#include "gdbmi/base/tasks/task.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/protocol/reading_protocol.h"

#include <map>
#include <memory>

namespace stopline::replay {

struct Implementations;

struct CallQuestion {
    RankId rank{0};
    QVector<mi::Frame> frames;              ///< from the innermost one to that of the call
    QString source;                         ///< the text of its file
    std::map<int, quint64> iterations = {}; ///< by the first line of a loop; by default the latest one
    bool onlyRecent = false;                ///< a long call may be read only since the last few MPI calls
    seek::WantedPlace wanted = {};
};

struct NotedValue {
    enum class Role : std::uint8_t { Assigned, Argument, Operand };
    QString name;
    QString text;
    Role role = Role::Assigned;
    QString good = {}; ///< if the good run has another value
    QString now = {};  ///< if no later line shows that the variable has another value at the stop
};

struct LineNote {
    QVector<NotedValue> values;
    bool isSkipped = false;
    quint64 iteration = 0; ///< of the loop that begins here, from 1
    quint64 iterations = 0;
    bool isUnderWay = false;    ///< that loop can have more iterations
    bool isInEndedLoop = false; ///< so its indices may have moved on
    int bodyLine = 0;           ///< the first one that has run in that iteration
    QString moment = {}; ///< "iteration 2 of 5", if a loop around it shows an earlier one than its latest
    int momentFrom = 0;  ///< the first line of the outermost such loop
};

struct CallNotes {
    std::map<int, LineNote> lines;
    QStringList doubts;
    bool isBlurred = false;          ///< by optimisation
    bool isPartial = false;          ///< only recent lines were read
    std::optional<seek::Spot> place; ///< the wanted one; without a line, the rank stands there
};

struct FileVisits {
    struct Line {
        std::map<RankId, quint64> counts; ///< of each rank that has answered
        bool isBlurred = false;
    };
    std::map<int, Line> lines; ///< those with code
    QStringList doubts;
};

/// Reads the past for one view, with one task at a time. It moves no rank, and never re-executes the job. A
/// task gives way to any other query of a rank, and then fails with ErrorCode::Cancelled.
class RunReader {
  public:
    virtual ~RunReader() = default;

    /// What a call has done up to the rank's shown place.
    virtual Task<CallNotes> readCall(CallQuestion question) = 0;
    [[nodiscard]] virtual bool hasGoodRun() const = 0;
    /// The last result of readCall(), with the values of the good run.
    virtual Task<CallNotes> compareCall() = 0;
    /// The first rank must answer. A rank without a range is counted up to the present.
    virtual Task<FileVisits> countLines(QString file, QString source, QVector<RankId> ranks,
                                        std::map<RankId, seek::ScanRange> ranges) = 0;
    /// A session in which the rank of the good run stands at the corresponding place. It does not give way.
    virtual Task<std::shared_ptr<const Implementations>> visitGoodRun(RankId rank) = 0;
};

} // namespace stopline::replay
