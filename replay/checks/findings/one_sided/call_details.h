#pragma once

#include "replay/timeline/timeline.h"

namespace stopline::replay {

/// Keeps the latest call decoded. A program may make millions of one-sided calls, and the checks ask several
/// questions about each.
class CallDetails {
  public:
    explicit CallDetails(const Timeline& timeline) : m_timeline(timeline) {}

    [[nodiscard]] DetailsPtr arguments(CallRef call) const {
        return m_timeline.sharedDetails(call.rank, decode(call).beginDetails);
    }
    [[nodiscard]] trace::CallClass classOf(CallRef call) const {
        return trace::functionClass(arguments(call)->function);
    }
    /// False while the call has not returned.
    [[nodiscard]] bool failed(CallRef call) const {
        const Call& events = decode(call);
        return events.end.value() != 0 &&
               m_timeline.sharedDetails(call.rank, events.endDetails)->error != trace::ErrorClass::Success;
    }

  private:
    const Call& decode(CallRef call) const {
        if (m_latest != MaybeCall(call)) {
            m_latest = call;
            m_events = m_timeline.call(call);
        }
        return m_events;
    }

    const Timeline& m_timeline;
    mutable MaybeCall m_latest;
    mutable Call m_events;
};

} // namespace stopline::replay
