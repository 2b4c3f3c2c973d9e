// The copies that a varied replay keeps of the files of MPI-IO. They are named as in varied_replay.h. A
// directory takes the place of a copy that lacks a write.
#pragma once

namespace stopline::trace::varied {

/// A symbolic link beside the copy. MPI_File_open keeps the old contents, which are zeros in the copy.
inline constexpr const char* kOverlaySuffix = ".overlay";

} // namespace stopline::trace::varied
