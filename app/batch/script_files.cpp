#include "app/batch/script_files.h"

#include "app/batch/transcript_kind.h"
#include "app/dispatch/script_text.h"
#include "replay/model/output/output_file.h"

namespace stopline::app {

std::optional<QString> readScript(const QString& path, QString& error) {
    QFile file(path);
    const bool open = path == QLatin1StringView("-") ? file.open(stdin, QIODevice::ReadOnly)
                                                     : file.open(QIODevice::ReadOnly);
    if (!open) {
        error = QStringLiteral("The script %1 cannot be read: %2.").arg(path, file.errorString());
        return std::nullopt;
    }
    return decodeScript(file.readAll());
}

QString TextSink::openTranscript(const QString& path) {
    if (path.isEmpty()) {
        return {};
    }
    const Result<int> descriptor = replay::openGrowingOutput(path, kTranscriptOutput);
    if (!descriptor || !m_transcript.open(descriptor.value(), QIODevice::WriteOnly, QFileDevice::AutoCloseHandle)) {
        return QStringLiteral("The transcript %1 cannot be written: %2.")
            .arg(path, descriptor ? m_transcript.errorString() : descriptor.error().text);
    }
    m_path = path;
    m_isAtStart = !replay::isOutputStream(path);
    return {};
}

void TextSink::write(std::FILE* stream, const QString& line) {
    const QByteArray bytes = line.toUtf8() + '\n';
    std::fwrite(bytes.constData(), 1, static_cast<std::size_t>(bytes.size()), stream);
    std::fflush(stream);
    const QByteArray title = std::exchange(m_isAtStart, false) ? transcriptTitleBefore(bytes) : QByteArray();
    if (m_transcript.isOpen() && (m_transcript.write(title + bytes) < 0 || !m_transcript.flush())) {
        std::fprintf(stderr, "stopline: The transcript %s is incomplete: %s.\n", qPrintable(m_path),
                     qPrintable(m_transcript.errorString()));
        m_transcript.close();
    }
}

} // namespace stopline::app
