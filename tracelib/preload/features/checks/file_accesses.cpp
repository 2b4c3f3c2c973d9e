#include "tracelib/preload/features/checks/file_accesses.h"

#include "tracelib/preload/rank/mpi/type_contents.h"

#include <cstring>

namespace stopline::preload {

namespace {

/// Lists the regions of a file that hold a range of the data in its view.
class ViewWalk {
  public:
    ViewWalk(std::int64_t skip, std::int64_t bytes, NumberList& list)
        : m_skip(skip), m_left(bytes), m_list(list) {}

    void run(std::int64_t displacement, const TypeLayout& tile) {
        if (tile.runs.empty()) {
            add({displacement + tile.start + m_skip, m_left, 1, 0});
            return;
        }
        displacement += m_skip / tile.size * tile.extent;
        m_skip %= tile.size;
        if (const trace::Run& only = tile.runs.front(); tile.runs.size() == 1 && only.count == 1) {
            take({displacement + only.offset, only.bytes, (m_skip + m_left) / only.bytes + 1, tile.extent});
        }
        for (; m_left > 0; displacement += tile.extent) {
            for (const trace::Run& run : tile.runs) {
                take({displacement + run.offset, run.bytes, run.count, run.stride});
            }
        }
    }

  private:
    void take(Region region) {
        for (std::int64_t block = 0; block < region.count && m_left > 0;) {
            const std::int64_t blocks =
                std::min(region.count - block, (m_skip > 0 ? m_skip : m_left) / region.bytes);
            if (blocks == 0) { // part of a block
                const std::int64_t skip = std::exchange(m_skip, 0);
                add({region.block(block) + skip, std::min(m_left, region.bytes - skip), 1, 0});
            } else if (m_skip > 0) {
                m_skip -= blocks * region.bytes;
            } else {
                add({region.block(block), region.bytes, blocks, region.stride});
            }
            block += std::max<std::int64_t>(blocks, 1);
        }
    }

    void add(const Region& region) {
        constexpr int kMostRegions = 1024;
        m_list.add({region.begin, region.bytes, region.count, region.stride});
        m_left = ++m_regions < kMostRegions ? m_left - region.bytes * region.count : 0;
    }

    std::int64_t m_skip;
    std::int64_t m_left;
    NumberList& m_list;
    int m_regions = 0;
};

void listFileRegions(MPI_File file, MPI_Offset offset, std::int64_t bytes, TypeCatalog& types,
                     NumberList& list) {
    MPI_Offset displacement = 0;
    MPI_Datatype view[2] = {}; // the elementary type and the file type
    char representation[MPI_MAX_DATAREP_STRING + 1] = {};
    if (STOPLINE_LOCAL_MPI(File_get_view)(file, &displacement, &view[0], &view[1], representation) !=
        MPI_SUCCESS) {
        return;
    }
    const std::int64_t skip = offset * TypeBounds(view[0]).size;
    const TypeLayout* tile = types.layoutOf(view[1]);
    if (tile != nullptr && tile->size > 0 && strcasecmp(representation, "native") == 0) {
        ViewWalk(skip, bytes, list).run(displacement, *tile);
    }
    for (MPI_Datatype& type : view) {
        if (TypeEnvelope(type).types != 0) {
            mpi.real.Type_free(&type);
            types.invalidate();
        }
    }
}

} // namespace

void logFileCall(const CheckedCall& call, TypeCatalog& types, const ProcessMemory& memory,
                 Reporter& reporter) {
    constexpr std::size_t kLongestName = 400;
    const std::string_view name = call.spec->name;
    if (const auto* path = fromWord<const char*>(call.words[1]); name == "MPI_File_open" && path != nullptr) {
        reporter.writeBulk(CheckRecord::Kind::FileName, call.mark, 0, {path, strnlen(path, kLongestName)});
    }
    const auto has = [name](std::string_view part) { return name.find(part) != std::string_view::npos; };
    const auto file = call.get<MPI_File>(Role::File);
    if (!call.has(Role::Count) || has("_shared") || has("_ordered")) {
        return;
    }
    MPI_Offset offset = call.words[1];
    int atomic = 0;
    const auto type = call.get<MPI_Datatype>(Role::SendType);
    // The first question fails for the null handle that a failed open leaves.
    if (STOPLINE_LOCAL_MPI(File_get_atomicity)(file, &atomic) != MPI_SUCCESS ||
        type == mpi.predefined.datatypeNull ||
        (!has("_at") && STOPLINE_LOCAL_MPI(File_get_position)(file, &offset) != MPI_SUCCESS)) {
        return;
    }
    const bool writes = call.has(Role::SendBuffer);
    const TypeLayout* layout = types.layoutOf(type);
    const Region data{call.get(Role::SendBuffer) + (layout != nullptr ? layout->start : 0),
                      layout != nullptr ? layout->size * call.get(Role::Count) : 0, 1, 0};
    // Ranks that all write the same header do no harm.
    constexpr std::int64_t kMostHashedBytes = 1 << 20;
    const bool hashed = writes && data.bytes > 0 && data.bytes <= kMostHashedBytes && layout->runs.empty() &&
                        memory.readable(data);
    NumberList& list = reporter.numbers();
    list.add(
        {writes ? 1 : 0, atomic,
         hashed ? std::int64_t(trace::contentHash(fromWord<const void*>(data.begin), std::size_t(data.bytes)))
                : 0});
    if (data.bytes > 0 && offset >= 0) {
        listFileRegions(file, offset, data.bytes, types, list);
    }
    reporter.writeBulk(CheckRecord::Kind::FileAccess, call.mark, std::uint64_t(offset), list.text());
}

} // namespace stopline::preload
