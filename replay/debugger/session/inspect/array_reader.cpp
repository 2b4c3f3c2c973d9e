#include "replay/debugger/session/inspect/array_reader.h"

#include "gdbmi/base/process/host_facts.h"
#include "gdbmi/base/process/process_facts.h"
#include "gdbmi/base/process/process_memory.h"
#include "replay/debugger/session/inspect/rank_queries.h"

#include <QTimer>

#include <sys/stat.h>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

constexpr quint64 kWindowBytes = 1U << 19U;

/// A subscript that the layout lists as faster than another one moves further in memory.
bool isTransposed(const ArrayLayout& layout) {
    qint64 widest = 0;
    for (const ArrayLayout::Axis& axis : layout.axes) {
        if (axis.length > 1 && axis.stride != 0) {
            if (std::abs(axis.stride) < widest) {
                return true;
            }
            widest = std::abs(axis.stride);
        }
    }
    return false;
}

/// Names this machine and pid namespace in the same way as the helper does.
QString pidNamespace() {
    const std::string boot = process::bootId();
    const std::uint64_t number = process::ownPidNamespaceNumber();
    if (boot.empty() || number == 0) {
        return {};
    }
    return u"%1 %2"_s.arg(QString::fromStdString(boot)).arg(number);
}

std::optional<QByteArray> readDirectly(qint64 pid, quint64 address, qsizetype size) {
    QByteArray bytes(size, Qt::Uninitialized);
    return pid > 0 && process::readDirectly(pid_t(pid), address, bytes.data(), std::size_t(size))
               ? std::optional(bytes)
               : std::nullopt;
}

Task<QJsonValue> describeInFunction(InspectorApi& inspector, RankId rank, QString function, QString slice) {
    const FrameId frame = co_await inspector.findFrame(rank, function);
    co_return co_await inspector.describeArray(rank, frame, slice);
}

} // namespace

ArrayReader::ArrayReader(InspectorApi& inspector, const QVector<RankId>& ranks, const QString& function,
                         const QString& expression, const OwnSlices& own)
    : m_inspector(inspector) {
    m_requests.start(describe(ranks, function, expression, own), [](const Status&) {});
}

Task<> ArrayReader::describe(QVector<RankId> ranks, QString function, QString expression, OwnSlices own) {
    std::vector<Task<QJsonValue>> requests;
    for (const RankId rank : std::as_const(ranks)) {
        requests.push_back(describeInFunction(m_inspector, rank, function, own.value(rank, expression)));
    }
    const std::vector<Result<QJsonValue>> answers = co_await allOf(requests);
    Descriptions descriptions;
    for (qsizetype i = 0; i < ranks.size(); ++i) {
        descriptions.emplace(ranks[i], answers[std::size_t(i)]);
    }
    // From the event loop, because the owner connects to the signals after the constructor.
    QTimer::singleShot(0, this, [this, descriptions] { plan(descriptions); });
    co_return Unit{};
}

QString ArrayReader::doubtAbout(RankId rank) const {
    const auto found = std::ranges::find(m_doubts, rank, &RankAnswer::rank);
    return found != m_doubts.end() ? found->text : QString();
}

void ArrayReader::plan(const Descriptions& descriptions) {
    const QString here = pidNamespace();
    for (const auto& [rank, description] : descriptions) {
        if (description && description.value().toObject().contains(u"pointer")) {
            const QJsonValue& bare = description.value();
            m_barePointers.push_back({.rank = rank,
                                      .address = quint64(bare[u"pointer"].toInteger()),
                                      .elementBytes = quint64(std::max<qint64>(1, bare[u"size"].toInteger())),
                                      .axis = bare[u"axis"].toInt(),
                                      .first = bare[u"first"].toInteger()});
            m_problems.append({rank, bare[u"problem"].toString(), true});
            continue;
        }
        const Result<ArrayLayout> layout =
            description ? ArrayLayout::fromJson(description.value().toObject()) : description.error();
        if (!layout) {
            m_problems.append({rank, layout.error().text, true});
            continue;
        }
        const qint64 bytes = layout.value().count() * layout.value().size;
        if (m_totalBytes + bytes > kMaxArrayBytes) {
            m_problems.append(
                {rank, u"The ranks together exceed 1 GiB. Take a slice, or fewer ranks."_s, true});
            continue;
        }
        m_totalBytes += bytes;
        const QJsonValue& process = description.value();
        if (const QString doubt = process[u"doubt"].toString(); !doubt.isEmpty()) {
            m_doubts.append({rank, doubt});
        }
        m_sources.push_back({std::make_shared<ArrayData>(rank, layout.value()),
                             process[u"host"].toString() == here ? process[u"pid"].toInteger() : 0});
    }
    readWindow();
}

void ArrayReader::readWindow() {
    while (!m_sources.empty() &&
           m_sources.front().data->count() == m_sources.front().data->layout().count()) {
        m_arrays << m_sources.front().data;
        m_sources.pop_front();
    }
    if (m_sources.empty()) {
        m_done = true;
        emit finished();
        return;
    }
    const ArrayData& data = *m_sources.front().data;
    if (!m_inspector.readable(data.rank())) {
        takeWindow(0, Error{ErrorCode::NotStopped, u"The rank resumed while its array was read."_s});
        return;
    }
    // Aligned windows serve negative strides too. They overlap by one element, which may straddle the border.
    const auto [low, high] = data.layout().blockAround(data.count());
    const quint64 aligned = data.layout().addressOf(data.count()) / kWindowBytes * kWindowBytes;
    // The rows of a matrix that is stored by columns would each pass through all windows.
    const bool isWhole = isTransposed(data.layout()) && high - low <= quint64(kMaxArrayBytes);
    const quint64 from = isWhole ? low : std::max(low, aligned);
    const quint64 to = isWhole ? high : std::min(high, aligned + kWindowBytes + quint64(data.layout().size));
    if (to <= from) {
        takeWindow(0, Error{ErrorCode::Unavailable, u"The slice is outside the address space."_s});
    } else if (const auto bytes = readDirectly(m_sources.front().pid, from, qsizetype(to - from))) {
        takeWindow(from, *bytes);
    } else {
        m_requests.start(m_inspector.readMemory(data.rank(), from, qsizetype(to - from)),
                         std::bind_front(&ArrayReader::takeWindow, this, from));
    }
}

void ArrayReader::takeWindow(quint64 address, const Result<QByteArray>& bytes) {
    QTimer::singleShot(0, this, &ArrayReader::readWindow);
    ArrayData& data = *m_sources.front().data;
    if (!bytes) {
        m_problems.append({data.rank(), bytes.error().text, true});
        m_sources.pop_front();
        return;
    }
    const ArrayLayout& layout = data.layout();
    const qint64 run = layout.runLength();
    const qint64 size = bytes.value().size();
    for (const qint64 count = layout.count(); data.count() < count;) {
        const auto offset = qint64(layout.addressOf(data.count()) - address);
        if (offset < 0 || offset > size - layout.size) {
            break;
        }
        const qint64 elements = std::min(run - data.count() % run, (size - offset) / layout.size);
        data.append(bytes.value().constData() + offset, elements);
        m_readBytes += elements * layout.size;
    }
    emit progressed(int(m_readBytes * 100 / m_totalBytes));
}

} // namespace stopline::replay
