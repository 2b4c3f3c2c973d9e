// The memory layout of MPI datatypes, so that a replay can fill a buffer without MPI.
#pragma once

#include "tracelib/preload/logs/data/effects.h"

namespace stopline::preload {

struct TypeContents;

struct TypeLayout {
    std::int64_t size = 0;
    std::int64_t extent = 0;
    std::int64_t start = 0;           ///< This is the offset of the data in a contiguous type.
    std::span<const trace::Run> runs; ///< If there are none, consecutive elements are contiguous.
    trace::TypeSignature signature{};

    /// Appends the effect of `count` elements that begin `offset` bytes after an argument's pointer.
    void describe(EffectList& effects, EffectKind kind, std::uint32_t argument, std::int64_t offset,
                  std::int64_t count) const;
};

/// Caches the layouts of recently used datatypes. `dataLog` and the TypeCatalog of the checks each own one.
/// Only invalidate() may be called from several threads at once.
class TypeLayouts {
  public:
    /// Returns null if the layout cannot be determined. The result is valid until the next call.
    const TypeLayout* of(MPI_Datatype type) {
        const TypeLayout* layout = known(type);
        return layout != nullptr ? layout : examine(type);
    }
    /// Does the same without asking MPI, so the handle may be invalid.
    const TypeLayout* known(MPI_Datatype type) {
        const Entry& entry = entryOf(type);
        return entry.generation == generation() && entry.type == type ? &entry.layout : nullptr;
    }
    /// Asks MPI only about a predefined type, so the handle may be invalid too.
    const TypeLayout* ofUnchecked(MPI_Datatype type) {
        const TypeLayout* layout = known(type);
        return layout != nullptr ? layout : examinePredefined(type);
    }
    /// The generation changes when a handle may have got another meaning. It is never 0.
    [[nodiscard]] std::uint64_t generation() const {
        return m_generation.load(std::memory_order_relaxed) + 1;
    }
    /// Drops all entries. MPI reuses the handles of freed types. Any thread may call this.
    void invalidate() { m_generation.fetch_add(1, std::memory_order_relaxed); }

  private:
    struct Entry {
        MPI_Datatype type{};
        std::uint64_t generation = 0; ///< This is when it was filled.
        TypeLayout layout;
        Pool<trace::Run, 2> runs;
    };
    using Contents = TypeContents;

    Entry& entryOf(MPI_Datatype type) { return m_entries[keyOf(type) % kEntries]; }
    const TypeLayout* examine(MPI_Datatype type);
    const TypeLayout* examinePredefined(MPI_Datatype type);
    bool flatten(MPI_Datatype type);
    bool flattenContents(const Contents& contents);
    bool flattenSubarray(const Contents& contents);
    bool flattenByUnpacking(MPI_Datatype type);
    bool repeat(std::size_t first, std::int64_t count, std::int64_t stride, std::int64_t shift);
    bool push(const trace::Run& run);

    static constexpr std::size_t kEntries = 61;
    Entry m_entries[kEntries];
    std::atomic<std::uint64_t> m_generation{0};
    Pool<trace::Run, 16> m_runs; ///< These are the runs of the type being flattened.
    std::size_t m_count = 0;
};

} // namespace stopline::preload
