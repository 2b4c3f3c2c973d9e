// How the file of --transcript is told from the user's other files.
#pragma once

#include "replay/model/output/output_kind.h"

namespace stopline::app {

extern const replay::OutputKind kTranscriptOutput;

/// Returns the line that a transcript needs before its first one to be recognised. It is empty if that line
/// is a verb or a JSON answer, as it is for most scripts.
[[nodiscard]] QByteArray transcriptTitleBefore(const QByteArray& firstLine);

} // namespace stopline::app
