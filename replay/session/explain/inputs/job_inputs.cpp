#include "replay/session/explain/inputs/job_inputs.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/source_file.h"
#include "replay/session/explain/guards.h"
#include "replay/session/jobs/job_files.h"
#include "replay/session/record/current_recording.h"
#include "replay/session/record/recording_opener.h"
#include "tracelib/files/store.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<JobInputs*> JobInputs::of(Inquest& inquest) {
    if (inquest.inputs) {
        co_return inquest.inputs.get();
    }
    const auto inputs = std::make_shared<JobInputs>();
    if (const auto settings = files::Settings::decode(inquest.files.settings().toStdString())) {
        inputs->m_store = std::make_shared<files::Store>(*settings);
        const std::function<std::vector<InputFile>()> read = [store = inputs->m_store,
                                                              launch = inquest.recording.execution().spec,
                                                              typed =
                                                                  inquest.recording.execution().io.input] {
            return readInputFiles(*store, launch.workingDirectory,
                                  launch.inputFile.isEmpty() ? typed.toStdString()
                                                             : source::readText(toNative(launch.inputFile)),
                                  *store);
        };
        inputs->m_files = co_await Inquest::inBackground(read);
    }
    inquest.inputs = inputs;
    co_return inputs.get();
}

Task<const KeyCatalog*> JobInputs::keys(Inquest& inquest) {
    if (!m_keys) {
        seek::ProgramFiles program;
        if (std::ranges::any_of(m_files, &InputFile::hasSettings)) {
            const seek::Query query = pathQuery({seek::PathRequest::Kind::Files});
            program = co_await inquest.get<seek::ProgramFiles>(RankId(0), query);
        }
        const std::function<KeyCatalog()> read = [inputs = m_files, program] {
            return KeyCatalog(inputs, program.sources);
        };
        m_keys = co_await Inquest::inBackground(read);
    }
    co_return &*m_keys;
}

QStringList commandOfRank(const Inquest& inquest) {
    if (inquest.ranks.restored()) { // their processes were not started by that command
        QStringList recorded;
        if (const LoadedRecording* loaded = inquest.opener.file();
            loaded != nullptr && !loaded->file.ranks.empty()) {
            for (const std::string& word : loaded->file.ranks.front().command) {
                recorded << fromNative(word);
            }
        }
        return recorded;
    }
    const RankProcess* rank = inquest.ranks.live(RankId(0));
    return rank != nullptr && rank->link() != nullptr
               ? fromNative(rank->link()->hello().command).split(QChar(0), Qt::SkipEmptyParts)
               : QStringList();
}

void addInputFact(Inquest& inquest, const QString& text, QStringList lines) {
    constexpr qsizetype kMostLines = 16;
    if (const qsizetype more = lines.size() - kMostLines; more > 1) {
        lines.resize(kMostLines);
        lines << u"and %1 more"_s.arg(more);
    }
    inquest.result.facts.push_back({explain::Fact::Kind::Input, text, {}, lines});
}

} // namespace stopline::replay
