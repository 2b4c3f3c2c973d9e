#include "replay/analyses/checks/findings/finding.h"

#include "replay/model/describe/counted_ranks.h"
#include "replay/model/describe/words.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// The program cannot be the cause, or not alone. Hangs, crashes and wrong sizes are never among these.
bool isLibrarysOwn(const Finding& finding) {
    using enum FindingKind;
    constexpr std::array kMisuses{
        BufferOverlap,   BufferModified, BufferFreed, BufferType,       FileError,   FileOverlap,
        IntegerOverflow, TypeMismatch,   ProbeRace,   RaceTruncation,   RequestLeak, PotentialDeadlock,
        MessageLeak,     DatatypeLeak,   WindowLeak,  CommunicatorLeak, HandleLeak};
    return std::ranges::count(kMisuses, finding.kind) > 0 && !finding.sides.empty() &&
           std::ranges::none_of(finding.sides, &QString::isEmpty, &FindingSide::library);
}

/// The middle of a deep stack is left out.
QStringList indentedStack(const CallStack& stack, bool paths) {
    constexpr qsizetype kFramesAtEachEnd = 10;
    QStringList frames = stackLines(stack, paths);
    if (const qsizetype omitted = frames.size() - 2 * kFramesAtEachEnd; omitted > 1) {
        frames.remove(kFramesAtEachEnd, omitted);
        frames.insert(kFramesAtEachEnd, u"(%1 more frames)"_s.arg(omitted));
    }
    for (QString& frame : frames) {
        frame.prepend(u"    ");
    }
    return frames;
}

} // namespace

