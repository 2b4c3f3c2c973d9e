#pragma once

#include "gdbmi/agent/protocol/number_protocol.h"
#include "replay/seeker/numbers/sample_streams.h"
#include "replay/seeker/probe/program_image.h"

namespace stopline::numbers {

/// Adds up the bytes that a source line stores, apart from the scalars of its frame.
class StoreCounter final : public SampleReader {
  public:
    StoreCounter(seek::ProgramImage& image, seek::Spot statement)
        : m_image(image), m_statement(std::move(statement)) {}

    [[nodiscard]] std::optional<translation::Sampling> samplingOf(const seek::ProcessMemory& memory,
                                                                  Address code) override;
    std::size_t read(std::uint32_t site, const char* parts) override;
    [[nodiscard]] const Stores& stores() const { return m_stores; }

  private:
    seek::ProgramImage& m_image;
    seek::Spot m_statement;
    Stores m_stores;
};

} // namespace stopline::numbers
