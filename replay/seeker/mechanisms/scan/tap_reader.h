#pragma once

#include "replay/seeker/mechanisms/scan/sample_streams.h"

#include <cstring>

namespace stopline::scan {

/// One row of a scan: a thread has passed a tap.
struct Pass : translation::TapHeader {
    std::uint32_t site = 0;
    Address thread = 0; ///< It is zero for the main thread.
    /// It counts the thread's passes of this tap in the segment, and is zero if the replay starts there.
    std::uint64_t ordinal = 0;
    const char* words = nullptr;

    /// Returns the bits of a term, unless it has failed. Call it only while the pass is being read.
    [[nodiscard]] std::optional<std::uint64_t> value(std::size_t term) const {
        std::uint64_t bits = 0;
        std::memcpy(&bits, words + term * sizeof bits, sizeof bits);
        return (failed >> term & 1) == 0 ? std::optional(bits) : std::nullopt;
    }
};

/// Turns the samples of taps into passes, each of which is a moment that a replay can go to.
class TapReader : public SampleReader {
  public:
    /// Call it before the first replay. The sites count up from 0, and those of one address come in that
    /// order.
    std::uint32_t addTap(Address code, std::vector<expression::Term> terms = {}, bool isAfter = false);

    [[nodiscard]] std::span<const translation::Tap> tapsAt(Address code) const final;
    void beginReplay(seek::Probe& probe, const seek::Mark& moment) final;
    void setThread(Address pointer) final;
    std::size_t read(std::uint32_t site, const char* parts) final;

  protected:
    virtual void onPass(const Pass& pass) = 0;
    /// Returns the spot before the tap's instruction, for a pass of the latest replay. It has no source line.
    [[nodiscard]] seek::Spot spotOf(const Pass& pass) const;

  private:
    struct Site {
        Address code = 0;
        std::size_t terms = 0;
    };
    struct Count {
        std::uint64_t segment = UINT64_MAX;
        std::uint64_t next = 0;
    };

    std::map<Address, std::vector<translation::Tap>> m_taps;
    std::vector<Site> m_sites;
    seek::Mark m_start;
    Address m_startThread = 0;
    Address m_mainPointer = 0;
    std::map<Address, std::vector<Count>> m_counts; ///< by thread and site
    std::vector<Count>* m_ofThread = nullptr;
    Pass m_pass{};
};

} // namespace stopline::scan