std::span<const FindingRule> findingRules() {
    using enum FindingLevel;
    static constexpr FindingRule kRules[] = {
        {u"data-race", Error, u"Two threads access the same memory without synchronisation, and one writes.",
         u"Give each thread its own copy, or order the accesses with a barrier, a lock or a dependence."},
        {u"heap-overrun", Error, u"The program reads or writes outside a heap block.",
         u"Go to the access, and compare its index with the size at the allocation."},
        {u"array-overrun", Error, u"The program reads or writes outside a static, local or member array.",
         u"Go to the access, and compare its subscripts with the declaration."},
        {u"use-after-free", Error, u"The program reads or writes a block that it has freed.",
         u"Look for a pointer, reference or iterator that outlives the release or a resize."},
        {u"double-free", Error, u"A block is freed twice.",
         u"Give the block one owner. In C++, look for a class that copies a pointer."},
        {u"invalid-free", Error, u"The program frees an address that no allocation has returned.",
         u"See where the pointer comes from, and whether it was advanced."},
        {u"failed-check", Error, u"A run-time check stops the debug build, or that build crashes.",
         u"Go to the failure, and look at its variables there."},
        {u"uninitialised-value", Error,
         u"A value that was never set changes a message, the output, a file or the MPI calls.",
         u"Set the variable on every path before its first use."},
        {u"undefined-behaviour", Warning, u"UBSan reports an operation of the debug build.",
         u"Correct it, since the optimiser may assume that it never happens."},
        {u"build-difference", Warning, u"The debug build sends a value that differs by more than rounding.",
         u"Follow the value with `origin` in both builds. Look for unset variables, aliasing and "
         u"-ffast-math."},
        {u"invalid-argument", Error, u"An argument of an MPI call is invalid.",
         u"Go to the call and see where the value comes from."},
        {u"call-outside-mpi", Error, u"MPI is called before MPI_Init or after MPI_Finalize.",
         u"Look for constructors and destructors of objects that outlive MPI."},
        {u"buffer-too-small", Error, u"Count and datatype describe more memory than the buffer has.",
         u"The count is in elements, and in most collectives it is per rank."},
        {u"buffer-overlap", Error, u"A receive buffer overlaps another buffer in use.",
         u"Complete the earlier request first, use separate buffers, or pass MPI_IN_PLACE."},
        {u"buffer-modified", Error, u"A send buffer changed before its request completed.",
         u"Wait for the request before writing to the buffer."},
        {u"buffer-freed", Error, u"A buffer was released before its request completed.",
         u"Keep it until the wait. Fortran passes a non-contiguous section as a temporary copy."},
        {u"buffer-access", Error, u"The program uses a buffer while MPI owns it.",
         u"Move the access after the wait, flush, unlock or fence that completes the operation."},
        {u"buffer-type", Warning, u"The datatype differs from the type of the variable.",
         u"Use the datatype that corresponds to the variable, or MPI_BYTE."},
        {u"rma-epoch", Error, u"A one-sided call does not fit the epochs that are open.",
         u"Enclose each transfer in two fences, in a lock and an unlock, or in MPI_Win_start and "
         u"MPI_Win_complete."},
        {u"rma-bounds", Error, u"A transfer reaches outside its target's window.",
         u"The displacement counts in the target's disp_unit, and the window's size in bytes."},
        {u"rma-conflict", Error, u"Two unordered accesses to window memory overlap, and one of them writes.",
         u"Complete the first access and synchronize the ranks before the second, or use MPI_Accumulate for "
         u"both."},
        {u"integer-overflow", Warning, u"A sum of integers does not fit into its datatype.",
         u"Use 64-bit integers for the variables and the datatype."},
        {u"file-error", Warning, u"An MPI-IO call failed.",
         u"These calls return their errors by default. Test the result, or set MPI_ERRORS_ARE_FATAL on "
         u"MPI_FILE_NULL."},
        {u"file-overlap", Error, u"Two ranks write different data to the same bytes of a file at once.",
         u"Compare how the ranks compute their offsets and views."},
        {u"type-mismatch", Error, u"Sender and receiver use different type signatures.",
         u"MPI does not convert values. Use the same basic types on both sides."},
        {u"truncation", Error, u"A message is longer than its receive allows.",
         u"Correct a count, or get the size from MPI_Probe."},
        {u"collective-mismatch", Error,
         u"Members of a collective differ in function, root, operation or size.",
         u"All members must call the same collectives in the same order."},
        {u"thread-level", Error, u"Threads call MPI in a way that the thread level forbids.",
         u"Request a higher level with MPI_Init_thread, and test the provided one."},
        {u"concurrent-collectives", Error, u"Two threads are in collectives of one communicator at once.",
         u"Give each thread its own communicator with MPI_Comm_dup."},
        {u"exception", Error, u"An uncaught Python exception ended a rank.",
         u"Run the script with python3 -m mpi4py, so that an exception ends the whole job."},
        {u"missing-finalize", Error, u"A rank exited without MPI_Finalize.",
         u"Call MPI_Finalize on every path, or MPI_Abort to end the whole job."},
        {u"deadlock", Error, u"Ranks wait for something that cannot happen.",
         u"Start with the rank that does something different from the others."},
        {u"near-match", Warning, u"A pending message almost matches a receive that waits in vain.",
         u"Compare how the two sides compute the tag, the peer and the communicator."},
        {u"potential-deadlock", Warning, u"The run went on only because MPI buffered data.",
         u"Larger messages or another MPI can hang here. Use MPI_Sendrecv or non-blocking calls."},
        {u"probe-race", Warning, u"A receive can get another message than the probe before it saw.",
         u"Receive with the source and tag of the probe's status, or use MPI_Mprobe."},
        {u"race-truncation", Warning, u"A wildcard can match a message that would not fit.",
         u"Name the tag, or separate the phases. stopline check --explore tries the other order."},
        {u"race-failure", Error, u"The program fails when a race has another outcome.",
         u"Open the recording to debug that order."},
        {u"request-leak", Warning, u"A request was neither completed nor freed.",
         u"Wait for every request, also after MPI_Cancel."},
        {u"message-leak", Warning, u"A message was never received.", u"Add the receive, or remove the send."},
        {u"communicator-leak", Note, u"A communicator was not freed.", u"Call MPI_Comm_free."},
        {u"datatype-leak", Note, u"A datatype was not freed.", u"Call MPI_Type_free."},
        {u"window-leak", Note, u"A window was not freed.", u"Call MPI_Win_free."},
        {u"handle-leak", Note, u"A group, operation, info object, error handler or file was not freed.",
         u"Call the matching free function, or MPI_File_close."},
        {u"memory-growth", Warning, u"The memory of one allocation keeps growing during the run.",
         u"Free these blocks in each iteration, or reuse them."},
        {u"mpi-error", Error, u"MPI ended the job with an error that no other finding explains.",
         u"See MPI's message in the program's output."},
        {u"stopline-fault", Error, u"A rank crashed inside Stopline's library, and not in the program.",
         u"Avoid the fault with the option that the finding names, and report it as a bug of Stopline."},
        {u"crash", Error, u"A rank crashed.",
         u"Read the stack of the crash. Explain, or `stopline explain`, "
         u"follows the bad value to its origin."},
        {u"abort", Error, u"A rank called MPI_Abort.", u"See the program's output."},
        {u"exit-code", Error, u"The job ended with an error code.", u"See the program's output."},
        {u"timeout", Error, u"The job reached its time limit.",
         u"Ranks that compute between their polls, or have several MPI threads, never count as deadlocked."},
        {u"nan", Note, u"The first message that carried a NaN.",
         u"In the debugger, `first-nan` goes to the operation that made it."},
        {u"incomplete", Note, u"Part of the run could not be checked.",
         u"Defects in that part may be missing from the findings. If a limit was reached, check a shorter "
         u"run or a smaller input."},
    };
    static_assert(std::size(kRules) == std::size_t(FindingKind::Incomplete) + 1);
    return kRules;
}

