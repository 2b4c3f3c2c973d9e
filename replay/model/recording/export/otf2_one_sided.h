#pragma once

#include "replay/model/recording/export/otf2_definitions.h"

namespace stopline::replay {

/// Writes the RMA records of one rank during an export to OTF2. The exporter must pass it all events of the
/// rank in order. The timeline and the definitions must outlive it.
class Otf2OneSided {
  public:
    /// Where a record goes.
    struct Stamp {
        OTF2_EvtWriter* writer;
        OTF2_TimeStamp time;
    };

    Otf2OneSided(const Timeline& timeline, Otf2Definitions& definitions, RankId rank)
        : m_timeline(timeline), m_definitions(definitions), m_rank(rank) {}

    void begin(Stamp at, CallRef ref, const Call& call);
    void end(Stamp at, CallRef ref, const Call& call);

  private:
    struct Completion {
        OTF2_RmaWinRef window;
        std::uint64_t transfer;
        bool remote;
    };
    struct WindowState {
        bool allocated = false; ///< MPI owns its memory.
        OTF2_GroupRef access = OTF2_UNDEFINED_GROUP;
        OTF2_GroupRef exposure = OTF2_UNDEFINED_GROUP;
    };

    /// The result is undefined unless the call makes or uses a window, and has not failed.
    [[nodiscard]] OTF2_RmaWinRef windowOf(const Call& call) const;
    [[nodiscard]] OTF2_GroupRef groupOf(const trace::EventDetails& arguments);
    void startTransfer(Stamp at, OTF2_RmaWinRef window, TransferIndex index,
                       const trace::EventDetails& arguments);
    void endCollective(Stamp at, OTF2_RmaWinRef window, trace::FunctionId function);
    void synchronize(Stamp at, OTF2_RmaWinRef window, const trace::EventDetails& arguments);

    const Timeline& m_timeline;
    Otf2Definitions& m_definitions;
    RankId m_rank;
    /// The key is the call at whose end they are written.
    std::multimap<CallIndex, Completion> m_completions;
    std::map<OTF2_RmaWinRef, WindowState> m_windows;
};

} // namespace stopline::replay
