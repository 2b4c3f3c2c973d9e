#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/protocol/number_protocol.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/scan/sample_streams.h"

namespace stopline::numbers {

using seek::Address;

/// Adds up the bytes that each source line stores, apart from the scalars of its frame.
class StoreCounter final : public scan::SampleReader {
  public:
    explicit StoreCounter(seek::ProgramImage& image) : m_image(image) {}

    [[nodiscard]] std::optional<translation::Sampling> samplingOf(const process::ProcessMemory& memory,
                                                                  Address code) override;
    std::size_t read(std::uint32_t site, const char* parts) override;
    [[nodiscard]] std::vector<Stores> stores() const;

  private:
    struct Site {
        Address code = 0;
        std::uint64_t bytes = 0; ///< It is zero if the size varies.
        std::uint64_t visits = 0;
    };
    seek::ProgramImage& m_image;
    std::vector<Site> m_sites;
    std::vector<std::uint32_t> m_visited; ///< in the order of their first visits
};

} // namespace stopline::numbers
