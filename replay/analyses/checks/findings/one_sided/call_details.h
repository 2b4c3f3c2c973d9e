#pragma once

#include "replay/model/timeline/timeline.h"

namespace stopline::replay {

/// Keeps the latest call decoded. A program may make millions of one-sided calls, and the checks ask several
/// questions about each. Each check owns one. The timeline must outlive it.
class CallDetails {
  public:
    explicit CallDetails(const Timeline& timeline) : m_timeline(timeline) {}

    [[nodiscard]] Call events(CallRef call) const { return decode(call); }
    [[nodiscard]] DetailsPtr arguments(CallRef call) const {
        return m_timeline.sharedDetails(call.rank, decode(call).beginDetails);
    }
    [[nodiscard]] trace::CallClass classOf(CallRef call) const {
        decode(call);
        return m_class;
    }
    /// Returns the id of the window that a call is about, or 0 if it has none. The id is equal on all
    /// members.
    [[nodiscard]] std::uint64_t windowIdOf(CallRef call) const {
        CommIndex index = kNoComm;
        if (classOf(call) != trace::CallClass::WinCreate) {
            index = arguments(call)->comm;
        } else if (m_events.end.value() != 0) {
            index = m_timeline.sharedDetails(call.rank, m_events.endDetails)->newComm;
        }
        return index == kNoComm ? 0 : m_timeline.comm(call.rank, index).id;
    }
    /// Returns false while the call has not returned.
    [[nodiscard]] bool failed(CallRef call) const {
        decode(call);
        return m_events.end.value() != 0 &&
               m_timeline.sharedDetails(call.rank, m_events.endDetails)->error != trace::ErrorClass::Success;
    }

  private:
    const Call& decode(CallRef call) const {
        if (m_latest != MaybeCall(call)) {
            m_latest = call;
            m_events = m_timeline.call(call);
            m_class =
                trace::functionClass(m_timeline.sharedDetails(call.rank, m_events.beginDetails)->function);
        }
        return m_events;
    }

    const Timeline& m_timeline;
    mutable MaybeCall m_latest;
    mutable Call m_events;
    mutable trace::CallClass m_class = {};
};

} // namespace stopline::replay
