#include "replay/analyses/explain/inputs/job_inputs.h"

#include "gdbmi/base/native/native_text.h"
#include "gdbmi/source/source_file.h"
#include "replay/analyses/explain/inquest/guards.h"
#include "replay/model/recording/recording_reader.h"
#include "tracelib/files/store.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

Task<JobInputs*> JobInputs::of(Inquest& inquest) {
    if (inquest.inputs) {
        co_return inquest.inputs.get();
    }
    const auto inputs = std::make_shared<JobInputs>();
    if (const auto settings = files::Settings::decode(inquest.session.run.fileSettings().toStdString())) {
        inputs->m_store = std::make_shared<files::Store>(*settings);
        const std::function<std::vector<InputFile>()> read = [store = inputs->m_store,
                                                              launch = inquest.session.run.launch(),
                                                              typed = inquest.session.run.typedInput()] {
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
            program = co_await inquest.ask(RankId(0), questions::programFiles());
        }
        const std::function<KeyCatalog()> read = [inputs = m_files, program] {
            return KeyCatalog(inputs, program.sources);
        };
        m_keys = co_await Inquest::inBackground(read);
    }
    co_return &*m_keys;
}

QStringList commandOfRecordedRank(const RecordingFile& file) {
    QStringList words;
    for (const std::string& word : file.ranks.front().command) {
        words << fromNative(word);
    }
    return words;
}

QStringList commandOfRank(const Inquest& inquest) {
    if (inquest.session.run.isRestored()) { // their processes were not started by that command
        const RecordingFile* file = inquest.session.run.recordingFile();
        return file != nullptr && !file->ranks.empty() ? commandOfRecordedRank(*file) : QStringList();
    }
    const agent::Hello* hello = inquest.session.run.helloOf(RankId(0));
    return hello != nullptr ? fromNative(hello->command).split(QChar(0), Qt::SkipEmptyParts) : QStringList();
}

void addInputFact(Inquest& inquest, const QString& text, const QStringList& lines,
                  const QStringList& commands) {
    constexpr qsizetype kMostLines = 16;
    inquest.addFact(
        {explain::Fact::Kind::Input, text, {}, explain::firstLinesOf(lines, kMostLines), commands});
}

} // namespace stopline::replay
