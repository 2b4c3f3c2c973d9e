#include "replay/seeker/questions/over_time/set_reading.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/protocol/history/history_error.h"
#include "replay/protocol/history/log_packer.h"
#include "replay/protocol/positional.h"
#include "replay/seeker/questions/over_time/curve_collector.h"
#include "replay/seeker/questions/over_time/set_memory.h"
#include "replay/seeker/questions/over_time/state_reader.h"
#include "tracelib/format/logs/input_record.h"

#include <deque>

namespace stopline::states {

namespace {

/// Keeps the debug information and the compiled terms for as long as the images map the same files.
class ImageReader {
  public:
    ImageReader(const SetsRequest& request, const Question& question)
        : m_request(request), m_question(question), m_files(request.keptPrograms) {}

    [[nodiscard]] Reading read(std::uint64_t set, std::int32_t rank) try {
        const history::SetFile images{.set = set,
                                      .host = m_request.index.hostOfRank.at(std::size_t(rank)),
                                      .kind = history::FileKind::Images};
        SetMemory memory(m_request.folder, images, rank, m_files);
        Reading reading;
        if (const std::optional<std::string> missing = memory.missingModule()) {
            reading.problem = *missing + " is missing or has changed";
        } else {
            reading = readerFor(memory.modules()).read({.memory = memory, .registers = memory.registers()});
        }
        const trace::CheckpointInfo& cut = memory.image().checkpoint;
        reading.event = cut.event + (cut.kind == trace::CheckpointKind::BeforeCall ? 1 : 0);
        return reading;
    } catch (const history::HistoryError& error) {
        return {.problem = error.what()};
    }

  private:
    StateReader& readerFor(std::vector<debuginfo::MappedModule> modules) {
        if (!m_reader || modules != m_modules) {
            m_modules = std::move(modules);
            m_process.map(m_modules);
            m_reader.emplace(m_process, m_question);
        }
        return *m_reader;
    }

    const SetsRequest& m_request;
    const Question& m_question;
    ImageFiles m_files;
    debuginfo::ProcessImage m_process;
    std::vector<debuginfo::MappedModule> m_modules;
    std::optional<StateReader> m_reader;
};

/// Passes the blocks of one rank's log to a collector. A record's contents can lie in a neighbouring block,
/// so each block waits for the next one.
class LogCurves {
  public:
    void add(const history::LogBlock& block) {
        constexpr std::size_t kKeptBlocks = 4;
        m_contents.emplace_back(block.contentsBegin, history::unpackContents(block));
        flush();
        if (m_contents.size() > kKeptBlocks) {
            m_contents.pop_front();
        }
        m_hasGap = m_hasGap || (m_end != 0 && block.callsBegin > m_end);
        m_waiting = history::unpackCalls(block);
        // The first block of a set can repeat the last records of the set before.
        m_waiting.erase(0, m_end - std::min(m_end, block.callsBegin));
        m_end = std::max(m_end, block.callsBegin + block.callBytes);
    }

    [[nodiscard]] std::vector<Curve> finish() {
        flush();
        return m_collector.curves();
    }

    [[nodiscard]] bool hasGap() const { return m_hasGap; }

  private:
    [[nodiscard]] std::string contents(std::uint64_t position, std::uint64_t size) const {
        std::string bytes;
        for (const auto& [begin, part] : m_contents) {
            if (const std::uint64_t offset = position + bytes.size() - begin; offset < part.size()) {
                bytes += std::string_view(part).substr(offset, size - bytes.size());
            }
        }
        return bytes;
    }

    void flush() {
        const CurveCollector::Contents read = std::bind_front(&LogCurves::contents, this);
        std::span<const std::byte> rest = std::as_bytes(std::span(m_waiting));
        while (const trace::CallRecord* record = trace::validRecord(rest)) {
            if (trace::asInput(*record) == nullptr) {
                m_collector.add(*record, read);
            }
            rest = rest.subspan(record->bytes);
        }
        m_waiting.clear();
    }

    CurveCollector m_collector;
    std::deque<std::pair<std::uint64_t, std::string>>
        m_contents; ///< Each has its position in the content stream.
    std::string m_waiting;
    std::uint64_t m_end = 0; ///< The call stream has been read up to here.
    bool m_hasGap = false;
};

SetsReply readCurvesOfLog(const SetsRequest& request, std::int32_t rank) {
    SetsReply reply;
    LogCurves curves;
    const auto take = [&curves](history::RecordKind, std::int32_t, std::string_view payload) {
        curves.add(positional::decode<history::LogBlock>(payload).value_or(history::LogBlock()));
        return true;
    };
    try {
        for (const history::ImageSet& set : request.index.sets) {
            request.folder.read({.set = set.number,
                                 .host = request.index.hostOfRank.at(std::size_t(rank)),
                                 .kind = history::FileKind::Log},
                                rank, take);
        }
    } catch (const history::HistoryError& error) {
        reply.problem = error.what();
    }
    if (curves.hasGap()) {
        reply.problem = "a log in " + request.folder.path + " is missing or damaged";
    }
    reply.curves = curves.finish();
    return reply;
}

} // namespace

SetsReply readSets(const SetsRequest& request) {
    if (!request.question) {
        return readCurvesOfLog(request, request.ranks.at(0));
    }
    if (!request.keptSources.empty()) {
        source::setKeptSources(request.keptSources);
    }
    ImageReader reader(request, *request.question);
    SetsReply reply;
    for (const std::int32_t rank : request.ranks) {
        SetsReply::Rank& own = reply.ranks.emplace_back();
        for (const history::ImageSet& set : request.index.completeSets()) {
            own.sets.push_back(reader.read(set.number, rank));
        }
    }
    return reply;
}

} // namespace stopline::states
