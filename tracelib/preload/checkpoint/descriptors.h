// Separates a checkpoint from the descriptors that a fork shares with the live rank.
#pragma once

namespace stopline::preload {

/// Opens regular files again, so that the checkpoint holds none of the live rank's locks, and disconnects all
/// other descriptors, so that no peer misses an end of file. files/past.h makes the regular files private
/// later.
bool detachDescriptors();
/// A disconnected descriptor discards output. Its input is unknown.
[[nodiscard]] bool isDisconnected(long descriptor);

} // namespace stopline::preload
