#pragma once

#include "replay/seeker/path/context_sites.h"
#include "replay/seeker/probe/replays.h"
#include "replay/seeker/translation/cache_mapping.h"

namespace stopline::path {

/// A probe that records one thread's executions of some sites. That thread runs on translated code from
/// start() on.
class RecordingReplay {
  public:
    /// Runs to the start of the segment.
    RecordingReplay(seek::Replays& replays, std::uint64_t segment);

    [[nodiscard]] seek::Probe& probe() { return m_probe; }
    [[nodiscard]] const seek::Mark& moment() const { return m_at; }
    [[nodiscard]] std::int64_t slotOffset() const { return m_mapped.control.slotOffset; }

    /// `mark` is the only moment with hops that the thread is to run to.
    void start(seek::ProgramImage& image, const std::vector<Site>& sites, const seek::Mark& mark,
               std::uint64_t mostRecords);
    /// False if the record is full, and the thread has stopped earlier.
    bool runTo(const seek::Mark& moment);
    /// The indices of the sites since the last call.
    [[nodiscard]] std::vector<std::uint16_t> takeRecords();

  private:
    [[nodiscard]] seek::Mark translated(seek::Mark moment) const;
    /// False if the trap is not the cache's.
    bool serveTrap();

    translation::ProbeWithCache m_mapped;
    seek::Probe& m_probe = *m_mapped.probe;
    std::optional<translation::CodeCache> m_cache;
    std::map<Address, Address> m_entries;
    seek::Mark m_at;
    std::uint64_t m_free = translation::kMostRecords;
};

} // namespace stopline::path
