#include "replay/analyses/checks/findings/messages/harmful_races.h"

#include "replay/model/describe/words.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

bool isPlainReceive(const Evidence& evidence, CallRef call) {
    const trace::CallClass kind = evidence.classOf(call);
    return kind == trace::CallClass::Recv || kind == trace::CallClass::Irecv ||
           kind == trace::CallClass::Sendrecv;
}

/// The successful probe just before a receive, if the receive accepts its message.
MaybeCall probeBefore(const Evidence& evidence, CallRef receive) {
    if (receive.call.value() == 0 || receive.call.value() >= evidence.timeline.callCount(receive.rank) ||
        !isPlainReceive(evidence, receive)) {
        return {};
    }
    const CallRef probe{receive.rank, CallIndex(receive.call.value() - 1)};
    const trace::EventDetails& asked = evidence.arguments(receive);
    const trace::EventDetails& seen = evidence.results(probe);
    const bool probed =
        (seen.function == trace::FunctionId::Probe || seen.function == trace::FunctionId::Iprobe) &&
        seen.flag && seen.thread == asked.thread && evidence.arguments(probe).comm == asked.comm;
    const bool accepts = (asked.recvPeer == kAnySource || asked.recvPeer == seen.status.source) &&
                         (asked.recvTag == kAnyTag || asked.recvTag == seen.status.tag);
    return probed && accepts ? probe : MaybeCall();
}

/// `sends` are the messages that the receive can get.
void reportProbeRace(const Evidence& evidence, CallRef receive, CallRef probe,
                     const std::vector<CallRef>& sends, FindingList& findings) {
    const std::uint64_t probed = evidence.results(probe).status.bytes;
    const std::uint64_t capacity = evidence.arguments(receive).recvBytes;
    const auto misfit = std::ranges::find_if(sends, [&](CallRef send) {
        const std::uint64_t bytes = evidence.arguments(send).sendBytes;
        return evidence.classOf(send) != trace::CallClass::Start &&
               (capacity == probed ? bytes != probed : bytes > capacity);
    });
    std::vector<FindingSide> sides{evidence.side(receive), evidence.side(probe)};
    const QString text = u"%1 uses MPI_ANY_SOURCE, so it can get another message than the probe saw"_s.arg(
        evidence.nameOf(receive));
    if (misfit == sends.end()) { // harmless unless the program relies on the probe's status
        findings.add(FindingKind::ProbeRace, text + u'.', sides).level = FindingLevel::Note;
        return;
    }
    sides.push_back(evidence.side(*misfit));
    findings.add(
        FindingKind::ProbeRace,
        text + u": %1 bytes from rank %2 instead of %3 bytes."_s.arg(evidence.arguments(*misfit).sendBytes)
                   .arg(rankText(misfit->rank))
                   .arg(probed),
        sides);
}

} // namespace

void examineFailedReceive(const Evidence& evidence, const Message& message, FindingList& findings) {
    const bool failed = message.wildcardSource && message.send && message.post && !message.done &&
                        evidence.timeline.endOf(message.receiver) != nullptr;
    if (const MaybeCall probe = failed ? probeBefore(evidence, *message.post) : MaybeCall();
        probe && evidence.results(*probe).status.bytes != message.bytes) {
        reportProbeRace(evidence, *message.post, *probe, {*message.send}, findings);
    }
}

void examineRace(const Evidence& evidence, const Race& race, std::uint64_t largestBytes,
                 FindingList& findings) {
    const bool probes = race.kind == RaceKind::Probe;
    const CallRef receive{race.call.rank, CallIndex(race.call.call.value() + (probes ? 1 : 0))};
    const MaybeCall probe = probeBefore(evidence, receive);
    if (race.kind == RaceKind::Receive && probe) {
        std::vector<CallRef> sends;
        for (const Alternative& other : evidence.races->alternatives(race)) {
            sends.push_back(other.send);
        }
        if (race.send) {
            sends.push_back(*race.send);
        }
        reportProbeRace(evidence, receive, *probe, sends, findings);
        return;
    }
    if (probes ? !probe : race.kind != RaceKind::Receive || !isPlainReceive(evidence, receive)) {
        return;
    }
    const std::uint64_t capacity = evidence.arguments(receive).recvBytes;
    if (largestBytes <= capacity) {
        return;
    }
    for (const Alternative& other : evidence.races->alternatives(race)) {
        const std::uint64_t bytes = evidence.arguments(other.send).sendBytes;
        // After a probe the program can adapt to the message. It does not expect one that it receives without
        // a probe.
        if (bytes > capacity && (!probes || (other.receive && isPlainReceive(evidence, *other.receive) &&
                                             !probeBefore(evidence, *other.receive) &&
                                             other.tag != evidence.results(race.call).status.tag))) {
            findings.add(
                FindingKind::RaceTruncation,
                u"%1 could have matched a message with tag %2 from rank %3, whose %4 bytes do not fit into the receive's %5."_s
                    .arg(evidence.nameOf(race.call))
                    .arg(other.tag)
                    .arg(rankText(other.sender))
                    .arg(bytes)
                    .arg(capacity),
                {evidence.side(race.call), evidence.side(other.send)});
            return;
        }
    }
}

} // namespace stopline::replay
