// A replay cannot ask MPI about a datatype, so this follows the calls that construct them.
#pragma once

#include "tracelib/preload/base/pool.h"
#include "tracelib/preload/rank/mpi/call.h"

#include <string_view>

namespace stopline::preload {

/// Keeps the layout of each constructed type. MpiFileCopies owns it.
class ReplayedTypes {
  public:
    /// An id stays valid after MPI_Type_free. Zero stands for an unknown type.
    using Id = std::size_t;
    struct Stretch {
        std::int64_t offset;
        std::int64_t bytes;
    };

    /// Call it after a successful call, whose `name` lacks "MPI_Type_" and "_c".
    void note(std::string_view name, const LoggedCall& call);
    [[nodiscard]] Id find(Word handle);
    [[nodiscard]] Id basic(std::int64_t size);
    [[nodiscard]] std::int64_t sizeOf(Id type) { return type != 0 ? m_types[type].size : 0; }
    /// Returns the contiguous bytes from a position in the packed data of consecutive elements, which have a
    /// size.
    [[nodiscard]] Stretch locate(Id type, std::int64_t position);

  private:
    struct Block {
        Id type = 0;
        std::int64_t offset = 0;
        std::int64_t count = 0;
        std::int64_t stride = 0;
        std::int64_t position = 0; ///< This is the position in the packed element.
    };
    struct Type {
        std::int64_t size = 0;
        std::int64_t lower = 0;
        std::int64_t upper = 0;
        std::int64_t alignment = 1;
        bool isResized = false;
        std::size_t firstBlock = 0;
        std::size_t blocks = 0; ///< Zero means that the data is contiguous from offset 0.
    };
    struct Name {
        Word handle;
        Id type;
    };

    [[nodiscard]] std::int64_t extentOf(Id type) {
        return type != 0 ? m_types[type].upper - m_types[type].lower : 0;
    }
    Id add(const Type& type);
    bool append(Type& type, Block block);
    Id repeated(const Block& block);
    Id resized(Id type, std::int64_t lower, std::int64_t extent);
    Id listed(std::string_view name, const LoggedCall& call);
    Id subarray(const LoggedCall& call);
    Id construct(std::string_view name, const LoggedCall& call);
    void setName(Word handle, Id type);
    Stretch locateIn(const Block& block, std::int64_t position);

    Pool<Type, 2> m_types;
    Pool<Block, 2> m_blocks;
    Pool<Name, 2> m_names;
    std::size_t m_lastType = 0;
    std::size_t m_blockCount = 0;
    std::size_t m_nameCount = 0;
};

} // namespace stopline::preload
