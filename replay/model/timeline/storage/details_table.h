#pragma once

#include "replay/model/timeline/storage/timeline_array.h"
#include "tracelib/format/event.h"

#include <deque>
#include <memory>
#include <unordered_map>

namespace stopline::replay {

/// The details of one rank's events, numbered in the order of adding. The timeline's data owns the table.
///
/// Most programs repeat a few details, and the first kPlain are stored as they are. A program with varying
/// tags or sizes has new details for almost every call. Those are stored as the fields that differ from a
/// *sample*: the first details of the same sort. Details of one sort agree in all that Timeline::anyDetails()
/// names.
class DetailsTable {
  public:
    static constexpr std::uint32_t kPlain = 2048;

    std::uint32_t add(trace::EventDetails details);
    [[nodiscard]] std::size_t size() const { return m_size; }

    /// Returns the plain details, followed by the samples.
    [[nodiscard]] const std::deque<trace::EventDetails>& samples() const { return m_samples; }
    /// Returns the place in samples() of these details, or of their sample.
    [[nodiscard, gnu::always_inline]] std::uint32_t sampleOf(std::uint32_t id) const {
        return id < kPlain ? id : packedSampleOf(id);
    }
    [[nodiscard]] const trace::EventDetails& sample(std::uint32_t id) const {
        return m_samples[sampleOf(id)];
    }

    /// Decodes into `buffer` only if the details are not plain.
    [[nodiscard, gnu::always_inline]] const trace::EventDetails& read(std::uint32_t id,
                                                                      trace::EventDetails& buffer) const {
        return id < kPlain ? m_samples[id] : unpack(id, buffer);
    }
    [[nodiscard]] trace::EventDetails operator[](std::uint32_t id) const;
    /// For plain details the pointer owns nothing, and is valid as long as the table.
    [[nodiscard]] std::shared_ptr<const trace::EventDetails> shared(std::uint32_t id) const;

    [[nodiscard]] std::size_t bytes() const;
    [[nodiscard]] static std::size_t bytesOf(const trace::EventDetails& details);

  private:
    std::uint32_t addSample(trace::EventDetails details);
    [[nodiscard]] std::uint32_t findSample(const trace::EventDetails& details);
    [[nodiscard]] std::span<const std::uint8_t> entry(std::uint32_t id) const;
    [[nodiscard]] std::uint32_t packedSampleOf(std::uint32_t id) const;
    const trace::EventDetails& unpack(std::uint32_t id, trace::EventDetails& into) const;

    std::size_t m_size = 0;
    std::deque<trace::EventDetails> m_samples;
    std::size_t m_sampleBytes = 0;
    /// The key is the hash of the sort.
    std::unordered_multimap<std::uint64_t, std::uint32_t> m_sampleByHash;
    /// The entries consist of varints. An entry has its length, its sample, and for each differing field the
    /// number of equal fields before it and the difference.
    GrowingArray<std::uint8_t> m_entries;
    GrowingArray<std::uint64_t> m_groupStarts; ///< These are the offsets in m_entries of every 16th entry.
};

} // namespace stopline::replay
