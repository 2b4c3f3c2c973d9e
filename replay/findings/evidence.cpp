#include "replay/findings/evidence.h"

#include "replay/describe/call_words.h"
#include "replay/recording/loaded_recording.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

const trace::EventDetails& Evidence::arguments(CallRef call) const {
    return timeline.details(call.rank, timeline.call(call).beginDetails);
}

const trace::EventDetails& Evidence::results(CallRef call) const {
    static const trace::EventDetails none;
    return finished(call) ? timeline.details(call.rank, timeline.call(call).endDetails) : none;
}

QString Evidence::nameOf(CallRef call) const {
    return functionText(arguments(call).function);
}

MaybeCall Evidence::lastCall(RankId rank) const {
    const std::uint32_t count =
        rank.value() >= 0 && rank.value() < timeline.rankCount() ? timeline.callCount(rank) : 0;
    return count == 0 ? MaybeCall() : CallRef{rank, CallIndex(count - 1)};
}

bool Evidence::finalizes(RankId rank) const {
    const MaybeCall last = lastCall(rank);
    return last && classOf(*last) == trace::CallClass::Finalize;
}

FindingSide Evidence::side(RankId rank, EventIndex event, CodeAddress site) const {
    constexpr std::uint64_t kPageBytes = 4096; // libraries load at different pages on each rank
    FindingSide found;
    found.ranks = {rank};
    if (const auto call = timeline.callAt(rank, event)) {
        found.call = *call;
    }
    found.after = true;
    found.source = sourceOf(rank, site);
    const FindingSource& source = found.source;
    found.site = source.line > 0 ? source.file + u':' + QString::number(source.line)
                                 : source.function + u'+' + QString::number(site.value() % kPageBytes);
    return found;
}

FindingSource Evidence::scriptLine(CallRef call) const {
    return m_scriptLines.try_emplace(call.rank, valuesOf(call.rank))
        .first->second.of(arguments(call).thread, timeline.call(call).begin);
}

CodeAddress Evidence::siteOf(CallRef call) const {
    constexpr unsigned kAddressBits = 47;
    return CodeAddress(arguments(call).site.value() | std::uint64_t(scriptLine(call).line) << kAddressBits);
}

FindingSide Evidence::side(CallRef call) const {
    FindingSide found = side(call.rank, timeline.call(call).begin, arguments(call).site);
    if (const FindingSource script = scriptLine(call); script.line > 0) {
        found.source = script;
        found.site = script.file + u':' + QString::number(script.line);
    }
    found.after = false;
    found.action = detailsText(arguments(call));
    found.site += nameOf(call);
    return found;
}

FindingSide Evidence::lastSide(RankId rank) const {
    const MaybeCall last = lastCall(rank);
    FindingSide found = last ? side(*last) : side(rank, EventIndex(0), CodeAddress(0));
    found.after = !last || finished(*last);
    found.action = !last ? u"before MPI_Init"_s : (found.after ? u"after "_s : u"in "_s) + found.action;
    return found;
}

Evidence evidenceOf(const LoadedRecording& loaded) {
    Evidence evidence(loaded.recording->timeline());
    evidence.sourceOf = [&loaded](RankId rank, CodeAddress site) {
        const SiteText text = loaded.sites.of(rank, site);
        return FindingSource{QString::fromStdString(text.file), text.line,
                             QString::fromStdString(text.function.empty() ? loaded.sites.codeText(rank, site)
                                                                          : text.function)};
    };
    addRecordedRanks(evidence, loaded);
    return evidence;
}

void addRecordedRanks(Evidence& evidence, const LoadedRecording& loaded) {
    for (std::size_t i = 0; i < std::min(evidence.ranks.size(), loaded.ranks.size()); ++i) {
        const RecordedRank& recorded = loaded.file.ranks[i];
        evidence.ranks[i].values = QByteArray::fromStdString(recorded.values);
        evidence.timedOut = evidence.timedOut || recorded.endedBy == kEndedByTimeout;
        if (loaded.ranks[i].insideCall) {
            evidence.ranks[i].activity =
                recorded.endedBy == kEndedByDeadlock ? Evidence::Activity::Stuck : Evidence::Activity::InCall;
        }
    }
}

} // namespace stopline::replay
