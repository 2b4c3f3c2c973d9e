#pragma once

#include "gdbmi/base/process/process_memory.h"
#include "replay/seeker/mechanisms/probe/probe.h"
#include "replay/seeker/mechanisms/translation/code_cache.h"

#include <list>

namespace stopline::scan {

using seek::Address;

/// Chooses the instructions that are logged, and gets their samples.
class SampleReader {
  public:
    virtual ~SampleReader() = default;
    [[nodiscard]] virtual std::optional<translation::Sampling>
    samplingOf(const process::ProcessMemory& /*memory*/, Address /*code*/) {
        return std::nullopt;
    }
    [[nodiscard]] virtual std::span<const translation::Tap> tapsAt(Address /*code*/) const { return {}; }
    /// The probe still runs its own code.
    virtual void beginReplay(seek::Probe& /*probe*/, const seek::Mark& /*moment*/) {}
    /// Only replaySampled() calls it.
    virtual void beginSegment(std::uint64_t /*segment*/, std::uint64_t /*event*/) {}
    /// The thread pointer for the following samples; 0 for the main thread.
    virtual void setThread(Address /*pointer*/) {}
    /// Returns the size of the parts.
    virtual std::size_t read(std::uint32_t site, const char* parts) = 0;
    [[nodiscard]] virtual bool hasEnough() const { return false; }
};

/// The streams of one probe's threads. A sample is handed on after those that its thread has waited for. A
/// TranslatedReplay owns it, and the reader must outlive it.
class SampleStreams {
  public:
    SampleStreams(int pid, SampleReader& reader) : m_pid(pid), m_memory(pid), m_reader(reader) {}

    /// Gives a stopped thread a stream.
    void adopt(int thread, translation::Registers& registers);
    void serve(const translation::Served& served, translation::Registers& registers);
    /// Hands on what the threads have logged so far.
    void drain();
    /// The first counters, summed over all threads.
    [[nodiscard]] std::vector<std::uint64_t> counters(std::size_t count) const;

  private:
    struct Stream {
        Address address = 0;
        int thread = 0;
        Address creator = 0;
        translation::SampleStream read = {}; ///< its position is that of the first unread sample
        std::vector<char> buffer = {};
        std::string_view rest = {};
        bool hasEnded = false;
    };
    [[nodiscard]] Stream& at(Address address);
    void rewind(Stream& stream) const;
    void fetch(Stream& stream) const;

    int m_pid;
    process::ProcessMemory m_memory;
    SampleReader& m_reader;
    std::list<Stream> m_streams;
    std::vector<Address> m_unused; ///< of threads that have ended
};

} // namespace stopline::scan
