#include "replay/analyses/checks/findings/memory/memory_error.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/function_label.h"

#include <QRegularExpression>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

using ProblemKind = memory::Problem::Kind;

QString byteCountText(std::uint64_t bytes) {
    return bytes == 1 ? u"1 byte"_s : u"%1 bytes"_s.arg(bytes);
}

bool isDeclared(const memory::Problem& problem) {
    return problem.kind == ProblemKind::UnsetStack || problem.kind == ProblemKind::ArrayOverrun;
}

} // namespace

MemoryError::MemoryError(const Evidence& evidence, RankId rank, const memory::Problem& problem,
                         MaybeCall send)
    : m_rank(rank), m_problem(problem), m_access(evidence, rank, problem.access, problem.event),
      m_release(evidence, rank, problem.block.release),
      m_allocation(evidence, rank, problem.block.allocation),
      m_effect(evidence, rank, problem.effect.stack, problem.effect.event) {
    if (send) {
        m_send = evidence.side(*send);
        m_allocation.known = false; // of the receiver's buffer
    }
    if (isDeclared(problem) && problem.line > 0) {
        m_allocation.known = true;
        m_allocation.side.source = {fromNative(problem.file), problem.line,
                                    QString::fromStdString(problem.function)};
        m_allocation.side.stack = {m_allocation.side.source};
        m_allocation.side.site = m_allocation.side.source.key();
    }
}

FindingKind MemoryError::kind() const {
    switch (m_problem.kind) {
    case ProblemKind::Overrun:
        return FindingKind::HeapOverrun;
    case ProblemKind::ArrayOverrun:
        return FindingKind::ArrayOverrun;
    case ProblemKind::UseAfterFree:
        return FindingKind::UseAfterFree;
    case ProblemKind::DoubleFree:
        return FindingKind::DoubleFree;
    case ProblemKind::InvalidFree:
        return FindingKind::InvalidFree;
    default:
        return FindingKind::UninitialisedValue;
    }
}

QString MemoryError::key() const {
    // The ranks can differ in the effect of an unset value, and in its index.
    const bool unplaced = !m_access.known && !m_allocation.known;
    static const QRegularExpression index(uR"([[(].*)"_s);
    return QStringList{QString::number(int(kind())),
                       m_access.side.site,
                       m_allocation.side.site,
                       isDeclared(m_problem) ? QString::fromStdString(m_problem.element).remove(index)
                                             : QString(),
                       unplaced ? m_effect.side.site : QString(),
                       m_send ? m_send->site : QString()}
        .join(u'\n');
}

Finding MemoryError::finding() const {
    Finding finding = FindingList().add(kind(), text(), sides());
    finding.ranks = {m_rank};
    return finding;
}

QString MemoryError::blockText() const {
    const QString variable = blockVariable(m_problem.block, m_allocation);
    const QString size =
        (m_allocation.known ? QString() : u"at most "_s) + byteCountText(m_problem.block.bytes);
    return variable.isEmpty() ? u"a block of "_s + size : u"`%1` (%2)"_s.arg(variable, size);
}

QString MemoryError::distanceText() const {
    const auto offset = std::uint64_t(m_problem.offset);
    if (m_problem.offset < 0) {
        return byteCountText(-offset) + u" before its start"_s;
    }
    return offset <= m_problem.block.bytes
               ? u"directly after its end"_s
               : byteCountText(offset - m_problem.block.bytes) + u" after its end"_s;
}

QString MemoryError::effectText() const {
    using enum memory::Effect::Kind;
    switch (m_problem.effect.kind) {
    case Message:
        return m_effect.entered.startsWith(u"MPI_") ? u"changes the data of "_s + m_effect.entered
                                                    : u"changes a message"_s;
    case Output:
        return u"changes the output"_s;
    case File:
        return u"changes the data written to a file"_s;
    case Calls:
        return u"changes the sequence or the arguments of MPI calls"_s;
    case Crash:
        return u"can crash the rank"_s;
    case Hang:
        return u"can make the rank hang"_s;
    }
    return u"changes the run"_s;
}

