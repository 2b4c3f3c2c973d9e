#include "app/batch/transcript_kind.h"

#include "app/dispatch/script_line.h"
#include "app/verbs/verbs.h"

#include <QRegularExpression>

namespace stopline::app {

using namespace Qt::StringLiterals;

namespace {

constexpr QByteArrayView kTranscriptTitle = "# Stopline transcript\n";

bool isEchoedVerb(const QByteArray& line) {
    constexpr QByteArrayView kEcho = "> ";
    return line.startsWith(kEcho) &&
           parseScriptLine(standardCommands(), QString::fromUtf8(line.mid(kEcho.size())), false).ok();
}

bool isJsonAnswer(const QByteArray& line) {
    const QRegularExpression start(uR"(\A\{"command":"([^"\\]|\\.)*+","data":\{)"_s);
    return start.match(QString::fromUtf8(line)).hasMatch(); // the sample may end within a long line
}

bool isTranscript(const replay::OutputSample& file) {
    const QByteArrayList lines = file.head.split('\n');
    const QRegularExpression opening(uR"(\ARecording of \d+ ranks?\b)"_s);
    const bool opensRecording = opening.match(QString::fromUtf8(lines.first())).hasMatch();
    return file.head.startsWith(kTranscriptTitle) || isJsonAnswer(lines.first()) ||
           isEchoedVerb(lines.first()) || (opensRecording && std::ranges::any_of(lines, isEchoedVerb));
}

} // namespace

const replay::OutputKind kTranscriptOutput{u"transcript of Stopline", isTranscript};

QByteArray transcriptTitleBefore(const QByteArray& firstLine) {
    return isTranscript({.head = firstLine, .tail = {}}) ? QByteArray() : kTranscriptTitle.toByteArray();
}

} // namespace stopline::app
