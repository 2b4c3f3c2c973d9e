// The copies that a varied replay keeps of the files of MPI-IO. They are named as in varied_replay.h. A
// directory takes the place of a copy that lacks a write.
#pragma once

#include <cstdint>

namespace stopline::trace::varied {

/// This names a symbolic link beside the copy. MPI_File_open keeps the old contents, which are zeros in the
/// copy.
inline constexpr const char* kOverlaySuffix = ".overlay";
/// This names a file beside the copy, with the rank's writes before its first MPI_File_open.
inline constexpr const char* kEarlierSuffix = ".earlier";
/// This names another such file, with a FileStep for each call.
inline constexpr const char* kStepsSuffix = ".steps";

struct FileStep {
    enum class Kind : std::int64_t {
        Write,
        Epoch, ///< This is a collective open or sync, which orders the writes of different ranks.
        OpenAlone,
    };
    Kind kind = Kind::Write;
    std::int64_t offset = 0;
    std::int64_t bytes = 0;
};

} // namespace stopline::trace::varied
