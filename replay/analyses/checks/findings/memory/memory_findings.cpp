#include "replay/analyses/checks/findings/memory/memory_findings.h"

#include "replay/analyses/checks/findings/memory/data_races.h"
#include "replay/analyses/checks/findings/memory/memory_error.h"
#include "replay/analyses/checks/findings/memory/memory_growth.h"

#include <QRegularExpression>

#include <csignal>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString searchNameOf(const RankMemory& rank) {
    return rank.subject == memory::Subject::Threads ? u"search for data races"_s : u"memory search"_s;
}

/// The first rank's first problem speaks for the others. A write does so before a read of the same line.
std::vector<Finding> memoryErrorFindings(const Evidence& evidence, std::span<const RankMemory> ranks) {
    struct Entry {
        std::size_t index;
        bool writes;
    };
    std::vector<Finding> findings;
    std::map<QString, Entry> known;
    for (const RankMemory& rank : ranks) {
        for (const memory::Problem& problem : rank.problems) {
            if (problem.kind == memory::Problem::Kind::Growth ||
                problem.kind == memory::Problem::Kind::DataRace) {
                continue;
            }
            const bool isReceived = problem.kind == memory::Problem::Kind::UnsetMessage &&
                                    problem.received < rank.received.size();
            const MemoryError error(evidence, rank.rank, problem,
                                    isReceived ? MaybeCall(rank.received[problem.received].send)
                                               : MaybeCall());
            const auto [entry, isNew] =
                known.try_emplace(error.key(), Entry{findings.size(), problem.writes});
            Finding& finding = isNew ? findings.emplace_back(error.finding()) : findings[entry->second.index];
            if (finding.ranks.last() != rank.rank) {
                finding.ranks << rank.rank;
            } else if (finding.ranks.size() == 1 && problem.writes &&
                       !std::exchange(entry->second.writes, true)) {
                finding = error.finding();
            }
        }
    }
    std::ranges::stable_sort(findings, {}, &Finding::kind);
    return findings;
}

/// They complete "rank N ...".
QStringList searchGapsOf(const RankMemory& rank) {
    if (!rank.summary) {
        return {rank.error.isEmpty() ? u"was not searched to its end"_s : rank.error};
    }
    QStringList gaps;
    if (rank.summary->firstEvent > 0) {
        gaps << u"was searched only from event %1 on, because its earlier history is gone (raise --log-size "
                u"or "
                u"--checkpoint-memory)"_s.arg(rank.summary->firstEvent);
    }
    for (const std::string& gap : rank.summary->gaps) {
        gaps << QString::fromStdString(gap);
    }
    if (!rank.summary->complete && rank.summary->gaps.empty()) {
        gaps << u"was searched only up to event %1"_s.arg(rank.summary->lastEvent);
    }
    return gaps;
}

/// Ranks share a note if their gaps differ only in numbers.
std::vector<Finding> searchGapNotes(std::span<const RankMemory> ranks) {
    static const QRegularExpression number(u"\\d+"_s);
    std::vector<Finding> notes;
    std::map<QString, std::size_t> known;
    for (const RankMemory& rank : ranks) {
        for (const QString& gap : searchGapsOf(rank)) {
            const auto [entry, isNew] = known.try_emplace(QString(gap).remove(number), notes.size());
            if (isNew) {
                notes.push_back(FindingList().add(
                    FindingKind::Incomplete,
                    u"The %1 is incomplete: %2 %3."_s.arg(searchNameOf(rank), ranksPhrase({rank.rank}), gap),
                    {}));
            }
            if (QVector<RankId>& sharing = notes[entry->second].ranks; !sharing.contains(rank.rank)) {
                sharing << rank.rank;
            }
        }
    }
    return notes;
}

} // namespace

std::vector<Finding> memoryFindings(const Evidence& evidence, std::span<const RankMemory> ranks) {
    std::vector<Finding> findings = memoryErrorFindings(evidence, ranks);
    std::ranges::move(dataRaceFindings(evidence, ranks), std::back_inserter(findings));
    std::ranges::move(growthFindings(evidence, ranks), std::back_inserter(findings));
    std::ranges::move(searchGapNotes(ranks), std::back_inserter(findings));
    return findings;
}

QString memoryCoverageText(std::span<const RankMemory> ranks) {
    QVector<RankId> whole;
    QVector<RankId> partly;
    QVector<RankId> failed;
    QVector<RankId> withGaps;
    for (const RankMemory& rank : ranks) {
        const bool isWhole = rank.summary && rank.summary->complete && rank.summary->firstEvent == 0;
        if (isWhole) {
            whole << rank.rank;
        } else if (rank.summary || !rank.problems.empty()) {
            partly << rank.rank;
        } else {
            failed << rank.rank;
        }
        if (isWhole && !searchGapsOf(rank).isEmpty()) {
            withGaps << rank.rank;
        }
    }
    QStringList parts;
    for (const auto& [group, words] :
         {std::pair(&whole, u"the whole history of "_s), std::pair(&partly, u"a part of the history of "_s),
          std::pair(&failed, u"nothing of "_s)}) {
        if (!group->isEmpty()) {
            parts << words + ranksPhrase(*group);
        }
    }
    if (!withGaps.isEmpty()) {
        parts.first() += u" (but its checks of %1 are incomplete, as noted)"_s.arg(ranksPhrase(withGaps));
    }
    return parts.isEmpty()
               ? QString()
               : u"the %1 has covered %2"_s.arg(searchNameOf(ranks.front()), parts.join(u", and "));
}

QString memoryUncheckedText(std::span<const RankMemory> ranks) {
    const bool isClean = std::ranges::all_of(ranks, [](const RankMemory& rank) {
        return rank.subject == memory::Subject::Memory &&
               std::ranges::all_of(rank.problems, [](const memory::Problem& one) {
                   return one.kind == memory::Problem::Kind::Growth;
               });
    });
    return ranks.empty() || !isClean
               ? QString()
               : u"each subscript by itself, indices between a container's size and capacity, pointers to "
                 u"dead locals, and some "
                 u"overruns of static, stack and member arrays (see `stopline check --memory --debug-build FILE`)"_s;
}

const Finding* unexplainedCrash(const std::vector<Finding>& findings) {
    const auto crash = std::ranges::find_if(findings, [](const Finding& one) {
        return one.signal == SIGSEGV || one.signal == SIGBUS || (one.signal == SIGABRT && !one.isDeliberate);
    });
    const bool explained = std::ranges::any_of(findings, [](const Finding& one) {
        return one.kind >= FindingKind::HeapOverrun && one.kind <= FindingKind::UninitialisedValue;
    });
    return crash == findings.end() || explained ? nullptr : &*crash;
}

} // namespace stopline::replay
