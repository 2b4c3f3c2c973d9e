#include "replay/analyses/checks/findings/one_sided/rma_epochs.h"

#include "replay/model/describe/argument_words.h"
#include "tracelib/format/functions/function_forms.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

void RmaEpochs::examine(CallRef call, FindingList& findings) {
    using trace::CallClass;
    const DetailsPtr arguments = m_details.arguments(call);
    const CallClass kind = m_details.classOf(call);
    if (kind == CallClass::Finalize) {
        for (const auto& [index, window] : m_windows) {
            reportIncomplete(call, window, findings);
        }
    }
    // MPI_PROC_NULL needs no epoch, and a rank outside the window is an invalid argument.
    if (kind < CallClass::WinFree || kind > CallClass::RmaRequest || arguments->comm == kNoComm ||
        (arguments->sendPeer != kNoPeer &&
         worldRank(m_evidence.timeline, call.rank, arguments->comm, arguments->sendPeer) < 0)) {
        return;
    }
    Window& window = m_windows[arguments->comm];
    const Verdict verdict = judge(call, window);
    if (verdict) {
        report(call, *verdict, findings);
    }
    if (kind == CallClass::WinFree) {
        reportIncomplete(call, window, findings);
        m_windows.erase(arguments->comm);
    } else if (!m_details.failed(call) && (!verdict || kind < CallClass::Rma)) {
        apply(call, window);
    }
}

RmaEpochs::Verdict RmaEpochs::whileOpen(const MaybeCall& opener) const {
    return opener
               ? Verdict({u"is called while the epoch of %1 is still open"_s.arg(m_evidence.nameOf(*opener)),
                          opener})
               : std::nullopt;
}

RmaEpochs::Verdict RmaEpochs::whileAccessing(const Window& window) const {
    return whileOpen(window.locks.empty() ? window.start : MaybeCall(window.locks.begin()->second));
}

RmaEpochs::Verdict RmaEpochs::whilePending(const Window& window) const {
    return window.pending
               ? Verdict(
                     {u"is called before a fence has completed %1"_s.arg(m_evidence.nameOf(*window.pending)),
                      window.pending})
               : std::nullopt;
}

RmaEpochs::Verdict RmaEpochs::judge(CallRef call, const Window& window) const {
    using enum trace::FunctionId;
    const DetailsPtr arguments = m_details.arguments(call);
    const auto firstOf = [](const Verdict& one, const Verdict& other) { return one ? one : other; };
    const auto unless = [](bool fine, const QString& text) {
        return fine ? Verdict() : Verdict(Violation{text});
    };
    const auto lockOn = [&window](std::int32_t target) {
        const auto found = window.locks.find(target);
        return found != window.locks.end() ? MaybeCall(found->second) : MaybeCall();
    };
    const auto unlessLocked = [&arguments](bool locked, const QString& text) {
        return locked ? Verdict() : Verdict(Violation{text.arg(arguments->sendPeer)});
    };
    switch (arguments->function) {
    case Win_fence:
        if ((arguments->mode & trace::kNoPrecede) != 0 && window.pending) {
            return Violation{u"asserts MPI_MODE_NOPRECEDE, but it has to complete %1"_s.arg(
                                 m_evidence.nameOf(*window.pending)),
                             window.pending};
        }
        [[fallthrough]];
    case Win_free:
        return firstOf(whileAccessing(window), whileOpen(window.post));
    case Win_lock:
        return firstOf(firstOf(whileOpen(lockOn(arguments->sendPeer)), whileOpen(lockOn(kAllTargets))),
                       firstOf(whileOpen(window.start), whilePending(window)));
    case Win_lock_all:
    case Win_start:
        return firstOf(whileAccessing(window), whilePending(window));
    case Win_post:
        return whileOpen(window.post);
    case Win_unlock:
        return unlessLocked(window.locks.contains(arguments->sendPeer),
                            u"has no MPI_Win_lock on target %1"_s);
    case Win_unlock_all:
        return unless(window.locks.contains(kAllTargets), u"has no MPI_Win_lock_all"_s);
    case Win_flush:
    case Win_flush_local:
        return unlessLocked(lockOn(arguments->sendPeer) || lockOn(kAllTargets),
                            u"is called without a lock on target %1"_s);
    case Win_flush_all:
    case Win_flush_local_all:
        return unless(!window.locks.empty(), u"is called without a lock"_s);
    case Win_complete:
        return unless(window.start.has_value(), u"has no MPI_Win_start"_s);
    case Win_wait:
    case Win_test:
        return unless(window.post.has_value(), u"has no MPI_Win_post"_s);
    default:
        return m_details.classOf(call) >= trace::CallClass::Rma ? judgeTransfer(call, window) : std::nullopt;
    }
}

