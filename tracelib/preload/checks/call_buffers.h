#pragma once

#include "tracelib/preload/checks/open_buffers.h"
#include "tracelib/preload/checks/type_facts.h"
#include "tracelib/preload/datalog/transfer_walk.h"

namespace stopline::preload {

/// Examines the data that a call with valid arguments sends and receives.
class CallBuffers {
  public:
    CallBuffers(Reporter& reporter, const ProcessMemory& memory, TypeCatalog& types)
        : m_reporter(reporter), m_memory(memory), m_types(types) {}

    /// Logs the datatypes, checks the sizes of the buffers and looks for the first NaN.
    void examine(const CheckedCall& call);
    /// The first regions of each buffer. Valid until the next call.
    [[nodiscard]] std::span<const BufferUse> usesOf(const CheckedCall& call);

  private:
    /// All that a call touches of one buffer.
    struct Extent {
        Word begin = 0;
        Word end = 0;
        bool oneObject = true;
        trace::TypeSignature signature;
    };
    struct LoggedTypes {
        trace::TypeSignature sent;
        trace::TypeSignature received;
        std::uint8_t operation = 0;
        bool valid = false;
        friend bool operator==(const LoggedTypes&, const LoggedTypes&) = default;
    };
    /// The buffers of one argument of one call site that the debugger has been told of.
    struct LoggedPlaces {
        std::uint32_t count;
        Word highestEnd;
    };
    static constexpr std::size_t kRegionsPerBuffer = 8;

    template <typename Visit>
    void forEachRegion(const CheckedCall& call, const Transfer& transfer, Visit visit);
    void extend(Extent& extent, const CheckedCall& call, const Transfer& transfer);
    void logTypes(const CheckedCall& call, const LoggedTypes& types);
    /// False if the buffer is known to be too small.
    bool checkSize(const CheckedCall& call, const Extent& extent, bool output);
    void findNan(const CheckedCall& call, const Transfer& transfer);

    Reporter& m_reporter;
    const ProcessMemory& m_memory;
    TypeCatalog& m_types;
    BufferUse m_uses[2 * kRegionsPerBuffer];
    RecentValues<LoggedTypes, 1024> m_loggedTypes;
    RecentValues<LoggedPlaces, 2048> m_loggedPlaces;
    RecentValues<bool, 4096> m_seenBuffers;
    bool m_sentNan = false;
};

} // namespace stopline::preload
