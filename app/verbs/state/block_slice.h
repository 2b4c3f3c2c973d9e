#pragma once

#include "app/dispatch/context.h"
#include "replay/inspect/array_reader.h"

#include <QString>

namespace stopline::app {

/// "p[0:160]" for a pointer that `reader` has refused for lack of a length. A replay finds its allocation.
/// Without one, the result is the reader's error.
Task<QString> sliceOfBlock(Context& c, const replay::ArrayReader& reader, QString pointer);

} // namespace stopline::app
