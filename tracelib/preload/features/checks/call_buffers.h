#pragma once

#include "tracelib/preload/features/checks/open_buffers.h"
#include "tracelib/preload/features/checks/place_log.h"
#include "tracelib/preload/features/checks/type_facts.h"
#include "tracelib/preload/logs/data/transfer_walk.h"

namespace stopline::preload {

/// Visits the memory of `count` elements until `visit` returns false.
template <typename Visit>
void forEachRegionOf(const TypeLayout& layout, Word origin, std::int64_t count, Visit visit) {
    if (layout.runs.empty()) {
        visit(Region{origin + layout.start, count * layout.size, 1, 0});
        return;
    }
    for (const trace::Run& run : layout.runs) {
        // One region for each block of the type or for each element, whichever gives fewer.
        const bool byBlock = run.count <= count;
        for (std::int64_t i = 0; i < (byBlock ? run.count : count); ++i) {
            const Word begin = origin + run.offset + i * (byBlock ? run.stride : layout.extent);
            if (!visit(Region{begin, run.bytes, byBlock ? count : run.count,
                              byBlock ? layout.extent : run.stride}
                           .ascending())) {
                return;
            }
        }
    }
}

/// Examines the data that a call with valid arguments sends and receives. RankChecker owns it and the objects
/// that it refers to, and uses them under the lock of the checks.
class CallBuffers {
  public:
    CallBuffers(Reporter& reporter, const ProcessMemory& memory, TypeCatalog& types, PlaceLog& places)
        : m_reporter(reporter), m_memory(memory), m_types(types), m_places(places) {}

    /// Logs the datatypes, checks the sizes and types of the buffers and looks for the first NaN.
    void examine(const CheckedCall& call);
    /// Call it after examine(), for a message whose arguments were all valid.
    void remember(const CheckedCall& call);
    /// Returns the buffer of a message that repeats a remembered one, if examining it would find nothing new.
    /// Otherwise the result is empty. It is valid until the next call.
    [[nodiscard]] std::span<const BufferUse> recall(const CheckedCall& call);
    /// Call it when a handle may have got another meaning.
    void forgetMessages() { ++m_generation; }
    /// Checks that the memory of a new window exists.
    void checkWindow(const CheckedCall& call);
    /// Returns the input, the output, and any value to compare with. The result is valid until the next call.
    [[nodiscard]] std::span<const BufferUse> usesOf(const CheckedCall& call);

  private:
    /// All that a call touches of one buffer.
    struct Extent {
        Word begin = 0;
        Word end = 0;
        bool oneObject = true;
        trace::TypeSignature signature;
        // These describe its first piece, if the datatype has displacements in bytes.
        MPI_Datatype type{};
        Word origin = 0;
    };
    struct LoggedTypes {
        trace::TypeSignature sent;
        trace::TypeSignature received;
        std::uint8_t operation = 0;
        std::uint64_t pieces = 0; ///< This is the hash of the list of pieces.
        bool valid = false;
        friend bool operator==(const LoggedTypes&, const LoggedTypes&) = default;
    };
    /// A contiguous message in one direction.
    struct KnownMessage {
        Region region;
        /// This is the Types record that its site had then, or 0 if that is not known.
        std::uint32_t typesRecord;
        /// This is the size of the floating-point numbers that it sends, or 0 if it sends none.
        std::uint8_t realBytes;
        bool output;
    };
    static constexpr std::size_t kRegionsPerBuffer = 1 << 16;

    template <typename Visit>
    void forEachRegion(const CheckedCall& call, const Transfer& transfer, Visit visit);
    void extend(Extent& extent, const CheckedCall& call, const Transfer& transfer);
    void logTypes(const CheckedCall& call, LoggedTypes types);
    /// The result is empty unless the call is a collective with a list of counts.
    [[nodiscard]] std::string_view piecesOf(const CheckedCall& call);
    /// Returns false if the buffer is known to be too small.
    bool checkSize(const CheckedCall& call, const Extent& extent, bool output);
    void findNan(const CheckedCall& call, const Transfer& transfer);
    [[nodiscard]] KnownMessage& knownMessage(const CheckedCall& call);

    Reporter& m_reporter;
    const ProcessMemory& m_memory;
    TypeCatalog& m_types;
    PlaceLog& m_places;
    Pool<Region, 64> m_regions;
    BufferUse m_uses[3];
    Region m_compared;
    RecentValues<LoggedTypes, 1024> m_loggedTypes;
    /// For each site and thread, this is the number of the last Types record.
    RecentValues<std::uint32_t, 1024> m_typesRecords;
    std::uint32_t m_lastTypesRecord = 0;
    RecentValues<KnownMessage, 2048> m_messages;
    std::uint64_t m_generation = 1;
    bool m_listsFit = true;
    bool m_sentNan = false;
};

} // namespace stopline::preload
