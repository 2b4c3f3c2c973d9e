#include "replay/debugger/job/history/extracted_file.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/protocol/positional.h"

#include <QFile>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

QString copyExtractedImage(const ExtractedFile::Image& image, const ExtractedFile::AddChunk& add) {
    constexpr std::uint64_t kChunkBytes = std::uint64_t{1} << 20;
    QFile source(image.source);
    if (!source.open(QIODevice::ReadOnly | QIODevice::Unbuffered)) {
        return u"%1 cannot be read (%2)"_s.arg(image.source, source.errorString());
    }
    std::uint64_t position = 0;
    for (const agent::ImageRange& piece : image.pieces) {
        source.seek(qint64(piece.begin));
        for (std::uint64_t left = piece.bytes(); left > 0;) {
            const QByteArray bytes = source.read(qint64(std::min(left, kChunkBytes)));
            const std::string_view view(bytes.constData(), std::size_t(bytes.size()));
            const QString why = view.empty() ? u"%1 is cut off"_s.arg(image.source)
                                             : add(ChunkType::ImageData, image.rank, view, position);
            if (!why.isEmpty()) {
                return why;
            }
            position += view.size();
            left -= view.size();
        }
    }
    return add(ChunkType::ImageEnd, image.rank, positional::encode(image.description),
               image.description.checkpoint.event);
}

} // namespace

Result<FileFields> ExtractedFile::write(const AddChunk& add) const {
    FileFields end{{"lost", "it is a part of an unfinished recording"}};
    QString why;
    const std::string unread =
        forEachChunk(toNative(recording), [&](const ChunkHeader& header, std::string_view bytes) {
            const auto type = ChunkType(header.type);
            const bool isReplaced =
                type == ChunkType::ImageData || type == ChunkType::ImageEnd || type == ChunkType::Save;
            if (type == ChunkType::End) {
                end = decodeFileFields(bytes);
            } else if (!isReplaced && why.isEmpty()) {
                why = add(type, header.rank, bytes, header.position);
            }
        });
    if (why.isEmpty()) {
        why = unread.empty() ? add(ChunkType::Save, -1, encodeSaveRecord(save), 0) : fromNative(unread);
    }
    for (const Image& image : images) {
        why = why.isEmpty() ? copyExtractedImage(image, add) : why;
    }
    if (!why.isEmpty()) {
        return Error{ErrorCode::Unavailable, why};
    }
    return end;
}

} // namespace stopline::replay
