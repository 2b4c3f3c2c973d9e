#pragma once

#include "replay/debugger/files/own_output.h"
#include "replay/model/output/output_file.h"

namespace stopline::replay {

/// `fill` returns false if a write has failed or the user has cancelled.
[[nodiscard]] inline Status writeExportFile(const QString& path, const OutputKind& kind,
                                            const OutputFiller& fill) {
    const Status written = writeOutput(path, kind, fill);
    if (written) {
        noteExportedFile(path);
        return Unit{};
    }
    const Error& error = written.error();
    return Error{error.code, error.code == ErrorCode::Cancelled
                                 ? QStringLiteral("The export was cancelled.")
                                 : QStringLiteral("Cannot write %1: %2.").arg(path, error.text)};
}

} // namespace stopline::replay
