// The input has a key that the program does not know.
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/plans/written_values.h"
#include "replay/analyses/explain/reruns/private_jobs.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A failure, a hang, or a NaN in the output or in a file.
Task<bool> hasVisibleSymptom(Inquest& inquest) {
    if (hasEvidentSymptom(inquest) || inquest.ending.kind != explain::Symptom::None) {
        co_return hasEvidentSymptom(inquest);
    }
    const FileFindings journal = co_await listWrittenFiles(inquest);
    const explain::FileSearch found = co_await findNanInFiles(inquest, journal.outputs, false);
    co_return found.first.has_value();
}

} // namespace

Task<> explainUnknownKeys(Inquest& inquest) {
    if (!inquest.result.verdicts.empty() || inquest.ending.kind == explain::Symptom::Killed) {
        co_return Unit{};
    }
    JobInputs* inputs = co_await JobInputs::of(inquest);
    const KeyCatalog* catalog = co_await inputs->keys(inquest);
    const std::vector<KeyCatalog::UnknownKey>& keys = catalog->unknownKeys();
    if (!keys.empty() && inquest.request.output.isEmpty()) {
        const bool hasSymptom = co_await hasVisibleSymptom(inquest);
        if (!hasSymptom) {
            co_return Unit{};
        }
    }
    QStringList lines;
    for (const KeyCatalog::UnknownKey& key : keys) {
        lines << inputs->files()[key.file].lineText(key.line) +
                     (key.similar
                          ? u" (%1 has `%2`, which the input does not set)"_s.arg(
                                lineText(key.similar->location), QString::fromStdString(key.similar->name))
                          : QString());
    }
    if (!lines.isEmpty()) {
        addInputFact(
            inquest,
            u"These input lines may be unused, since the program's sources do not have their keys:"_s, lines);
    }
    // A chain seldom reaches all settings of a result in time. A long list would tell nothing.
    constexpr qsizetype kMostDefaults = 8;
    if (const QStringList defaults = catalog->realDefaults();
        !inquest.request.output.isEmpty() && inquest.result.verdicts.empty() && !defaults.isEmpty() &&
        defaults.size() <= kMostDefaults) {
        addInputFact(
            inquest,
            u"The input does not set these keys, for which the sources have a default. They need not enter the number:"_s,
            defaults);
    }
    co_return Unit{};
}

} // namespace stopline::replay