QString MemoryError::unsetText() const {
    if (!m_problem.element.empty()) {
        return u"`%1`"_s.arg(QString::fromStdString(m_problem.element));
    }
    if (m_send) {
        return u"the value at offset %1 of a message"_s.arg(m_problem.offset);
    }
    if (m_problem.kind == ProblemKind::UnsetHeap) {
        return m_problem.block.bytes == 0
                   ? u"a value on the heap"_s
                   : u"the value at offset %1 of %2"_s.arg(QString::number(m_problem.offset), blockText());
    }
    return m_problem.function.empty() ? u"a value on the stack"_s
                                      : u"a local variable of "_s + functionLabel(m_problem.function);
}

QString MemoryError::text() const {
    const QString who = (m_problem.inWorker ? u"A thread of rank "_s : u"Rank "_s) + rankText(m_rank);
    const QString verb = m_problem.writes ? u"writes"_s : u"reads"_s;
    const QString inside = m_access.entered.isEmpty() ? QString() : u" in "_s + m_access.entered;
    const QString offset = QString::number(m_problem.offset);
    switch (m_problem.kind) {
    case ProblemKind::Overrun:
        return u"%1 %2 outside %3%4: at offset %5, %6."_s.arg(who, verb, blockText(), inside, offset,
                                                              distanceText());
    case ProblemKind::ArrayOverrun:
        return u"%1 %2 `%3`%4, %5 of an array that is declared as `%6`."_s.arg(
            who, verb, QString::fromStdString(m_problem.element), inside,
            m_problem.offset < 0 ? u"before the start"_s : u"after the end"_s,
            QString::fromStdString(m_problem.block.variable));
    case ProblemKind::UseAfterFree:
        return u"%1 %2 at offset %3 of %4%5 after it was freed."_s.arg(who, verb, offset, blockText(),
                                                                       inside);
    case ProblemKind::DoubleFree:
        return u"%1 frees %2 a second time."_s.arg(who, blockText());
    case ProblemKind::InvalidFree:
        return m_problem.block.bytes == 0
                   ? u"%1 frees an address outside the heap."_s.arg(who)
                   : u"%1 frees the address at offset %2 of %3."_s.arg(who, offset, blockText());
    default:
        return u"%1 uses %2, which %3, and that %4."_s.arg(
            who, unsetText(),
            m_send ? u"rank %1 sent without setting it"_s.arg(rankText(m_send->ranks.first()))
                   : u"was never set"_s,
            effectText());
    }
}

QString MemoryError::accessAction() const {
    const FindingKind found = kind();
    if (found == FindingKind::UninitialisedValue) {
        return u"first use"_s;
    }
    if (found == FindingKind::DoubleFree || found == FindingKind::InvalidFree) {
        return found == FindingKind::DoubleFree ? u"second release"_s : u"release"_s;
    }
    return (m_problem.writes ? u"write"_s : u"read"_s) +
           (m_problem.bytes == 0 ? QString() : u" of "_s + byteCountText(m_problem.bytes));
}

std::vector<FindingSide> MemoryError::sides() const {
    std::vector<FindingSide> sides;
    const auto add = [&sides](const MemoryPlace& place, const QString& action) {
        if (place.known) {
            sides.emplace_back(place.side).action = action;
        }
    };
    add(m_access, accessAction());
    if (m_access.known) {
        sides.front().sighting = m_problem.sighting;
    }
    if (m_send) {
        sides.emplace_back(*m_send).action += u", unset at offset %1"_s.arg(m_problem.offset);
    }
    add(m_release, kind() == FindingKind::DoubleFree ? u"first release"_s : u"release"_s);
    // The search names the block by a pointer at the access, which is often a parameter.
    const QString owner = m_problem.block.variable.empty() ? QString() : blockVariable({}, m_allocation);
    const QString named = owner.isEmpty() || owner.toStdString() == m_problem.block.variable
                              ? QString()
                              : u" for `%1`"_s.arg(owner);
    add(m_allocation, isDeclared(m_problem)
                          ? u"declaration"_s
                          : u"allocation of "_s + byteCountText(m_problem.block.bytes) + named);
    add(m_effect, u"the value "_s + effectText());
    return sides;
}

} // namespace stopline::replay
