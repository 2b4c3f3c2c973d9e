#include "replay/debugger/job/clients/seek_client.h"

#include "gdbmi/gdb/gdb_libraries.h"
#include "replay/debugger/job/clients/rank_debug_build.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/model/describe/words.h"
#include "replay/model/symbols/code_owner.h"
#include "replay/protocol/question_protocol.h"
#include "replay/protocol/search_requests.h"
#include "replay/protocol/verify_protocol.h"
#include "replay/protocol/wire.h"

#include <QFile>
#include <QTimer>

namespace stopline::replay {

using agent::DataHeader;

namespace {

seek::Answer failedAnswer(const char* why) {
    seek::Answer answer;
    answer.error = why;
    return answer;
}

} // namespace

SeekClient::SeekClient(RankProcess& live) : QObject(&live), m_live(live) {
    connect(live.link(), &agent::AgentLink::dataReceived, this, &SeekClient::onData);
    connect(live.link(), &agent::AgentLink::closed, this, &SeekClient::failAll);
}

void SeekClient::ask(seek::Query query, Handler handler) {
    const QVector<mi::Library> libraries = m_live.libraries();
    // A script's packages may have debug information, but are not the user's code.
    const bool python = runsPython(*m_live.gdb()) || hasMpi4py(libraries);
    for (const mi::Library& library : libraries) {
        if (!mi::isRuntimeLibrary(library.path) &&
            (!python || ownerOfModule(library.path) == CodeOwner::User)) {
            query.libraries.push_back(QFile::encodeName(library.path).toStdString());
        }
    }
    m_live.debugBuild().route(query);
    if (query.is<seek::CheckpointRequest, seek::AddressRequest, seek::EvaluateRequest>()) {
        cancelScans(); // the seeker answers in order, and a command waits for these
    }
    m_open[++m_asked] = std::move(handler);
    if (!query.is<verify::Request, verify::CancelRequest>()) {
        m_lastSearch = m_asked;
    }
    if (query.is<seek::VisitRequest, seek::CountRequest, seek::WhyRequest, seek::WriteRequest,
                 seek::WalkRequest, seek::PythonStacksRequest>()) {
        m_lastScan = m_asked;
    }
    if (m_live.link()->connected()) {
        m_live.link()->sendData({DataHeader::Kind::Query, m_asked}, wire::encode(query));
    } else {
        QTimer::singleShot(0, this, &SeekClient::failAll);
    }
}

void SeekClient::cancelScans() {
    if (const quint64 scan = std::exchange(m_lastScan, 0); m_open.contains(scan)) {
        m_live.link()->sendData({DataHeader::Kind::CancelQueries, scan}, {});
    }
}

void SeekClient::cancel() {
    m_lastScan = 0;
    if (!m_open.empty()) {
        m_live.link()->sendData({DataHeader::Kind::CancelQueries, m_asked}, {});
    }
}

void SeekClient::onData(DataHeader header, const QByteArray& bytes) {
    if (header.kind == DataHeader::Kind::QueryProgress) {
        emit progressed(tr("searching rank %1 %2").arg(rankText(m_live.rank()), QString::fromUtf8(bytes)));
    } else if (header.kind == DataHeader::Kind::PartialAnswer && m_open.contains(header.value)) {
        if (const auto answer = wire::decode<seek::Answer>({bytes.constData(), std::size_t(bytes.size())})) {
            const Handler handler = m_open[header.value];
            handler(*answer);
        }
    } else if (header.kind == DataHeader::Kind::Answer && m_open.contains(header.value)) {
        m_open.extract(header.value)
            .mapped()(wire::decode<seek::Answer>({bytes.constData(), std::size_t(bytes.size())})
                          .value_or(failedAnswer("sent an answer that cannot be read")));
    }
}

void SeekClient::failAll() {
    for (const auto& [number, handler] : std::exchange(m_open, {})) {
        handler(failedAnswer("lost its checkpoints when its job ended"));
    }
}

} // namespace stopline::replay