QString Finding::extentText() const {
    return ranksPhrase(ranks) +
           (count < 2 ? QString() : (mayBeMore ? u", at least %1 times"_s : u", %1 times"_s).arg(count));
}

QString FindingList::keyOf(FindingKind kind, QStringList sites) {
    sites.sort();
    sites.removeDuplicates();
    return QString::number(int(kind)) + u' ' + sites.join(u'\n');
}

bool abortsOnPurpose(const QString& function) {
    static const QRegularExpression kDeliberate(uR"(^\w*(abort|assert|raise|kill|terminate|_fail))"_s);
    return function.contains(kDeliberate);
}

Finding& FindingList::add(FindingKind kind, const QString& text, std::vector<FindingSide> sides,
                          std::uint64_t count) {
    QStringList sites;
    QVector<RankId> ranks;
    for (const FindingSide& side : sides) {
        sites << side.site;
        ranks << side.ranks;
    }
    const auto [entry, isNew] = m_bySites.try_emplace(keyOf(kind, sites), m_findings.size());
    if (isNew) {
        m_findings.push_back({kind,
                              findingRules()[std::size_t(kind)].level,
                              text.left(1).toUpper() + text.mid(1),
                              std::move(sides),
                              {},
                              0,
                              false,
                              {},
                              {}});
    }
    Finding& finding = m_findings[entry->second];
    finding.count += count;
    std::ranges::sort(ranks); // so that a large job's ranks are appended
    for (const RankId rank : ranks) {
        if (const auto at = std::lower_bound(finding.ranks.cbegin(), finding.ranks.cend(), rank);
            at == finding.ranks.cend() || *at != rank) {
            finding.ranks.insert(at, rank);
        }
    }
    if (kind >= FindingKind::CommunicatorLeak && kind <= FindingKind::HandleLeak && count >= kManyHandles) {
        finding.level = FindingLevel::Warning;
    }
    return finding;
}

Finding* FindingList::find(FindingKind kind, const FindingSide& side) {
    const auto found = std::ranges::find_if(m_findings, [&](const Finding& one) {
        return one.kind == kind && !one.sides.empty() && one.sides.front().site == side.site;
    });
    return found != m_findings.end() ? &*found : nullptr;
}

bool FindingList::has(FindingKind kind) const {
    return std::ranges::count(m_findings, kind, &Finding::kind) > 0;
}

bool FindingList::hasErrors() const {
    return std::ranges::any_of(m_findings, [](const Finding& one) {
        return one.level == FindingLevel::Error && !isLibrarysOwn(one);
    });
}

