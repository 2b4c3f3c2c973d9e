#include "replay/debugger/job/recorder/session_save.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/files/journal_archive.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/model/describe/words.h"
#include "replay/model/recording/recording_reader.h"
#include "replay/model/timeline/background.h"

#include <QFileInfo>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Error saveError(const QString& text) {
    return {ErrorCode::Unavailable, text};
}

} // namespace

SessionSave::~SessionSave() {
    m_cancelled = true;
    if (m_finisher.joinable()) {
        m_finisher.join();
    }
    m_writer.discard();
    if (m_originals) {
        removeLargeOriginals(m_file, *m_originals);
    }
}

void SessionSave::start(const Target& target) {
    const QString& file = target.file;
    m_file = file;
    m_isSameRun = target.isSameRun;
    if (const Status usable = checkRecordingName(file); !usable) {
        fail(usable.error().text + u". Choose another name"_s);
    } else if (!target.isReserved && m_name.emplace(file, RecordingName::Choice::Exact).isTaken()) {
        fail(u"another run is using that name. Choose another one"_s);
    } else if (const std::string wrong = m_writer.open(QFile::encodeName(file).toStdString());
               !wrong.empty()) {
        fail(fromNative(wrong));
    } else {
        m_originals = largeOriginalsBeside(file);
        begin();
    }
}

QString SessionSave::add(ChunkType type, std::int32_t rank, std::string_view bytes, std::uint64_t position) {
    if (m_cancelled) {
        return u"saving was cancelled"_s;
    }
    return m_writer.add(type, rank, bytes, position) ? QString() : whyUnwritten();
}

QString SessionSave::whyUnwritten() const {
    return u"it cannot be written (%1)"_s.arg(
        qt_error_string(m_writer.fault() != 0 ? m_writer.fault() : EFBIG));
}

void SessionSave::keepOriginalsOf(const QByteArray& journal) {
    m_newOriginals = largeOriginalsIn(journal);
    if (!m_newOriginals.isEmpty()) {
        const QString remark = tr("The original contents of large files are in %1.files. Keep that directory "
                                  "beside the recording.")
                                   .arg(m_file);
        QMetaObject::invokeMethod(
            this, [this, remark] { emit said(remark); }, Qt::QueuedConnection);
    }
}

void SessionSave::fail(const QString& why) {
    if (!std::exchange(m_over, true)) {
        m_name.reset();
        emit finished(saveError(u"%1 is not saved: %2"_s.arg(m_file, why)));
    }
}

void SessionSave::finishWith(const std::function<Result<FileFields>()>& work, bool signs,
                             const QString& contents) {
    emit progressed(tr("Saving: completing the file"));
    m_finisher = inBackground([this, work, signs, contents] {
        const Result<FileFields> end = work();
        const QString why = end ? seal(end.value(), signs) : end.error().text;
        if (why.isEmpty()) {
            removeLargeOriginals(m_file, m_newOriginals);
            m_originals.reset();
        }
        const auto deliver = [this, why, contents] {
            if (!m_notice.isEmpty()) {
                emit said(m_notice);
            }
            if (!why.isEmpty()) {
                fail(why);
            } else if (!std::exchange(m_over, true)) {
                m_name.reset();
                emit finished(u"(%1)%2"_s.arg(bytesText(m_writer.bytesWritten()), contents));
            }
        };
        QMetaObject::invokeMethod(this, deliver, Qt::QueuedConnection);
    });
}

QString SessionSave::seal(FileFields end, bool signs) {
    if (m_writer.fault() != 0) {
        return whyUnwritten();
    }
    m_writer.releaseReserve();
    RecordingFile written;
    const bool readable = readRecordingFile(m_writer.partName(), written, BlocksIn::Skipped).empty();
    end["seal"] = signs && readable ? sealOf(written) : std::string();
    if (QString why = add(ChunkType::End, -1, encodeFileFields(end)); !why.isEmpty()) {
        return why;
    }
    if (!m_isSameRun) {
        const Result<QString> setAside = setAsideEarlierRecording(m_file, m_newOriginals);
        if (!setAside) {
            return setAside.error().text;
        }
        m_notice = setAside.value();
    }
    return fromNative(m_writer.finish());
}

RecordingCopy::RecordingCopy(QString original, std::string seal, bool isOwn, std::string places)
    : m_original(std::move(original)), m_seal(std::move(seal)), m_isOwn(isOwn), m_places(std::move(places)) {}

void RecordingCopy::begin() {
    const auto copy = [this, original = m_original, seal = m_seal, isOwn = m_isOwn,
                       places = m_places]() -> Result<FileFields> {
        const std::string path = QFile::encodeName(original).toStdString();
        RecordingFile file;
        if (!readRecordingFile(path, file, BlocksIn::File).empty() || file.seal != seal ||
            (isOwn && !isOwnRecording(original, file))) {
            return saveError(u"%1 has been replaced since it was opened"_s.arg(original));
        }
        const QByteArray journal = QByteArray::fromStdString(file.fileJournal);
        shareLargeOriginals(journal, original, this->file());
        keepOriginalsOf(journal);
        FileFields end;
        QString why;
        const std::string unread = forEachChunk(path, [&](const ChunkHeader& header, std::string_view bytes) {
            if (const auto type = ChunkType(header.type); type == ChunkType::End) {
                end = decodeFileFields(bytes);
            } else if (type != ChunkType::Places && why.isEmpty()) {
                why = add(type, header.rank, bytes, header.position);
            }
        });
        if (!file.problems.empty()) {
            end["lost"] = "it is a copy of a damaged or unfinished recording";
        }
        if (why.isEmpty()) {
            why = unread.empty() ? add(ChunkType::Places, -1, places) : fromNative(unread);
        }
        return why.isEmpty() ? Result<FileFields>(end) : saveError(why);
    };
    finishWith(copy, m_isOwn, {});
}

} // namespace stopline::replay
