// Separates a checkpoint from the descriptors that a fork shares with the live rank.
#pragma once

namespace stopline::preload {

/// Call it before the fork: the live rank goes on reading at once.
void noteDescriptorOffsets();
/// Opens the files that a replay reads itself again, read-only. Disconnects all other descriptors, so that
/// the checkpoint holds no lock and no deleted file, and no peer misses an end of file.
bool detachDescriptors();

/// A disconnected descriptor discards output. Its input is only in the data log, if anywhere.
long openDisconnected();
bool disconnect(int descriptor);
[[nodiscard]] bool isDisconnected(long descriptor);

} // namespace stopline::preload
