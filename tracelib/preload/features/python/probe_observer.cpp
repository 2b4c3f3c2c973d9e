#include "tracelib/preload/features/python/probe_observer.h"

#include "tracelib/preload/rank/process/rank.h"

namespace stopline::preload {

using trace::PythonEvent;
using trace::PythonObservation;

ProbeObserver::ProbeObserver(trace::PythonControl& control, FrameReader& frames, PythonConditions& conditions)
    : m_control(control), m_shared(*reinterpret_cast<PythonObservation*>(control.query)), m_frames(frames),
      m_conditions(conditions) {}

void ProbeObserver::observe(PythonEvent event, int before, PythonObject result) {
    if (m_isBusy || !PythonScope::possible()) {
        return;
    }
    m_isBusy = true;
    const LibraryScope library;
    const PythonScope scope;
    const CollectorPause pause;
    if (m_shared.state == PythonObservation::kRequested) {
        PythonObject names = runPythonScript(m_shared.script, "conditions", m_conditions.names());
        m_shared.state = names != nullptr ? PythonObservation::kRunning : PythonObservation::kFailed;
        if (names != nullptr) {
            m_wants = python.item(names, "wants");
            m_observe = python.item(names, "observe");
        }
    }
    if (m_shared.state == PythonObservation::kRunning) {
        callScript(event, before, result);
    }
    m_isBusy = false;
}

bool ProbeObserver::wants(PythonObject code) {
    const CodeFacts facts = m_frames.factsOf(code);
    const auto ask = [&] {
        char path[trace::PythonRule::kTextBytes];
        FrameReader::fileOf(code, path);
        PythonObject answer = python.call(m_wants, "Oyi", code, path, int(facts.isUsers));
        if (answer == nullptr) {
            python.restoreError(nullptr, nullptr, nullptr);
            m_shared.state = PythonObservation::kFailed;
            return false;
        }
        const bool isWanted = python.integer(answer) != 0;
        python.release(answer);
        return isWanted;
    };
    return facts.hasFile && m_wanted.get(facts.key, ask) != 0;
}

void ProbeObserver::callScript(PythonEvent event, int before, PythonObject result) {
    const bool isOfStack = event == PythonEvent::MpiCall;
    const int concerned = event == PythonEvent::Leave ? 2 : 1;
    bool isWanted = false;
    int depth = 0;
    FrameReader::forEachFrame(python.threadState(), [&](const void*, PythonObject code) {
        const bool isAsked = ++depth <= concerned || isOfStack;
        isWanted = (isAsked && wants(code)) || isWanted;
        return isAsked || isWanted;
    });
    PythonObject frame = isWanted ? python.currentFrame() : nullptr;
    if (frame == nullptr) {
        return;
    }
    PythonObject output =
        python.call(m_observe, "iOiikkkN", int(event), frame, depth, before, m_control.current.calls,
                    m_control.current.number, rank.header->eventCount.load(std::memory_order_relaxed),
                    result != nullptr ? python.build("(O)", result) : python.build("()"));
    if (output == nullptr) {
        m_shared.state = PythonObservation::kFailed;
    } else if (output != python.none) {
        append(output);
    }
    python.release(output);
}

void ProbeObserver::append(PythonObject bytes) {
    constexpr std::uint64_t kSize = 16;
    constexpr std::uint64_t kContents = 32;
    constexpr std::size_t kHalf = PythonObservation::kOutputBytes / 2;
    const char* flag = static_cast<const char*>(bytes) + kContents;
    const std::size_t size = FrameReader::member<std::size_t>(bytes, kSize) - 1;
    if (size > kHalf) {
        m_shared.state = PythonObservation::kFailed;
        return;
    }
    std::memcpy(m_shared.output + m_shared.used, flag + 1, size);
    m_shared.used += size;
    if (*flag != 0 || m_shared.used >= kHalf) {
        fromWord<void (*)()>(Word(m_control.arrivalFunction))();
        m_shared.used = 0;
    }
}

} // namespace stopline::preload
