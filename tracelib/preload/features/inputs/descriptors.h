// Separates a checkpoint from the descriptors that a fork shares with the live rank.
#pragma once

#include "tracelib/format/control/checkpoint_control.h"

namespace stopline::preload {

/// Call it in the live rank after it has forked the checkpoint of this slot. Pass null if it has not forked.
void noteSharedDescriptors(const trace::CheckpointSlot* slot);
/// Waits until the newest checkpoint has detached its descriptors. Before that, closing a file would neither
/// release its flock() lock nor let it be executed.
void awaitOwnDescriptors();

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
