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
    QVector<mi::Frame> frames; ///< They go from the innermost frame to that of the call.
    QString source;            ///< This is the text of the call's file.
    /// It chooses an iteration for a loop, by the loop's first line. The default is the latest.
    std::map<int, quint64> iterations = {};
    bool onlyRecent = false; ///< A long call may be read only since the last few MPI calls.
    seek::WantedPlace wanted = {};
};

struct NotedValue {
    enum class Role : std::uint8_t { Assigned, Argument, Operand };
    QString name;
    QString text;
    Role role = Role::Assigned;
    QString good = {}; ///< It is set if the good run has another value.
    QString now = {};  ///< It is set if no later line shows that the variable has another value at the stop.
    QString earlier = {}; ///< It lists the values of the line's earlier passes, from the first one on.
};

struct LineNote {
    QVector<NotedValue> values;
    bool isSkipped = false;
    quint64 iteration = 0; ///< This is the iteration of the loop that begins here, from 1.
    quint64 iterations = 0;
    bool isUnderWay = false;    ///< That loop can have more iterations.
    bool isInEndedLoop = false; ///< The line's loop has ended, so its indices may have moved on.
    int bodyLine = 0;           ///< This is the first line that has run in that iteration.
    /// It is a text such as "iteration 2 of 5", if an enclosing loop shows an earlier iteration than its
    /// latest.
    QString moment = {};
    int momentFrom = 0; ///< This is the first line of the outermost such loop.
};

struct CallNotes {
    std::map<int, LineNote> lines;
    QStringList doubts;
    bool isBlurred = false;          ///< Optimisation has blurred the lines.
    bool isPartial = false;          ///< Only recent lines were read.
    std::optional<seek::Spot> place; ///< This is the wanted place. If it has no line, the rank stands there.
};

struct FileVisits {
    struct Line {
        std::map<RankId, quint64> counts; ///< Each rank that has answered has an entry.
        bool isBlurred = false;
    };
    std::map<int, Line> lines; ///< These are the lines with code.
    QStringList doubts;
};

/// Reads the past for one view, with one task at a time. It moves no rank, and never re-executes the job. A
/// task gives way to any other query of a rank, and then fails with ErrorCode::Cancelled. The view shares it,
/// and it must not outlive the session.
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
