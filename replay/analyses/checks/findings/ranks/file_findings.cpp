#include "replay/analyses/checks/findings/ranks/file_findings.h"

#include "replay/model/describe/words.h"
#include "replay/model/recording/check_records.h"
#include "tracelib/format/logs/region.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;
using trace::Region;

namespace {

/// Leaves out what only a damaged record can hold.
std::vector<Region> fileRegionsOf(const std::vector<std::int64_t>& numbers) {
    constexpr std::int64_t kLargest = std::int64_t{1} << 60;
    std::vector<Region> regions;
    for (std::size_t at = trace::kFileFields; at + 4 <= numbers.size(); at += 4) {
        const Region region{numbers[at], numbers[at + 1], numbers[at + 2], numbers[at + 3]};
        if (std::min({region.begin, region.bytes - 1, region.count - 1, region.stride}) >= 0 &&
            std::max(region.begin, region.bytes) < kLargest && region.stride < kLargest / region.count) {
            regions.push_back(region);
        }
    }
    return regions;
}

/// " `plot.bin`", or nothing without checks. The call opens the file, or uses it.
QString fileNameText(const Evidence& evidence, const CheckResults& results, CallRef call) {
    const CommIndex file = evidence.arguments(call).comm;
    for (const CheckResults::Note& note : results.notes(trace::CheckRecord::Kind::FileName)) {
        const MaybeCall open = results.callOf(note.call);
        if (open && (*open == call || (file != kNoComm && evidence.results(*open).newComm == file))) {
            return u" `%1`"_s.arg(QString::fromUtf8(note.text));
        }
    }
    return {};
}

struct FileWrite {
    Region region;
    CallRef call;
    std::int64_t dataHash; ///< 0: not known
};

class OverlapSearch {
  public:
    OverlapSearch(const Evidence& evidence, const std::vector<CheckResults>& results, FindingList& findings)
        : m_evidence(evidence), m_results(results), m_findings(findings) {}

    void searchFile(std::vector<FileWrite>& writes) {
        constexpr std::size_t kMostPairs = 1 << 22;
        std::ranges::stable_sort(writes, {}, [](const FileWrite& one) { return one.region.begin; });
        std::size_t pairs = 0;
        for (auto first = writes.begin(); first != writes.end() && pairs < kMostPairs; ++first) {
            for (auto next = first + 1; next != writes.end() && next->region.begin < first->region.end();
                 ++next, ++pairs) {
                const bool sameData = first->dataHash != 0 && first->dataHash == next->dataHash &&
                                      first->region.begin == next->region.begin;
                if (first->call.rank != next->call.rank && !sameData &&
                    first->region.overlaps(next->region) && !m_reported.contains({first->call, next->call}) &&
                    areConcurrent(first->call, next->call)) {
                    report(*first, *next);
                }
            }
        }
    }

  private:
    /// False also when the budget of frontiers is used up.
    bool areConcurrent(CallRef one, CallRef other) {
        const auto collective = m_evidence.timeline.collectiveOf(one);
        return (collective && collective == m_evidence.timeline.collectiveOf(other)) ||
               (!mayPrecede(one, other) && !mayPrecede(other, one));
    }

    bool mayPrecede(CallRef one, CallRef later) {
        constexpr std::size_t kMostFrontiers = 4096;
        if (!m_pasts.contains(later) && m_pasts.size() < kMostFrontiers) {
            m_pasts[later] = m_evidence.timeline.pastFrontier({later, false}).cut;
        }
        return !m_pasts.contains(later) || m_pasts[later][std::size_t(one.rank.value())] >
                                               Place{m_evidence.timeline.call(one).begin, false};
    }

    void report(const FileWrite& one, const FileWrite& other) {
        m_reported.insert({one.call, other.call});
        const std::int64_t first = one.region.firstShared(other.region).value_or(0);
        const auto blockEnd = [first](const Region& region) {
            return region.block(region.firstAfter(first)) + region.bytes;
        };
        const QString name =
            fileNameText(m_evidence, m_results[std::size_t(one.call.rank.value())], one.call);
        m_findings.add(
            FindingKind::FileOverlap,
            u"Ranks %1 and %2 both write bytes %3-%4 of the file%5, and nothing orders the writes."_s.arg(
                rankText(one.call.rank), rankText(other.call.rank), QString::number(first),
                QString::number(std::min(blockEnd(one.region), blockEnd(other.region)) - 1), name),
            {m_evidence.side(one.call), m_evidence.side(other.call)});
    }

