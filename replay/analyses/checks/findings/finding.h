// A named defect of the program. The window, scripts, `info` and `check` all show these.
#pragma once

#include "replay/analyses/checks/findings/evidence/call_stack.h"
#include "replay/model/timeline/timeline.h"

#include <QStringList>

#include <map>

namespace stopline::replay {

enum class FindingLevel { Error, Warning, Note };

/// In the order of presentation: causes before their likely consequences.
enum class FindingKind {
    DataRace,
    HeapOverrun,
    ArrayOverrun,
    UseAfterFree,
    DoubleFree,
    InvalidFree,
    FailedCheck,
    UninitialisedValue,
    UndefinedBehaviour,
    BuildDifference,
    InvalidArgument,
    OutsideMpi,
    BufferTooSmall,
    BufferOverlap,
    BufferModified,
    BufferFreed,
    BufferAccess,
    BufferType,
    RmaEpoch,
    RmaBounds,
    RmaConflict,
    IntegerOverflow,
    FileError,
    FileOverlap,
    TypeMismatch,
    Truncation,
    CollectiveMismatch,
    ThreadLevel,
    ConcurrentCollectives,
    Exception,
    MissingFinalize,
    Deadlock,
    NearMatch,
    PotentialDeadlock,
    ProbeRace,
    RaceTruncation,
    RaceFailure,
    RequestLeak,
    MessageLeak,
    CommunicatorLeak,
    DatatypeLeak,
    WindowLeak,
    HandleLeak,
    MemoryGrowth,
    MpiError,
    StoplineFault,
    Crash,
    Abort,
    ExitCode,
    Timeout,
    NotANumber,
    Incomplete,
};

/// A few handles that live as long as the program do no harm. A line that leaks this many on one rank does.
inline constexpr std::uint64_t kManyHandles = 10;

struct FindingRule {
    QStringView id; ///< stable: users put it in suppressions
    FindingLevel level;
    QStringView summary;
    QStringView advice;
};
/// By FindingKind.
[[nodiscard]] std::span<const FindingRule> findingRules();

/// One of the places that take part in a finding.
struct FindingSide {
    QVector<RankId> ranks;
    MaybeCall call;            ///< of the first rank
    bool after = false;        ///< the place is not a traced call, and `call` is the one before it
    FindingSource source;      ///< the innermost frame in the user's sources, if there is one
    CallStack stack;           ///< of the first rank
    QString library;           ///< the system library that has made the call, if one has
    QString site;              ///< equal for the same place in the user's sources on all ranks
    QString action;            ///< "MPI_Send to 1 tag 3 4 B"
    std::string sighting;      ///< of a memory error: it lets the first rank's seeker find the access again
    bool inDebugBuild = false; ///< the sighting is a debug_build::Report
    /// The action in one word: the MPI function of `call`, or in a wait-for graph how the rank has ended. It
    /// is empty if the side was not made from a call.
    QString label = {};
    bool namesHandle = false; ///< The action names the variable that holds the request.
    /// The MPI function of `call`. It is empty if the side was not made from a call, and in a wait-for graph
    /// if the rank has ended.
    std::optional<trace::FunctionId> function = {};

    /// For a side from Evidence::lastSide(): "in MPI_Recv", "after MPI_Send" or "before MPI_Init".
    [[nodiscard]] QString lastCallText() const;
};

struct Finding {
    FindingKind kind = FindingKind::Deadlock;
    FindingLevel level = FindingLevel::Error;
    QString text;                   ///< one sentence, about the first occurrence
    std::vector<FindingSide> sides; ///< the place of the defect first
    QVector<RankId> ranks;          ///< of all occurrences, ascending
    std::uint64_t count = 1;
    bool mayBeMore = false;                 ///< counting stopped at a limit
    std::vector<std::pair<int, int>> waits; ///< the wait-for graph, as indices of sides
    std::optional<FindingLevel>
        strictLevel;           ///< of misuse inside a system library, which is a note by default
    int signal = 0;            ///< of a crash
    bool isDeliberate = false; ///< the crash is an abort, a failed assertion or an uncaught exception
    bool namesHandle = false;  ///< The text names the variable that holds the invalid handle.

    [[nodiscard]] const FindingRule& rule() const { return findingRules()[std::size_t(kind)]; }
    /// "ranks 0-1, 6000 times"
    [[nodiscard]] QString extentText() const;
};

/// What the checks have noted about one call.
struct CallFacts {
    CallStack stack;   ///< empty: it is not known
    QString filePlace; ///< "at offset 8, bytes 32-47"
    std::optional<std::int64_t> fileOffset;
};

/// Collects findings, and merges those of one kind at the same call sites.
class FindingList {
  public:
    /// The reference is valid until the next call.
    Finding& add(FindingKind kind, const QString& text, std::vector<FindingSide> sides,
                 std::uint64_t count = 1);
    /// Null if there is none with this first side.
    [[nodiscard]] Finding* find(FindingKind kind, const FindingSide& side);
    [[nodiscard]] bool has(FindingKind kind) const;
    [[nodiscard]] bool hasErrors() const;
    /// Errors first.
    [[nodiscard]] std::vector<Finding> sorted() const;

  private:
    [[nodiscard]] static QString keyOf(FindingKind kind, QStringList sites);

    std::vector<Finding> m_findings;
    std::map<QString, std::size_t> m_bySites;
};

[[nodiscard]] QString levelText(FindingLevel level);
/// "rank 3", "ranks 0-2,5"
[[nodiscard]] QString ranksPhrase(const QVector<RankId>& ranks);
/// Lines like a compiler's, each followed by its stack. Files are named by their paths, or else by their
/// names alone.
[[nodiscard]] QStringList findingLines(const std::vector<Finding>& findings, bool paths);
/// glibc also aborts in the functions that call malloc for the program, so the deliberate ends are listed.
[[nodiscard]] bool abortsOnPurpose(const QString& function);
/// "2 errors, 1 note, 3 suppressed", "no findings"
[[nodiscard]] QString findingTotals(const std::vector<Finding>& findings, std::size_t suppressed);

} // namespace stopline::replay
