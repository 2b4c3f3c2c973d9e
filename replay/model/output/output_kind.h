// The kinds of files that Stopline writes, and how an existing file is recognised as one of them.
#pragma once

#include <QByteArray>
#include <QStringView>

namespace stopline::replay {

/// The beginning and the end of a file. They overlap in a short one.
struct OutputSample {
    QByteArray head;
    QByteArray tail;
};

struct OutputKind {
    QStringView name; ///< The name completes the message "it exists and is no ...".
    /// It must accept the files of all releases.
    bool (*recognises)(const OutputSample&);
};

extern const OutputKind kHtmlOutput;
extern const OutputKind kSarifOutput;
extern const OutputKind kTextReportOutput; ///< This kind covers findings, a chain or an explanation.
extern const OutputKind kChromeOutput;
extern const OutputKind kDebugLogOutput;
extern const OutputKind kPictureOutput;
extern const OutputKind kNpyOutput;
extern const OutputKind kCsvOutput;
/// A file in a temporary folder of Stopline's own. Any contents are replaced.
extern const OutputKind kScratchOutput;

} // namespace stopline::replay
