#include "replay/debugger/job/clients/peeker.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/statements.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "replay/debugger/job/deferred_gdb.h"
#include "replay/debugger/job/frames/python_frames.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/protocol/wire.h"

#include <QTimer>

namespace stopline::replay {

namespace {

QVector<mi::Frame> framesOfPeek(const peek::Answer& answer) {
    QVector<mi::Frame> frames;
    for (const peek::Frame& one : answer.frames) {
        const QString file = fromNative(one.file);
        frames.append({-1, one.address,
                       one.function.empty() ? QStringLiteral("??") : fromNative(one.function), file, file,
                       debuginfo::isLibrarySource(one.file) ? file : fromNative(one.library), one.line});
    }
    return frames;
}

} // namespace

bool Peeker::spares(const RankProcess& process, const RankTable& ranks) {
    const RankProcess* live = ranks.live(process.rank());
    return live != nullptr && live->tracer() != nullptr && process.stopped() && process.lacksGdb() &&
           !runsPython(*process.gdb());
}

Peeker::Peeker(RankProcess& process, RankProcess& live)
    : QObject(&process), m_process(process), m_live(&live) {
    connect(live.link(), &agent::AgentLink::dataReceived, this,
            [this](agent::DataHeader header, const QByteArray& bytes) {
                if (header.kind == agent::DataHeader::Kind::Peek && m_open.contains(header.value)) {
                    m_open.extract(header.value).mapped()(*decode(bytes));
                }
            });
    connect(live.link(), &agent::AgentLink::closed, this, &Peeker::forgetStop);
    connect(&process, &RankProcess::phaseChanged, this, [this] {
        if (!m_process.stopped()) {
            forgetStop();
        }
    });
}

std::shared_ptr<const Peeker::Reply> Peeker::decode(const QByteArray& bytes) {
    static std::pair<QByteArray, std::shared_ptr<const Reply>> last;
    if (!last.second || last.first != bytes) {
        const auto answer = wire::decode<peek::Answer>(bytes.toStdString()).value_or(peek::Answer());
        last = {bytes, std::make_shared<const Reply>(Reply{answer, framesOfPeek(answer)})};
    }
    return last.second;
}

void Peeker::forgetStop() {
    m_frames.clear();
    for (const auto& open : std::exchange(m_open, {})) {
        QTimer::singleShot(0, this, [handler = open.second] { handler({}); });
    }
}

quint64 Peeker::awaitedAddress() const {
    const DeferredGdb* deferred = m_process.deferredGdb();
    return deferred != nullptr ? deferred->stopAddress() : 0;
}

void Peeker::ask(peek::Request request, const AnswerHandler& handler) {
    // The agent must not touch a process to which gdb may be attaching.
    if (!m_live || !m_live->link()->connected() || !m_process.stopped() ||
        (request.registers.empty() && !m_process.lacksGdb())) {
        QTimer::singleShot(0, this, [handler] { handler({}); });
        return;
    }
    send(std::move(request), handler);
}

void Peeker::stackAtReport(const std::function<void(const QVector<mi::Frame>&)>& handler) {
    send({}, [handler](const Reply& reply) { handler(reply.frames); });
}

void Peeker::send(peek::Request request, const AnswerHandler& handler) {
    const quint64 number = m_live->nextPeekNumber();
    m_open[number] = handler;
    request.pid = m_process.tracedByAgent() ? 0 : int(m_process.view().pid);
    request.firstAddress = awaitedAddress();
    m_live->link()->sendData({agent::DataHeader::Kind::Peek, number}, wire::encode(request));
}

void Peeker::frames(const std::function<void(const QVector<mi::Frame>&)>& handler) {
    if (!m_process.lacksGdb()) {
        const auto unwind = [this, handler](const Result<QJsonValue>& state) {
            peek::Request request;
            for (const QJsonValue word : state ? state.value().toArray() : QJsonArray()) {
                request.registers.push_back(word.toString().toULongLong(nullptr, 16));
            }
            m_process.gdb()->readNumber(QStringLiteral("$pc"), m_process.thread(), 0,
                                        [this, request, handler](const Result<quint64>& pc) mutable {
                                            request.registers.push_back(pc ? pc.value() : 0);
                                            ask(request,
                                                [handler](const Reply& reply) { handler(reply.frames); });
                                        });
        };
        mi::callHelper(*m_process.gdb(), {m_process.thread(), 0}, "reverse.registers", {}, unwind);
    } else if (const auto known = m_frames.find(awaitedAddress()); known != m_frames.end()) {
        QTimer::singleShot(0, this, [handler, found = known->second] { handler(found); });
    } else {
        ask({}, [this, handler, address = awaitedAddress()](const Reply& reply) {
            if (!reply.frames.isEmpty()) {
                m_frames[address] = reply.frames;
            }
            handler(reply.frames);
        });
    }
}

void Peeker::stack(const mi::GdbSession::Handler<QVector<mi::Frame>>& handler) {
    constexpr int kMostFrames = 256;
    frames([this, handler](const QVector<mi::Frame>& found) {
        if (!m_process.stopped()) {
            handler(Error{ErrorCode::Cancelled, tr("The program was resumed.")});
        } else if (found.isEmpty()) {
            readSourceStack(&m_process, m_process.thread(), kMostFrames, handler);
        } else {
            handler(found);
        }
    });
}

void Peeker::value(const QString& function, const QString& expression,
                   const std::function<void(const peek::Answer&)>& handler) {
    frames([=, this](const QVector<mi::Frame>& found) {
        const auto named = std::ranges::find(found, function, &mi::Frame::function);
        const mi::Frame* frame = named != found.end() ? &*named : innermostUserFrame(found);
        // `function` is gdb's name, which may spell the scope or the template arguments in another way.
        const QString bare = function.section(u'<', 0, 0).section(u'(', 0, 0).section(u':', -1);
        const auto isSimilar = [&bare](const mi::Frame& one) {
            return one.line > 0 && one.function.contains(bare);
        };
        const bool doubtful =
            !function.isEmpty() && named == found.end() && std::ranges::any_of(found, isSimilar);
        frame == nullptr || doubtful
            ? handler({})
            : ask({.expression = expression.toStdString(), .frame = quint64(frame - found.data())},
                  [handler](const Reply& reply) { handler(reply.answer); });
    });
}

} // namespace stopline::replay