    const Evidence& m_evidence;
    const std::vector<CheckResults>& m_results;
    FindingList& m_findings;
    std::map<CallRef, Cut> m_pasts;
    std::set<std::pair<CallRef, CallRef>> m_reported;
};

} // namespace

void findFileErrors(const Evidence& evidence, const std::vector<CheckResults>& results,
                    const std::vector<RankScan>& scans, FindingList& findings) {
    const auto opens = [&](CallRef call) { return evidence.classOf(call) == trace::CallClass::FileOpen; };
    // Programs delete a file without asking whether it exists.
    const auto deletes = [&](CallRef call) {
        return evidence.arguments(call).function == trace::FunctionId::File_delete;
    };
    const auto lacksFile = [&](CallRef call) {
        return !opens(call) && !deletes(call) && evidence.arguments(call).comm == kNoComm;
    };
    for (std::size_t rank = 0; rank < scans.size(); ++rank) {
        const std::vector<CallRef>& failed = scans[rank].failedFileCalls();
        bool openHasFailed = false;
        for (auto call = failed.begin(); call != failed.end(); ++call) {
            if (deletes(*call) || (openHasFailed && lacksFile(*call)) || results[rank].rejected(*call)) {
                continue;
            }
            openHasFailed = openHasFailed || opens(*call);
            const bool ignored = opens(*call) && call + 1 != failed.end() && lacksFile(call[1]);
            const QString name = fileNameText(evidence, results[rank], *call);
            std::vector<FindingSide> sides{evidence.side(*call)};
            if (ignored) {
                sides.push_back(evidence.side(call[1]));
            }
            Finding& finding =
                findings.add(FindingKind::FileError,
                             u"%1%2 failed with %3%4."_s.arg(
                                 evidence.nameOf(*call), name.isEmpty() ? name : u" of"_s + name,
                                 QString::fromLatin1(trace::errorName(evidence.results(*call).error)),
                                 ignored ? u", and the program goes on to use the file"_s : QString()),
                             sides);
            // A program may try to open a file to see whether it exists.
            finding.level = opens(*call) && !ignored ? FindingLevel::Note : finding.level;
        }
    }
}

void findFileOverlaps(const Evidence& evidence, const std::vector<CheckResults>& results,
                      FindingList& findings) {
    std::map<std::uint64_t, std::vector<FileWrite>> writesByFile;
    for (const CheckResults& rank : results) {
        for (const CheckResults::Note& note : rank.notes(trace::CheckRecord::Kind::FileAccess)) {
            const std::vector<std::int64_t> numbers = numbersOf(note.text);
            // In atomic mode, MPI defines the result of overlapping writes.
            const bool writes = numbers.size() >= trace::kFileFields && numbers[trace::kFileWrites] != 0 &&
                                numbers[trace::kFileAtomic] == 0;
            const MaybeCall call = writes ? rank.callOf(note.call) : MaybeCall();
            if (!call || evidence.arguments(*call).comm == kNoComm ||
                evidence.results(*call).error != trace::ErrorClass::Success) {
                continue;
            }
            for (const Region& region : fileRegionsOf(numbers)) {
                writesByFile[evidence.timeline.comm(call->rank, evidence.arguments(*call).comm).id].push_back(
                    {region, *call, numbers[trace::kFileDataHash]});
            }
        }
    }
    OverlapSearch search(evidence, results, findings);
    for (auto& [file, writes] : writesByFile) {
        search.searchFile(writes);
    }
}

std::map<CallIndex, CallFacts> filePlacesOf(const CheckResults& results) {
    std::map<CallIndex, CallFacts> places;
    for (const CheckResults::Note& note : results.notes(trace::CheckRecord::Kind::FileAccess)) {
        const MaybeCall call = results.callOf(note.call);
        if (!call) {
            continue;
        }
        CallFacts& facts = places[call->call];
        facts.fileOffset = std::int64_t(note.count);
        facts.filePlace = u"at offset %1"_s.arg(*facts.fileOffset);
        if (const std::vector<Region> regions = fileRegionsOf(numbersOf(note.text)); !regions.empty()) {
            const bool gaps = regions.size() > 1 || regions.front().count > 1;
            facts.filePlace += u", %1bytes %2-%3"_s.arg(gaps ? u"parts of "_s : QString())
                                   .arg(regions.front().begin)
                                   .arg(regions.back().end() - 1);
        }
    }
    return places;
}

} // namespace stopline::replay
