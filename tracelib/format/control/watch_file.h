// The file through which `check --deep` (D) tells a replayed rank (L) what memory to watch, and gets the
// accesses back. Both map it. It is a WatchHeader, then the anchors, the groups and the watches.
#pragma once

#include "tracelib/format/logs/access_log.h"

namespace stopline::trace {

/// Holds the file's path in the environment of a rank that runs alone.
inline constexpr const char* kWatchVariable = "STOPLINE_WATCH";

/// An address that the replay takes from an argument of a call. The anchors are sorted by event.
struct WatchAnchor {
    std::uint64_t event = 0; ///< This is the end of the call.
    std::uint32_t argument = 0;
    bool indirect = false;    ///< The argument points to the address.
    std::int64_t address = 0; ///< L
};

/// The watches of one call site. They share an allowance, which bounds the time that the site can cost.
struct WatchGroup {
    static constexpr std::uint32_t kMostFaults = 100'000;
    static constexpr std::uint32_t kMostHits = 100;
    std::uint32_t faults = 0;    ///< L: Accesses to other data in the same pages.
    std::uint32_t hits = 0;      ///< L
    std::uint64_t skippedAt = 0; ///< L: The first event at which a watch was given up, or 0 if none was.
};

/// Memory that the program must leave alone while from <= last event < to. The watches are sorted by `from`.
struct Watch {
    std::uint64_t from = 0;
    std::uint64_t to = 0;
    std::uint32_t anchor = 0;
    std::uint32_t group = 0;
    bool loads = false; ///< If false, only stores are wrong.
    Region region;      ///< It is relative to the anchor.
};

/// The first access to a watch, and later ones from the same code to other watches of its group.
struct WatchHit {
    struct Frame {
        std::uint32_t module = 0;
        std::uint64_t offset = 0; ///< This is the offset of a return address in the module's file.
        friend bool operator==(const Frame&, const Frame&) = default;
    };
    std::uint32_t watch = 0;
    std::uint32_t count = 0;
    bool store = false;
    std::uint64_t event = 0;
    std::int64_t offset = 0; ///< The offset counts from the anchor.
    std::uint32_t frameCount = 0;
    Frame frames[AccessRecord::kMostFrames];
};

struct WatchHeader {
    static constexpr std::uint32_t kVersion = 1;
    static constexpr std::uint32_t kMostHits = 256;
    static constexpr std::uint32_t kMostModules = 32;
    enum class State : std::uint32_t { Unread, Refused, Watching, Done };

    std::uint32_t version = kVersion;
    std::uint32_t anchorCount = 0; ///< D
    std::uint32_t groupCount = 0;  ///< D
    std::uint32_t watchCount = 0;  ///< D
    State state = State::Unread;   ///< L writes this field and all that follow.
    std::uint64_t event = 0;
    std::uint64_t progress = 0; ///< It grows with each call and each fault.
    std::uint32_t hitCount = 0;
    std::uint32_t moduleCount = 0;
    WatchHit hits[kMostHits];
    char modules[kMostModules][1024] = {};

    [[nodiscard]] std::size_t fileBytes() const {
        return sizeof *this + anchorCount * sizeof(WatchAnchor) + groupCount * sizeof(WatchGroup) +
               watchCount * sizeof(Watch);
    }
};

/// The parts of a mapped file. It does not own the mapping.
struct WatchTables {
    WatchTables() = default;
    explicit WatchTables(WatchHeader* mapped)
        : header(mapped), anchors(reinterpret_cast<WatchAnchor*>(mapped + 1), mapped->anchorCount),
          groups(reinterpret_cast<WatchGroup*>(anchors.data() + anchors.size()), mapped->groupCount),
          watches(reinterpret_cast<Watch*>(groups.data() + groups.size()), mapped->watchCount) {}

    WatchHeader* header = nullptr;
    std::span<WatchAnchor> anchors;
    std::span<WatchGroup> groups;
    std::span<Watch> watches;
};

} // namespace stopline::trace