RmaEpochs::Verdict RmaEpochs::judgeTransfer(CallRef call, const Window& window) const {
    const std::int32_t target = m_details.arguments(call)->sendPeer;
    if (window.locks.contains(target) || window.locks.contains(kAllTargets)) {
        return {};
    }
    if (!window.locks.empty()) {
        return Violation{u"accesses target %1, but the rank holds no lock on it"_s.arg(target),
                         window.locks.begin()->second};
    }
    if (window.start) {
        const trace::EventDetails& start = m_evidence.arguments(*window.start);
        if (std::ranges::count(start.peers, target) == 0 && !start.truncated) {
            return Violation{u"accesses target %1, which is not in the group of MPI_Win_start"_s.arg(target),
                             window.start};
        }
    } else if (!window.fence) {
        return Violation{u"is called while no epoch is open on its window"_s};
    } else if ((m_evidence.arguments(*window.fence).mode & trace::kNoSucceed) != 0) {
        return Violation{
            u"is called while no epoch is open, because the last fence asserted MPI_MODE_NOSUCCEED"_s,
            window.fence};
    }
    if (m_details.classOf(call) == trace::CallClass::RmaRequest) {
        return Violation{u"is not portable here, because the standard allows it only under a lock"_s,
                         window.start ? window.start : window.fence,
                         m_evidence.finished(call) && !m_details.failed(call)};
    }
    return judgeAssertion(call);
}

RmaEpochs::Verdict RmaEpochs::judgeAssertion(CallRef call) const {
    const trace::FunctionId function = trace::plainFunction(m_details.arguments(call)->function);
    const auto index = m_evidence.timeline.transferOf(call);
    if (!index || (function != trace::FunctionId::Put && function != trace::FunctionId::Accumulate)) {
        return {};
    }
    const Transfer transfer = m_evidence.timeline.transfer(*index);
    if (transfer.bytesOut == 0 || !transfer.exposed ||
        (m_evidence.arguments(*transfer.exposed).mode & trace::kNoPut) == 0) {
        return {};
    }
    return Violation{u"writes to a window whose owner asserted MPI_MODE_NOPUT"_s, transfer.exposed};
}

void RmaEpochs::apply(CallRef call, Window& window) const {
    using enum trace::FunctionId;
    const DetailsPtr arguments = m_details.arguments(call);
    const std::int32_t target = arguments->sendPeer == kNoPeer ? kAllTargets : arguments->sendPeer;
    switch (arguments->function) {
    case Win_fence:
        window.fence = call;
        window.pending = {};
        break;
    case Win_lock:
    case Win_lock_all:
        window.locks.emplace(target, call);
        break;
    case Win_unlock:
    case Win_unlock_all:
        window.locks.erase(target);
        break;
    case Win_start:
        window.start = call;
        break;
    case Win_complete:
        window.start = {};
        break;
    case Win_post:
        window.post = call;
        break;
    case Win_wait:
    case Win_test:
        window.post = m_evidence.results(call).flag ? MaybeCall() : window.post;
        break;
    default:
        if (m_details.classOf(call) == trace::CallClass::Rma && window.locks.empty() && !window.start &&
            !window.pending) {
            window.pending = call;
        }
    }
}

void RmaEpochs::report(CallRef call, const Violation& violation, FindingList& findings) const {
    std::vector<FindingSide> sides{m_evidence.side(call)};
    if (violation.other) {
        sides.push_back(m_evidence.side(*violation.other));
    }
    Finding& finding =
        findings.add(FindingKind::RmaEpoch, u"%1 %2."_s.arg(m_evidence.nameOf(call), violation.text), sides);
    finding.level = violation.harmless ? FindingLevel::Note : FindingLevel::Error;
}

void RmaEpochs::reportIncomplete(CallRef call, const Window& window, FindingList& findings) const {
    if (window.pending) {
        report(
            *window.pending,
            {u"is still incomplete at %1, because no fence follows it"_s.arg(m_evidence.nameOf(call)), call},
            findings);
    }
}

} // namespace stopline::replay
