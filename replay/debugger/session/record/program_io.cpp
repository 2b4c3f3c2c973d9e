#include "replay/debugger/session/record/program_io.h"

#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/model/describe/words.h"

#include <QByteArrayView>

#include <algorithm>
#include <cstring>

namespace stopline::replay {

namespace {

constexpr qsizetype kKeptOutput = 16 << 20;    ///< bytes of a rank's output that can be looked at
constexpr qsizetype kComparedOutput = 1 << 20; ///< bytes from the start that a replay is compared with

} // namespace

ProgramIo::ProgramIo(Core& core, CurrentRecording& recording)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices),
      m_transcript(recording.execution().io), m_order(recording.execution().places.outputOrder),
      m_job(core.job) {
    QObject::connect(&core.job, &JobScope::beginning, [this](const JobStart& how) {
        if (how.replay) {
            m_transcript.recorded = longestStreams();
        }
    });
}

QByteArray ProgramIo::output(RankId rank) const {
    const auto it = m_transcript.outputs.find(rank.value());
    return it == m_transcript.outputs.end() ? QByteArray() : it->second;
}

void ProgramIo::noteOrder(int rank, qsizetype bytes) {
    constexpr std::ptrdiff_t kMostRuns = 200'000;
    if (std::ssize(m_order) >= kMostRuns) {
        m_order.erase(m_order.begin(), m_order.begin() + kMostRuns / 2);
    }
    if (m_order.empty() || m_order.back().rank != rank) {
        m_order.push_back({rank, 0});
    }
    m_order.back().bytes += std::uint64_t(bytes);
}

void ProgramIo::addOutput(RankId rank, int stream, const QByteArray& bytes) {
    noteOrder(rank.value(), bytes.size());
    QByteArray& text = m_transcript.outputs[rank.value()];
    text += bytes;
    if (text.size() > kKeptOutput) {
        if (!std::exchange(m_hasDroppedOutput, true)) {
            m_notices.say(Severity::Warning,
                          QStringLiteral("The debugger keeps only the last 8 to 16 MiB of a rank's output."),
                          QStringLiteral("To keep all of it, let the program write it to a file."));
        }
        text.remove(0, text.size() - kKeptOutput / 2);
    }
    const auto key = std::make_pair(int(rank.value()), stream);
    QByteArray& now = m_job->streams[key];
    if (now.size() > kComparedOutput) {
        emit m_events.outputAdded(rank, stream, bytes);
        return;
    }
    now += bytes;
    if (const auto then = m_transcript.recorded.find(key);
        then != m_transcript.recorded.end() && m_job->streamsDiffer.count(key) == 0) {
        const qsizetype common = std::min(now.size(), then->second.size());
        const qsizetype from = std::max<qsizetype>(0, std::min(common, now.size() - bytes.size()));
        if (std::memcmp(now.constData() + from, then->second.constData() + from,
                        std::size_t(common - from)) != 0) {
            m_job->streamsDiffer.insert(key);
            m_notices.say(Severity::Warning,
                          QStringLiteral("Rank %1 writes something else than before to its standard %2.")
                              .arg(rankText(rank))
                              .arg(stream == 1 ? QStringLiteral("output") : QStringLiteral("error")),
                          QStringLiteral("Its messages are still compared one by one; a time, a process "
                                         "number or an address in the "
                                         "text is harmless."));
        }
    }
    emit m_events.outputAdded(rank, stream, bytes);
}

void ProgramIo::addLauncherOutput(int stream, const QByteArray& bytes) {
    noteOrder(-1, bytes.size());
    m_transcript.outputs[-1] += bytes;
    emit m_events.outputAdded(RankId(-1), stream, bytes);
}

void ProgramIo::clearOutput() {
    if (m_ranks.restored()) { // they print nothing, and the output is that of their recording
        return;
    }
    m_transcript.outputs.clear();
    m_order.clear();
    emit m_events.outputCleared();
}

std::map<int, QByteArray> ProgramIo::recordedOutput() const {
    std::map<int, QByteArray> outputs;
    for (const auto& [key, bytes] : m_transcript.recorded) {
        outputs[key.first] += bytes;
    }
    return outputs;
}

void ProgramIo::writeInput(const QByteArray& bytes) {
    if (m_ranks.job() && !m_transcript.inputEnded) {
        m_transcript.input += bytes;
        m_transcript.inputEnded = bytes.isEmpty();
        bytes.isEmpty() ? m_ranks.job()->endInput() : m_ranks.job()->writeInput(bytes);
    }
}

void ProgramIo::setInput(const QByteArray& input, bool ended) {
    m_transcript.input = input;
    m_transcript.inputEnded = ended;
}

void ProgramIo::repeatInput(Job& job) const {
    if (!m_transcript.input.isEmpty()) {
        job.writeInput(m_transcript.input);
    }
    if (m_transcript.inputEnded) {
        job.endInput();
    }
}

Transcript ProgramIo::save(bool departed) const {
    return {m_transcript.outputs, departed ? m_transcript.recorded : longestStreams(), m_transcript.input,
            m_transcript.inputEnded};
}

void ProgramIo::announce() {
    emit m_events.outputCleared();
    // The texts and the order may both have lost their beginnings, so they are matched from the end.
    std::map<int, QByteArrayView> rest(m_transcript.outputs.begin(), m_transcript.outputs.end());
    QList<std::pair<int, QByteArrayView>> pieces;
    for (auto run = m_order.rbegin(); run != m_order.rend(); ++run) {
        QByteArrayView& text = rest[run->rank];
        pieces.prepend({run->rank, text.last(qsizetype(std::min(run->bytes, std::uint64_t(text.size()))))});
        text.chop(pieces.first().second.size());
    }
    for (const auto& [rank, bytes] : decltype(pieces)(rest.begin(), rest.end()) + pieces) {
        if (!bytes.isEmpty()) {
            emit m_events.outputAdded(RankId(rank), 1, bytes.toByteArray());
        }
    }
}

ProgramIo::Streams ProgramIo::longestStreams() const {
    Streams longest = m_transcript.recorded;
    for (const auto& [key, bytes] : m_job->streams) {
        if (bytes.size() > longest[key].size()) {
            longest[key] = bytes;
        }
    }
    return longest;
}

} // namespace stopline::replay
