#include "replay/debugger/job/recorder/image_transfer.h"

#include "gdbmi/base/native/native_text.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/model/recording/recording_writer.h"
#include "replay/protocol/wire.h"

#include <QFileInfo>
#include <QUuid>

namespace stopline::replay {

namespace {

constexpr int kImagePatienceMs = 60'000;

} // namespace

ImageTransfer::ImageTransfer(RankId rank, agent::AgentLink& link, FlightFile file,
                             flight::SaveRequest request, bool direct)
    : m_rank(rank), m_link(&link), m_file(std::move(file)), m_direct(direct && m_file.writer != nullptr) {
    m_patience.setSingleShot(true);
    m_patience.callOnTimeout(
        this, [this] { finish(Outcome::AgentLost, tr("its agent or its disk does not answer")); });
    m_patience.start(kImagePatienceMs);
    connect(&link, &agent::AgentLink::dataReceived, this, &ImageTransfer::onData);
    connect(&link, &agent::AgentLink::closed, this,
            [this] { finish(Outcome::AgentLost, tr("its agent was ended")); });
    request.keyName = newImageKeyName();
    request.key = imageKeyOf(request.keyName);
    link.requestRewind(request);
}

void ImageTransfer::onData(agent::DataHeader header, const QByteArray& bytes) {
    using Kind = agent::DataHeader::Kind;
    const std::string_view view(bytes.constData(), std::size_t(bytes.size()));
    if (m_finished) {
        return;
    }
    const auto advance = [this](std::uint64_t stored) {
        if (stored > m_stored) {
            m_stored = stored;
            m_patience.start(kImagePatienceMs);
            emit advanced();
        }
    };
    if (header.kind == Kind::ImageSize) {
        onSize(header.value);
    } else if (header.kind == Kind::ImageProgress && m_space) {
        advance(std::min(header.value, m_space->bytes));
    } else if (header.kind == Kind::ImageData) {
        m_wasSent = true;
        freeSpace();
        if (const QString why = m_file.add(ChunkType::ImageData, m_rank, view, header.value);
            !why.isEmpty()) {
            finish(Outcome::Unwritten, why);
        } else {
            advance(header.value + view.size());
        }
    } else if (header.kind == Kind::ImageEnd) {
        advance(m_space ? m_space->bytes : m_stored);
        const QString why = m_file.add(ChunkType::ImageEnd, m_rank, view, header.value);
        finish(why.isEmpty() ? Outcome::Stored : Outcome::Unwritten, why);
    } else if (header.kind == Kind::NoImage) {
        finish(Outcome::Refused, fromNative(std::string(view)));
    } else if (header.kind == Kind::ImageUnwritten && m_space) {
        finish(Outcome::Unwritten, m_file.whyNoRoom(0, int(header.value)));
    }
}

void ImageTransfer::onSize(std::uint64_t bytes) {
    flight::WriteRequest request;
    if (m_direct) {
        const std::uint64_t pending = othersPendingBytes ? othersPendingBytes() : 0;
        if (const QString why = m_file.whyNoRoom(bytes + pending, 0); !why.isEmpty()) {
            finish(Outcome::Unwritten, why);
            return;
        }
        const std::string mark = QUuid::createUuid().toRfc4122().toStdString();
        m_space = m_file.writer->addImageSpace(m_rank.value(), bytes, mark);
        if (!m_space) {
            finish(Outcome::Unwritten, m_file.whyNoRoom(0, m_file.writer->fault()));
            return;
        }
        request = {.path = toNative(QFileInfo(fromNative(m_file.writer->partName())).absoluteFilePath()),
                   .offset = m_space->offset,
                   .mark = mark,
                   .markOffset = m_space->markOffset};
    }
    m_patience.start(kImagePatienceMs);
    m_link->requestRewind(request);
}

void ImageTransfer::freeSpace() {
    if (const std::optional<ImageSpace> space = std::exchange(m_space, std::nullopt)) {
        m_file.writer->freeImageSpace(*space);
    }
}

void ImageTransfer::finish(Outcome outcome, const QString& why) {
    if (std::exchange(m_finished, true)) {
        return;
    }
    m_patience.stop();
    if (outcome != Outcome::Stored) {
        freeSpace();
        m_stored = 0;
    }
    emit finished(outcome, why);
}

} // namespace stopline::replay
