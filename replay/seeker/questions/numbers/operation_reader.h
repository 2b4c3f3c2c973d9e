#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/program_image.h"
#include "replay/seeker/mechanisms/scan/sample_streams.h"
#include "replay/seeker/questions/numbers/operation_site.h"
#include "replay/seeker/questions/numbers/operation_source.h"

namespace stopline::numbers {

using seek::Address;

/// Turns the samples of a replay into operations.
class OperationReader : public scan::SampleReader {
  public:
    explicit OperationReader(seek::ProgramImage& image) : m_image(image) {}

    [[nodiscard]] std::optional<translation::Sampling> samplingOf(const process::ProcessMemory& memory,
                                                                  Address code) override;
    void beginSegment(std::uint64_t segment, std::uint64_t event) override;
    void setThread(Address pointer) override;

    [[nodiscard]] std::uint64_t count() const { return m_count; }
    /// Returns the event before the latest segment.
    [[nodiscard]] std::uint64_t event() const { return m_segments.empty() ? 0 : m_segments.back().second; }
    [[nodiscard]] Execution describe(const Operation& operation, const Source& source) const;
    [[nodiscard]] Held operandOf(const Operation& operation, const Source& source, bool isSecond) const;

  protected:
    /// A fused operation counts as a product and a sum, so that code with and without them compares.
    template <typename Search>
    std::size_t decode(std::uint32_t number, const char* parts, Search& search) {
        const OperationSite& site = m_sites.at(number);
        Source source = visit(number);
        if constexpr (requires { search.addCall(parts, source); }) {
            if (site.lanes.empty() && !site.isInMathLibrary) {
                search.addCall(parts, source);
            }
        }
        std::uint16_t mask = UINT16_MAX;
        if (site.isMasked) {
            std::memcpy(&mask, parts, sizeof mask);
        }
        if (site.memory) {
            std::memcpy(&source.memory, parts + *site.memory, sizeof source.memory);
        }
        for (const OperationSite::Lane& lane : site.lanes) {
            if ((mask >> source.lane & 1) != 0) {
                Operation one{lane.kind, lane.result.type == OperationSite::Field::Type::Float,
                              lane.sources[0].in(parts), lane.sources[1].in(parts), lane.result.in(parts)};
                source.result = one.result;
                if (lane.isFused()) {
                    const double product =
                        one.isSingle ? double(float(one.first * one.second)) : one.first * one.second;
                    source.isProduct = true;
                    search.add({Operation::Kind::Multiply, one.isSingle, one.first, one.second, product},
                               source);
                    source.isProduct = false;
                    one.first = product * lane.productSign;
                    one.second = lane.sources[2].in(parts);
                }
                one.second *= lane.addendSign;
                search.add(one, source);
                ++m_count;
            }
            ++source.lane;
        }
        return site.bytes;
    }

  private:
    struct Visits {
        std::uint32_t segment = 0;
        std::uint64_t count = 0;
    };
    struct Thread {
        Address pointer = 0;
        std::vector<Visits> visits = {}; ///< by site
    };
    [[nodiscard]] Source visit(std::uint32_t site) {
        const auto segment = std::uint32_t(m_segments.size() - 1);
        Visits& visits = m_threads[m_thread].visits[site];
        visits = {segment, visits.segment == segment ? visits.count + 1 : 1};
        return {site,
                0,
                false,
                m_thread,
                m_sites[site].line,
                segment,
                visits.count,
                0,
                0,
                m_sites[site].isInMathLibrary};
    }
    [[nodiscard]] seek::Mark momentOf(const Source& source) const;

    seek::ProgramImage& m_image;
    flow::Decoder m_decoder;
    std::vector<OperationSite> m_sites;
    std::map<std::pair<Address, std::string>, std::uint32_t> m_numbers; ///< by address and code
    std::vector<std::pair<std::uint64_t, std::uint64_t>> m_segments;    ///< with their events
    std::vector<Thread> m_threads;
    std::uint16_t m_thread = 0;
    std::uint64_t m_count = 0;
};

} // namespace stopline::numbers
