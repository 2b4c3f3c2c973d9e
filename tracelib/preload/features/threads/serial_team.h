// With --serial-threads, the threads of an OpenMP team run one at a time, in the order of their numbers. Each
// runs until its next barrier or the end of the region. Atomic operations and reductions then repeat too.
#pragma once

#include "tracelib/preload/base/function_ref.h"

#include <atomic>
#include <cstdint>

namespace stopline::preload {

/// The team of one parallel region. It lies on the stack of the thread that starts the region.
class SerialTeam {
  public:
    /// Call it before the program's first parallel region.
    static void enable();
    [[nodiscard]] static bool isEnabled();

    /// `region` identifies the code of the region.
    explicit SerialTeam(const void* region);
    /// Each thread of the team passes its work.
    void run(std::uint32_t number, std::uint32_t size, Call<> work);

    // These do nothing more in a thread outside such a team.
    /// Runs a call in which all threads of the team meet.
    static long meet(Call<> barrier);
    /// Does the same for a call that the first thread passes at once.
    static long meetUnlessFirst(Call<> barrier) {
        return member == nullptr || member->number == 0 ? barrier() : meet(barrier);
    }
    /// Call it when the thread is about to wait for others in a way that cannot be followed.
    static void release();

  private:
    struct Member {
        SerialTeam* team;
        std::uint32_t number;
        std::uint32_t size;
    };
    static constexpr std::uint32_t kReleased = UINT32_MAX;
    static __thread Member* member __attribute__((tls_model("initial-exec")));

    void awaitTurn(const Member& own);
    void passTurn(const Member& own);
    void releaseAll();

    const void* m_region;
    std::atomic<std::uint32_t> m_running{0}; ///< This is the number of a thread, or kReleased.
};

} // namespace stopline::preload
