#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/scan/sample_streams.h"
#include "replay/seeker/questions/path/context_sites.h"

namespace stopline::path {

/// Turns the samples of one thread into its executions of a context's sites. The sites must outlive it.
class SiteReader final : public scan::SampleReader {
  public:
    /// `sites` must ascend by address.
    SiteReader(const std::vector<Site>& sites, seek::ProgramImage& image, std::uint64_t mostRecords);

    void beginReplay(seek::Probe& probe, const seek::Mark& moment) override;
    [[nodiscard]] std::optional<translation::Sampling> samplingOf(const process::ProcessMemory& memory,
                                                                  Address code) override;
    std::size_t read(std::uint32_t first, const char* parts) override;
    [[nodiscard]] bool hasEnough() const override { return m_isFull; }

    /// Returns the stack at the start of the latest replay.
    [[nodiscard]] const seek::Stack& stack() const { return m_stack; }
    /// The indices of the sites since the last call.
    [[nodiscard]] std::vector<std::uint16_t> takeRecords() { return std::exchange(m_records, {}); }

  private:
    const std::vector<Site>& m_sites;
    seek::ProgramImage& m_image;
    std::uint64_t m_left;
    bool m_isFull = false;
    std::vector<std::string> m_code; ///< by the first site of each address
    seek::Stack m_stack;
    std::vector<std::uint16_t> m_records;
};

} // namespace stopline::path
