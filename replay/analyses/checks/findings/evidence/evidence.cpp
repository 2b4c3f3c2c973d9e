#include "replay/analyses/checks/findings/evidence/evidence.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/ranks/file_findings.h"
#include "replay/model/describe/call_words.h"
#include "replay/model/recording/loaded_recording.h"
#include "tracelib/format/control/python_control.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

trace::EventDetails Evidence::arguments(CallRef call) const {
    return *timeline.sharedDetails(call.rank, timeline.beginDetailsOf(call));
}

trace::FunctionId Evidence::functionOf(CallRef call) const {
    return timeline.sharedDetails(call.rank, timeline.beginDetailsOf(call))->function;
}

trace::EventDetails Evidence::results(CallRef call) const {
    return finished(call) ? *timeline.sharedDetails(call.rank, timeline.call(call).endDetails)
                          : trace::EventDetails();
}

QString Evidence::nameOf(CallRef call) const {
    return functionText(functionOf(call));
}

MaybeCall Evidence::lastCall(RankId rank) const {
    const std::uint32_t count =
        rank.value() >= 0 && rank.value() < timeline.rankCount() ? timeline.callCount(rank) : 0;
    return count == 0 ? MaybeCall() : CallRef{rank, CallIndex(count - 1)};
}

bool Evidence::finalizes(RankId rank) const {
    const MaybeCall last = lastCall(rank);
    return last &&
           (classOf(*last) == trace::CallClass::Finalize || classOf(*last) == trace::CallClass::SessionEnd);
}

const RecordedStacks& Evidence::recordedStacks(RankId rank) const {
    return m_recordedStacks.try_emplace(rank, valuesOf(rank)).first->second;
}

std::uint32_t Evidence::stackNumber(CallRef call) const {
    const trace::EventDetails& begin = arguments(call);
    return recordedStacks(call.rank).numberOf(begin.site, begin.thread, timeline.call(call).begin);
}

UserStack Evidence::resolve(RankId rank, const CallStack& frames) const {
    CallStack located = frames;
    for (FindingSource& frame : located) {
        frame.module = frame.address.value() != 0 ? moduleAt(rank, frame.address) : QString();
    }
    return userStackOf(located, [&](CodeAddress address) { return framesAt(rank, address); });
}

const UserStack& Evidence::stackOf(RankId rank, CodeAddress site, std::uint32_t number) const {
    if (number == 0 && !trace::mayBePythonSite(site.value())) {
        rank = rankWithSameCode(rank);
    }
    const auto [entry, isNew] = m_stacks.try_emplace({rank, site, number});
    if (isNew) {
        CallStack frames = number != 0 ? recordedStacks(rank).framesOf(number) : CallStack();
        if (frames.empty()) {
            frames.emplace_back().address = site;
        }
        if (const CodeAddress first = frames.front().address;
            trace::mayBePythonSite(first.value()) && moduleAt(rank, first).isEmpty()) {
            // A recorded stack has that line again, among its Python frames.
            frames = frames.size() == 1 ? framesAt(rank, frames.front().address)
                                        : CallStack(frames.begin() + 1, frames.end());
        }
        entry->second = resolve(rank, frames);
    }
    return entry->second;
}

const UserStack& Evidence::stackOf(CallRef call) const {
    return stackOf(call.rank, arguments(call).site, stackNumber(call));
}

FindingSide Evidence::side(RankId rank, EventIndex event, const UserStack& stack) const {
    FindingSide found;
    found.ranks = {rank};
    if (const auto call = timeline.callAt(rank, event)) {
        found.call = *call;
    }
    found.after = true;
    found.source = stack.place;
    found.stack = stack.frames;
    found.library = stack.library;
    found.site = stack.place.key();
    return found;
}

FindingSide Evidence::side(RankId rank, EventIndex event, CodeAddress site, std::uint32_t stack) const {
    return side(rank, event, stackOf(rank, site, stack));
}

CodeAddress Evidence::siteOf(CallRef call) const {
    const FindingSource& place = stackOf(call).place;
    return CodeAddress(
        qHashMulti(0, arguments(call).site.value(), place.address.value(), place.file, place.line));
}

FindingSide Evidence::side(CallRef call) const {
    FindingSide found = side(call.rank, timeline.call(call).begin, arguments(call).site, stackNumber(call));
    found.after = false;
    found.action = detailsText(arguments(call));
    found.label = nameOf(call);
    found.function = arguments(call).function;
    found.site += found.label;
    return found;
}

CallFacts Evidence::factsOf(CallRef call) const {
    const auto [places, isNew] = m_filePlaces.try_emplace(call.rank);
    if (isNew) {
        places->second = filePlacesOf(CheckResults(*this, call.rank));
    }
    CallFacts facts = places->second.contains(call.call) ? places->second.at(call.call) : CallFacts();
    if (const std::uint32_t number = stackNumber(call); number != 0) {
        facts.stack = stackOf(call.rank, arguments(call).site, number).frames;
    }
    return facts;
}

FindingSide Evidence::lastSide(RankId rank) const {
    const MaybeCall last = lastCall(rank);
    FindingSide found = last ? side(*last) : side(rank, EventIndex(0), CodeAddress(0));
    found.after = !last || finished(*last);
    found.action = !last ? u"before MPI_Init"_s : (found.after ? u"after "_s : u"in "_s) + found.action;
    return found;
}

void useRecordedSites(Evidence& evidence, const LoadedRecording& loaded) {
    evidence.moduleAt = [&loaded](RankId rank, CodeAddress site) {
        const CodeModule* module = loaded.sites.moduleAt(rank, site);
        return module != nullptr ? fromNative(module->path) : QString();
    };
    evidence.framesAt = [&loaded](RankId rank, CodeAddress site) {
        SiteText text = loaded.sites.of(rank, site);
        text.function = text.function.empty() ? loaded.sites.codeText(rank, site) : text.function;
        return inlinedFrames(text, fromNative);
    };
}

Evidence evidenceOf(const LoadedRecording& loaded) {
    Evidence evidence(loaded.recording->timeline());
    useRecordedSites(evidence, loaded);
    addRecordedRanks(evidence, loaded);
    return evidence;
}

void addRecordedRanks(Evidence& evidence, const LoadedRecording& loaded) {
    for (std::size_t i = 0; i < std::min(evidence.ranks.size(), loaded.ranks.size()); ++i) {
        const RecordedRank& recorded = loaded.file.ranks[i];
        evidence.ranks[i].values = QByteArray::fromStdString(recorded.values);
        for (std::size_t part = 1; part < trace::kFaultWords.size(); ++part) {
            if (recorded.faults.find(trace::kFaultWords.at(part).text) != std::string::npos) {
                evidence.ranks[i].faultyPart = trace::LibraryPart(part);
            }
        }
        evidence.timedOut = evidence.timedOut || recorded.endedBy == kEndedByTimeout;
        const MaybeCall last = evidence.lastCall(RankId(std::int32_t(i)));
        if (loaded.ranks[i].insideCall ||
            (last && !evidence.finished(*last) && trace::isPoll(evidence.classOf(*last)))) {
            evidence.ranks[i].activity =
                recorded.endedBy == kEndedByDeadlock ? Evidence::Activity::Stuck : Evidence::Activity::InCall;
        }
    }
}

} // namespace stopline::replay
