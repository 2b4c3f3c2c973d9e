#include "replay/analyses/explain/results/unpacked_file.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/explain/results/output_files.h"

#include <QDir>
#include <QStorageInfo>

#include <memory>
#include <zlib.h>

namespace stopline::explain {

using namespace Qt::StringLiterals;

UnpackedFile::UnpackedFile(const QString& path, QDeadlineTimer deadline) : m_path(path) {
    if (QFile file(path); file.open(QIODevice::ReadOnly) && file.read(3) == "\x1f\x8b\x08") {
        m_error = unpack(deadline);
        m_path = m_copy.fileName();
    }
}

QString UnpackedFile::unpack(QDeadlineTimer deadline) {
    constexpr int kPieceBytes = 1 << 20;
    const qint64 room = QStorageInfo(QDir::tempPath()).bytesAvailable() / 4;
    const std::unique_ptr<gzFile_s, int (*)(gzFile)> packed(gzopen(toNative(m_path).c_str(), "rbe"), gzclose);
    QByteArray piece(kPieceBytes, '\0');
    bool fits = m_copy.open();
    for (int size = kPieceBytes; fits && size == kPieceBytes;) {
        int status = Z_OK;
        size = gzread(packed.get(), piece.data(), kPieceBytes);
        gzerror(packed.get(), &status);
        if (size < 0 || status != Z_OK) {
            return u"the gzip data is damaged"_s;
        }
        if (deadline.hasExpired()) {
            return kNoTimeForFile;
        }
        fits = m_copy.pos() + size <= room && m_copy.write(piece.constData(), size) == size;
    }
    return fits && m_copy.flush()
               ? QString()
               : u"%1 has no room to unpack it; set TMPDIR to another directory"_s.arg(QDir::tempPath());
}

} // namespace stopline::explain
