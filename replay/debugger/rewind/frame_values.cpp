#include "replay/debugger/rewind/frame_values.h"
#include "gdbmi/gdb/gdb_requests.h"
#include "gdbmi/source/source_file.h"
#include "replay/debugger/job/countdown.h"
#include "replay/debugger/job/frames/user_frames.h"
#include "replay/debugger/rewind/arrival_check.h"

#include <QJsonArray>
#include <QJsonObject>

namespace stopline::replay {

namespace {

void readScalars(RankProcess& rank, const mi::Frame& frame, const mi::GdbSession::Handler<std::map<QString, QString>>& handler) {
    if (!source::isFortranFile(frame.file.toStdString())) {
        rank.gdb()->scalars(rank.thread(), frame.level, handler);
        return;
    }
    mi::callHelper(*rank.gdb(), {rank.thread(), frame.level}, "scalars.of_frame", {}, [handler](const Result<QJsonValue>& reply) {
        if (!reply) {
            handler(reply.error());
            return;
        }
        const QJsonObject listed = reply.value().toObject();
        std::map<QString, QString> values;
        for (const QString& name : listed.keys()) {
            values[name] = listed[name].toString();
        }
        handler(values);
    });
}

} // namespace

void readFrameValues(RankProcess* rank, const QVector<mi::Frame>& frames, std::function<void(FrameValues)> done) {
    constexpr int kFrames = 4; // as far out as the counter of the loop around a call may well be
    const auto read = std::make_shared<std::optional<FrameValues>>(std::in_place);
    const Countdown answered([read, done = std::move(done)] { done(read->value_or(FrameValues())); });
    const int inlined = int(frames.size()) - depthOf(frames); // gdb may hide those at another visit
    int number = 0;
    for (const mi::Frame& frame : frames) {
        if (frame.line <= 0 || isLibraryFrame(frame) || number == kFrames) {
            continue;
        }
        answered.begin();
        const int own = frame.level < inlined ? frame.level - inlined : number++;
        readScalars(*rank, frame, [read, answered, own](const auto& values) {
            if (values && *read) {
                for (const auto& [name, value] : values.value()) {
                    (**read)[{own, name.toStdString()}] = value.toStdString();
                }
            } else if (!values && values.error().code != ErrorCode::GdbError) {
                read->reset(); // it goes on, or its gdb is gone
            }
            answered();
        });
    }
    answered();
}

bool VisitSearch::look(int ordinal, const FrameValues& wanted, const FrameValues& found) {
    std::set<FrameVariable> different;
    bool onlyGarbage = true;
    for (const auto& [name, value] : wanted) {
        const auto it = found.find(name);
        if (it != found.end() && it->second == value) {
            continue;
        }
        different.insert(name);
        const auto before = m_values.find(name);
        onlyGarbage = onlyGarbage && it != found.end() && m_different.count(name) != 0 && before != m_values.end() &&
                      before->second == it->second;
    }
    const bool first = m_best == 0;
    const int score = int(wanted.size()) - int(different.size());
    if (score > m_bestScore) {
        m_bestScore = score;
        m_best = ordinal;
        m_bestCount = 1;
    } else if (score == m_bestScore) {
        ++m_bestCount;
    }
    const bool fewer = different.size() < m_different.size();
    std::set<FrameVariable> still;
    for (const FrameVariable& name : different) {
        if (first || m_different.count(name) != 0) {
            still.insert(name);
        }
    }
    m_different = std::move(still);
    m_values = found;
    m_isExact = different.empty();
    return m_isExact || (!first && onlyGarbage && fewer);
}

std::optional<int> VisitSearch::best() const {
    return m_best > 0 ? std::optional(m_best) : std::nullopt;
}

} // namespace stopline::replay
