#pragma once

#include "tracelib/preload/features/checks/place_log.h"

namespace stopline::preload {

/// Finds the calls that store a request over one that is still open. That is lawful if the program has a copy
/// of the handle, so they are reported only at the end, and only if no copy was used. RankChecker owns it.
class RequestVariables {
  public:
    explicit RequestVariables(PlaceLog& places) : m_places(places) {}

    [[nodiscard]] static bool makesRequest(const CheckedCall& call) {
        const Action action = call.spec->action;
        return call.has(Role::Request) && action != Action::Start && action != Action::Complete &&
               action != Action::FreeRequest && action != Action::Cancel;
    }
    /// Call these around a call that makes a request. after() takes the result of before().
    [[nodiscard]] Word before(const CheckedCall& call);
    void after(const CheckedCall& call, Word address);
    /// Call it when the call has completed or freed its request with this index, which no longer exists.
    void onGone(const CheckedCall& call, int index, MPI_Request request);
    void report() const;

  private:
    struct Variable {
        MPI_Request request;
        CallMark made;
    };
    /// The first overwrite between two places, and how often it has occurred.
    struct Overwrite {
        CallMark victim;
        CallMark by;
        std::uint64_t count;
        bool copied;
    };

    [[nodiscard]] static Word addressOf(const CheckedCall& call, int index);

    PlaceLog& m_places;
    RecentValues<Variable, 4096> m_variables; ///< They are indexed by address.
    RecentValues<std::uint8_t, 4096> m_lost;  ///< For each handle, this is 1 + the index in m_overwrites.
    Overwrite m_overwrites[64] = {};
    std::size_t m_count = 0;
};

} // namespace stopline::preload
