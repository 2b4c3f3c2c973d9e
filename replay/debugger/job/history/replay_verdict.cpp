#include "replay/debugger/job/history/replay_verdict.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/describe/words.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;
using history::Departure;
using history::ReplayResult;

namespace {

/// "rank 2 sends other data in MPI_Send than it did live (halo.c:40, after event 96)"
QString departureText(const Departure& departure, std::size_t rank, const RecordingFile& file) {
    const CodeAddress address(departure.site);
    const CodeModule* module = moduleOf(file.ranks[rank].modules, address);
    const auto site = module != nullptr ? file.sites.find(siteKey(*module, address)) : file.sites.end();
    QString place;
    if (site != file.sites.end() && site->second.line != 0) {
        place = u"%1:%2, "_s.arg(QFileInfo(QString::fromStdString(site->second.file)).fileName())
                    .arg(site->second.line);
    }
    return u"rank %1 %2 (%3at event %4)"_s.arg(QString::number(rank), fromNative(departure.text), place,
                                               QString::number(departure.event));
}

/// Those of the ranks that have one, the earliest events first.
QStringList departureTexts(std::span<const ReplayResult> results, Departure ReplayResult::*member,
                           const RecordingFile& file) {
    constexpr std::size_t kMostNamed = 3;
    std::vector<std::size_t> ranks;
    for (std::size_t rank = 0; rank < results.size(); ++rank) {
        if (!(results[rank].*member).text.empty()) {
            ranks.push_back(rank);
        }
    }
    std::ranges::stable_sort(ranks, {}, [&](std::size_t rank) { return (results[rank].*member).event; });
    QStringList texts;
    for (const std::size_t rank : std::span(ranks).first(std::min(ranks.size(), kMostNamed))) {
        texts << departureText(results[rank].*member, rank, file);
    }
    if (ranks.size() > kMostNamed) {
        texts << u"%1 further ranks differ too"_s.arg(ranks.size() - kMostNamed);
    }
    return texts;
}

} // namespace

ReplayVerdict ReplayVerdict::of(std::span<const ReplayResult> results, const RecordingFile& file) {
    const QString doubts = departureTexts(results, &ReplayResult::doubt, file).join(u"; ");
    const QStringList breaks = departureTexts(results, &ReplayResult::failure, file) +
                               departureTexts(results, &ReplayResult::reduction, file);
    if (!breaks.isEmpty()) {
        return {.kind = Kind::Diverged,
                .text =
                    u"The replay differs from the job: %1."_s.arg(breaks.first()) +
                    (doubts.isEmpty() ? QString() : u" The first differences were these: %1."_s.arg(doubts))};
    }
    if (!doubts.isEmpty()) {
        return {.kind = Kind::MayDiffer,
                .text =
                    u"The replay may differ from the job: %1. The calls and the compared contributions to "
                    u"reductions agree. Unset bytes such as padding are a harmless cause."_s.arg(doubts)};
    }
    std::uint64_t compared = 0;
    for (const ReplayResult& result : results) {
        compared += result.comparedMessages;
    }
    return {.kind = Kind::Exact,
            .text = u"The replay agrees with the job in all calls, and in the %1 messages that have hashes. "
                    u"Its variables are unchecked."_s.arg(compared)};
}

} // namespace stopline::replay
