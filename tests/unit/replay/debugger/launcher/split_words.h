#pragma once

#include "replay/debugger/launcher/launcher.h"

#include <wordexp.h>

namespace stopline::agent {

/// The words of a command line as a POSIX shell splits it. No command is run.
inline Result<QStringList> splitWords(const QString& text) {
    wordexp_t found{};
    if (::wordexp(text.toUtf8().constData(), &found, WRDE_NOCMD) != 0) {
        return Error{ErrorCode::BadAnswer, QStringLiteral("A shell rejects: %1").arg(text)};
    }
    QStringList words;
    for (std::size_t i = 0; i < found.we_wordc; ++i) {
        words << QString::fromUtf8(found.we_wordv[i]);
    }
    ::wordfree(&found);
    return words;
}

} // namespace stopline::agent
