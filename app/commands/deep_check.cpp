#include "app/commands/deep_check.h"

#include "app/commands/record_main.h"
#include "app/commands/watched_replay.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/analyses/checks/findings/one_sided/one_sided_check.h"
#include "replay/analyses/checks/findings/one_sided/watched_accesses.h"
#include "replay/model/recording/loaded_recording.h"
#include "replay/model/recording/recording_writer.h"

#include <QDir>

namespace stopline::app {

using namespace Qt::StringLiterals;
using namespace replay;

namespace {

/// The address in the recorded rank, whose libraries may have been elsewhere. 0 if it did not have the file.
std::uint64_t recordedAddress(const RecordedRank& rank, const QString& file, std::uint64_t offset) {
    const QString real = QFileInfo(QDir(fromNative(rank.directory)), file).canonicalFilePath();
    for (const CodeModule& module : rank.modules) {
        if (offset - 1 - module.offset < module.end - module.begin && fromNative(module.path) == real) {
            return module.begin + offset - module.offset;
        }
    }
    return 0;
}

void addHits(const Evidence& evidence, const RecordedRank& rank, const WatchPlan& plan,
             const trace::WatchHeader& header, WatchResults& results) {
    for (const trace::WatchHit& hit :
         std::span(header.hits, std::min(header.hitCount, trace::WatchHeader::kMostHits))) {
        if (hit.watch >= plan.reasons.size()) {
            continue;
        }
        const WatchPlan::Reason& reason = plan.reasons[hit.watch];
        trace::AccessRecord touch;
        touch.kind = trace::AccessRecord::Kind::Touch;
        touch.writes = hit.store;
        touch.address = hit.offset;
        touch.rank = std::uint32_t(reason.call.rank.value());
        touch.startEvent = evidence.timeline.call(reason.call).begin.value();
        touch.count = hit.count;
        touch.inWindow = reason.inWindow;
        touch.mayPoll = reason.mayPoll;
        for (const auto& frame :
             std::span(hit.frames, std::min<std::size_t>(hit.frameCount, std::size(hit.frames)))) {
            const auto& name = header.modules[frame.module % trace::WatchHeader::kMostModules];
            touch.frames[touch.frameCount++] = recordedAddress(
                rank, QFile::decodeName(QByteArray(name, qsizetype(strnlen(name, sizeof name)))),
                frame.offset);
        }
        results.add(EventIndex(hit.event), touch);
    }
}

void addGaps(const Evidence& evidence, const WatchPlan& plan, const WatchedReplay& replay,
             WatchResults& results) {
    const trace::WatchTables& tables = replay.tables();
    if (!replay.problem().isEmpty()) {
        results.addNote(EventIndex(tables.header != nullptr ? tables.header->event : 0),
                        u"The deep check is incomplete. "_s + replay.problem());
    }
    for (std::size_t i = 0; i < tables.groups.size(); ++i) {
        if (const trace::WatchGroup& group = tables.groups[i]; group.skippedAt != 0) {
            const QString why = group.faults >= trace::WatchGroup::kMostFaults
                                    ? u"the program uses other data in the same pages too often"_s
                                    : u"too many operations are incomplete at once"_s;
            results.addNote(
                EventIndex(group.skippedAt),
                u"The deep check did not watch every %1 at %2, because %3."_s.arg(
                    evidence.nameOf(plan.groups[i]), evidence.side(plan.groups[i]).source.shortText(), why));
        }
    }
    if (plan.cutShort) {
        results.addNote(EventIndex(plan.watches.back().to),
                        u"The run has too many operations, so the deep check covers only its start."_s);
    }
}

} // namespace

CommandLine forDeepCheck(CommandLine line) {
    line.recordData = true;
    line.fixedAddresses = true;
    line.launch.alsoNoted |= trace::kNoteLentBuffers;
    return line;
}

bool addDeepResults(const QString& path) {
    const std::string name = QFile::encodeName(path).toStdString();
    LoadedRecording loaded;
    RecordingFile file; // unlike the loaded one it has the modules
    if (!loadRecording(path, loaded).isEmpty() || !readRecordingFile(name, file, BlocksIn::File).empty()) {
        return true; // the analysis reports that
    }
    const Evidence evidence = evidenceOf(loaded);
    const std::vector<WatchPlan> plans = planWatches(evidence);
    for (std::size_t i = 0; i < std::min(plans.size(), file.ranks.size()); ++i) {
        if (plans[i].watches.empty()) {
            continue;
        }
        const RankId rank{std::int32_t(i)};
        const WatchedReplay replay(path, file, rank, plans[i]);
        WatchResults results(evidence.valuesOf(rank));
        if (replay.tables().header != nullptr) {
            addHits(evidence, file.ranks[i], plans[i], *replay.tables().header, results);
        }
        addGaps(evidence, plans[i], replay, results);
        const QByteArray& values = results.values();
        const int error = results.changed()
                              ? RecordingWriter::append(name, ChunkType::Values, rank.value(),
                                                        {values.constData(), std::size_t(values.size())})
                              : 0;
        if (error != 0) {
            say(u"The results of the deep check cannot be added to %1: %2. Free some disk space."_s.arg(
                path, qt_error_string(error)));
        }
        if (error != 0 || replay.interrupted()) {
            return false;
        }
    }
    return true;
}

} // namespace stopline::app
