#include "replay/session/program_io.h"

#include "replay/describe/words.h"
#include "replay/job/rank_table.h"
#include "replay/session/notices.h"
#include "replay/session/session_events.h"
#include "replay/session/session_types.h"

#include <algorithm>
#include <cstring>

namespace stopline::replay {

namespace {

constexpr qsizetype kKeptOutput = 16 << 20;    ///< bytes of a rank's output that can be looked at
constexpr qsizetype kComparedOutput = 1 << 20; ///< bytes from the start that a replay is compared with

} // namespace

ProgramIo::ProgramIo(SessionEvents& events, const RankTable& ranks, Notices& notices)
    : m_events(events), m_ranks(ranks), m_notices(notices) {}

QByteArray ProgramIo::output(RankId rank) const {
    const auto it = m_outputs.find(rank.value());
    return it == m_outputs.end() ? QByteArray() : it->second;
}

void ProgramIo::addOutput(RankId rank, int stream, const QByteArray& bytes) {
    QByteArray& text = m_outputs[rank.value()];
    text += bytes;
    if (text.size() > kKeptOutput) {
        text.remove(0, text.size() - kKeptOutput / 2);
    }
    const auto key = std::make_pair(int(rank.value()), stream);
    QByteArray& now = m_streams[key];
    if (now.size() > kComparedOutput) {
        emit m_events.outputAdded(rank, stream, bytes);
        return;
    }
    now += bytes;
    if (const auto then = m_recorded.find(key); then != m_recorded.end() && m_streamsDiffer.count(key) == 0) {
        const qsizetype common = std::min(now.size(), then->second.size());
        const qsizetype from = std::max<qsizetype>(0, std::min(common, now.size() - bytes.size()));
        if (std::memcmp(now.constData() + from, then->second.constData() + from,
                        std::size_t(common - from)) != 0) {
            m_streamsDiffer.insert(key);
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
    m_outputs[-1] += bytes;
    emit m_events.outputAdded(RankId(-1), stream, bytes);
}

void ProgramIo::clearOutput() {
    m_outputs.clear();
    emit m_events.outputCleared();
}

std::map<int, QByteArray> ProgramIo::recordedOutput() const {
    std::map<int, QByteArray> outputs;
    for (const auto& [key, bytes] : m_recorded) {
        outputs[key.first] += bytes;
    }
    return outputs;
}

void ProgramIo::forgetRecordedOutput() {
    m_streams.clear();
    m_recorded.clear();
}

void ProgramIo::writeInput(const QByteArray& bytes) {
    if (m_ranks.job() && !m_inputEnded) {
        m_input += bytes;
        m_ranks.job()->writeInput(bytes);
    }
}

void ProgramIo::setInput(const QByteArray& input, bool ended) {
    m_input = input;
    m_inputEnded = ended;
}

void ProgramIo::repeatInput(Job& job) const {
    if (!m_input.isEmpty()) {
        job.writeInput(m_input);
    }
    if (m_inputEnded) {
        job.endInput();
    }
}

void ProgramIo::beginJob(bool replay) {
    if (replay) {
        m_recorded = longestStreams();
    } else {
        m_recorded.clear();
        setInput({}, false);
    }
    m_streams.clear();
    m_streamsDiffer.clear();
    clearOutput();
}

ProgramIo::Saved ProgramIo::save(bool departed) const {
    return {m_outputs, departed ? m_recorded : longestStreams(), m_input, m_inputEnded};
}

void ProgramIo::restore(Saved saved) {
    m_recorded = std::move(saved.streams);
    m_streams.clear();
    setInput(saved.input, saved.inputEnded);
    m_outputs = std::move(saved.outputs);
    emit m_events.outputCleared();
    for (const auto& [rank, bytes] : m_outputs) {
        emit m_events.outputAdded(RankId(rank), 1, bytes);
    }
}

ProgramIo::Streams ProgramIo::longestStreams() const {
    Streams longest = m_recorded;
    for (const auto& [key, bytes] : m_streams) {
        if (bytes.size() > longest[key].size()) {
            longest[key] = bytes;
        }
    }
    return longest;
}

} // namespace stopline::replay
