// A named defect of the program. The window, scripts, `info` and `check` all show these.
#pragma once

#include "replay/analyses/checks/findings/evidence/call_stack.h"
#include "replay/model/timeline/timeline.h"

#include <QStringList>

#include <map>

namespace stopline::replay {

enum class FindingLevel { Error, Warning, Note };

/// The kinds are in the order of presentation: causes come before their likely consequences.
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
    QStringView id; ///< The id is stable, because users put it in suppressions.
    FindingLevel level;
    QStringView summary;
    QStringView advice;
};
/// The rules are indexed by FindingKind.
[[nodiscard]] std::span<const FindingRule> findingRules();

/// One of the places that take part in a finding.
struct FindingSide {
    QVector<RankId> ranks;
    MaybeCall call;       ///< The call of the first rank.
    bool after = false;   ///< The place is not a traced call, and `call` is the one before it.
    FindingSource source; ///< The innermost frame in the user's sources, if there is one.
    CallStack stack;      ///< The stack of the first rank.
    QString library;      ///< The system library that has made the call, if one has.
    QString site;         ///< This text is equal for the same place in the user's sources on all ranks.
    QString action;       ///< It is a text such as "MPI_Send to 1 tag 3 4 B".
    std::string sighting; ///< For a memory error, this lets the first rank's seeker find the access again.
    bool inDebugBuild = false; ///< It is true if the sighting is a debug_build::Report.
    /// The action in one word: the MPI function of `call`, or in a wait-for graph how the rank has ended. It
    /// is empty if the side was not made from a call.
    QString label = {};
    bool namesHandle = false; ///< The action names the variable that holds the request.
    /// The MPI function of `call`. It is empty if the side was not made from a call, and in a wait-for graph
    /// if the rank has ended.
    std::optional<trace::FunctionId> function = {};

    /// Describes a side from Evidence::lastSide() as "in MPI_Recv", "after MPI_Send" or "before MPI_Init".
    [[nodiscard]] QString lastCallText() const;
};

struct Finding {
    FindingKind kind = FindingKind::Deadlock;
    FindingLevel level = FindingLevel::Error;
    QString text;                   ///< One sentence about the first occurrence.
    std::vector<FindingSide> sides; ///< The place of the defect comes first.
    QVector<RankId> ranks;          ///< The ranks of all occurrences, in ascending order.
    std::uint64_t count = 1;
    bool mayBeMore = false;                 ///< It is true if counting stopped at a limit.
    std::vector<std::pair<int, int>> waits; ///< The wait-for graph, as indices of sides.
    /// The level of misuse inside a system library, which is a note by default.
    std::optional<FindingLevel> strictLevel;
    int signal = 0; ///< The signal of a crash.
    /// It is true if the crash is an abort, a failed assertion or an uncaught exception.
    bool isDeliberate = false;
    bool namesHandle = false; ///< The text names the variable that holds the invalid handle.

    [[nodiscard]] const FindingRule& rule() const { return findingRules()[std::size_t(kind)]; }
    /// Returns a text such as "ranks 0-1, 6000 times".
    [[nodiscard]] QString extentText() const;
};

/// The facts that the checks have noted about one call.
struct CallFacts {
    CallStack stack;   ///< It is empty if the stack is not known.
    QString filePlace; ///< It is a text such as "at offset 8, bytes 32-47".
    std::optional<std::int64_t> fileOffset;
};

/// Collects findings, and merges those of one kind at the same call sites.
class FindingList {
  public:
    /// The reference is valid until the next call.
    Finding& add(FindingKind kind, const QString& text, std::vector<FindingSide> sides,
                 std::uint64_t count = 1);
    /// Returns null if there is none with this first side.
    [[nodiscard]] Finding* find(FindingKind kind, const FindingSide& side);
    [[nodiscard]] bool has(FindingKind kind) const;
    [[nodiscard]] bool hasErrors() const;
    /// Returns the findings with the errors first.
    [[nodiscard]] std::vector<Finding> sorted() const;

  private:
    [[nodiscard]] static QString keyOf(FindingKind kind, QStringList sites);

    std::vector<Finding> m_findings;
    std::map<QString, std::size_t> m_bySites;
};

[[nodiscard]] QString levelText(FindingLevel level);
/// Returns a text such as "rank 3", "ranks 0-2,5".
[[nodiscard]] QString ranksPhrase(const QVector<RankId>& ranks);
/// Returns lines like a compiler's, each followed by its stack. Files are named by their paths, or else by
/// their names alone.
[[nodiscard]] QStringList findingLines(const std::vector<Finding>& findings, bool paths,
                                       const QString& noPlace = QStringLiteral("stopline"));
/// glibc also aborts in the functions that call malloc for the program, so the deliberate ends are listed.
[[nodiscard]] bool abortsOnPurpose(const QString& function);
/// Returns a text such as "2 errors, 1 note, 3 suppressed", "no findings".
[[nodiscard]] QString findingTotals(const std::vector<Finding>& findings, std::size_t suppressed);

} // namespace stopline::replay