std::vector<Finding> FindingList::sorted() const {
    // A buffer that is too small runs into its neighbour. That is one defect.
    const auto isConsequence = [this](const Finding& one) {
        if (one.kind == FindingKind::BufferModified) { // a deep check has found the store itself
            return std::ranges::any_of(m_findings, [&one](const Finding& other) {
                return other.kind == FindingKind::BufferAccess &&
                       other.sides.back().site == one.sides.front().site;
            });
        }
        return one.kind == FindingKind::BufferOverlap &&
               m_bySites.contains(keyOf(FindingKind::BufferTooSmall, {one.sides.front().site}));
    };
    std::vector<Finding> findings;
    std::ranges::remove_copy_if(m_findings, std::back_inserter(findings), isConsequence);
    // Libraries keep a few such handles for as long as they are loaded.
    std::erase_if(findings, [](const Finding& one) {
        return one.kind == FindingKind::HandleLeak && one.level == FindingLevel::Note && isLibrarysOwn(one);
    });
    for (Finding& finding : findings) {
        if (finding.level != FindingLevel::Note && isLibrarysOwn(finding)) {
            finding.strictLevel = std::exchange(finding.level, FindingLevel::Note);
            finding.text += u" This happens inside %1."_s.arg(finding.sides.front().library);
        }
    }
    std::ranges::stable_sort(findings, {}, [](const Finding& one) { return std::pair(one.level, one.kind); });
    return findings;
}

QString FindingSide::lastCallText() const {
    if (label.isEmpty()) {
        return u"before MPI_Init"_s;
    }
    return (after ? u"after "_s : u"in "_s) + label;
}

QString levelText(FindingLevel level) {
    switch (level) {
    case FindingLevel::Error:
        return u"error"_s;
    case FindingLevel::Warning:
        return u"warning"_s;
    case FindingLevel::Note:
        break;
    }
    return u"note"_s;
}

QString ranksPhrase(const QVector<RankId>& ranks) {
    return ranks.isEmpty() ? u"the job"_s
                           : (ranks.count(ranks.first()) == ranks.size() ? u"rank "_s : u"ranks "_s) +
                                 countedRanksText(ranks);
}

QStringList findingLines(const std::vector<Finding>& findings, bool paths, const QString& noPlace) {
    constexpr std::size_t kMostSides = 8;
    const auto place = [paths, &noPlace](const FindingSource& source) {
        const QString text = paths && source.line > 0
                                 ? displayPath(source.file) + u':' + QString::number(source.line)
                                 : source.shortText();
        return text.isEmpty() ? noPlace : text;
    };
    QStringList lines;
    for (const Finding& finding : findings) {
        lines << u"%1: %2: %3 (%4) [%5]"_s.arg(
            place(finding.sides.empty() ? FindingSource() : finding.sides.front().source),
            levelText(finding.level), finding.text, finding.extentText(), finding.rule().id);
        for (std::size_t i = 0; i < std::min(finding.sides.size(), kMostSides); ++i) {
            const FindingSide& side = finding.sides[i];
            if (i > 0) {
                lines << u"%1: note: %2: %3"_s.arg(place(side.source), ranksPhrase(side.ranks), side.action);
            }
            if (side.stack.size() > 1 || side.source.approximate) {
                lines << indentedStack(side.stack, paths);
            }
        }
    }
    return lines;
}

QString findingTotals(const std::vector<Finding>& findings, std::size_t suppressed) {
    QStringList parts;
    for (const FindingLevel level : {FindingLevel::Error, FindingLevel::Warning, FindingLevel::Note}) {
        if (const auto count = std::ranges::count(findings, level, &Finding::level); count > 0) {
            parts << (count == 1 ? u"%1 %2"_s : u"%1 %2s"_s).arg(count).arg(levelText(level));
        }
    }
    const QString totals = parts.isEmpty() ? u"no findings"_s : parts.join(u", ");
    return suppressed == 0 ? totals : u"%1, %2 suppressed"_s.arg(totals).arg(suppressed);
}

} // namespace stopline::replay
