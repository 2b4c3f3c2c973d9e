// The input has a key that the program does not know.
#include "replay/session/explain/input_rules.h"
#include "replay/session/explain/reruns/private_jobs.h"
#include "replay/session/explain/reruns/result_distance.h"

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

Task<> testSpelling(Inquest& inquest, PrivateJobs& jobs, const InputFile& file,
                    const KeyCatalog::UnknownKey& key) {
    const KeyCatalog::Key& similar = key.similar.value();
    const QString right = QString::fromStdString(similar.name);
    const PrivateJobs::Contents unchanged;
    const PrivateJobs::Contents corrected{
        {file.path, std::string(file.bytes).replace(key.offset, key.name.size(), similar.name)}};
    const PrivateJobs::Outcome changed = co_await jobs.run(corrected);
    const PrivateJobs::Outcome control = co_await jobs.run(unchanged);
    explain::Verdict verdict{.claim = u"The input has `%1` where the program expects `%2`."_s.arg(
                                 QString::fromStdString(key.name), right),
                             .steps = {file.stepAt(key.line, u"an unknown key"_s),
                                       {.location = similar.location,
                                        .text = u"`%1` is not set"_s.arg(right),
                                        .source = inquest.statementAt(similar.location)}},
                             .blame = Blame::Cause};
    const QString opening = u"In a second job with `%1` in a private copy of %2, "_s.arg(right, file.name);
    if (const QString& wanted = inquest.request.output; !wanted.isEmpty()) {
        const QString effect =
            ResultDistance(control.results, control.results, wanted).of(changed.results).largest;
        verdict.evidence = effect.isEmpty() ? effect : opening + u"the result is %1."_s.arg(effect);
    } else if (changed.cures(control)) {
        verdict.experiment = opening + u"the symptom is gone."_s;
    }
    if (verdict.isConfirmed() || !verdict.evidence.isEmpty()) {
        inquest.addFirstVerdict(verdict);
    } else if (changed.hasSymptom && changed.hasEnded) {
        inquest.note(opening + u"the job does not end well either"_s);
    }
    co_return Unit{};
}

} // namespace

Task<> explainUnknownKeys(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.35;
    constexpr std::size_t kMostTests = 2;
    if (!inquest.result.verdicts.empty() || inquest.ending.kind == explain::Symptom::Killed) {
        co_return Unit{};
    }
    JobInputs* inputs = co_await JobInputs::of(inquest);
    const KeyCatalog* catalog = co_await inputs->keys(inquest);
    const std::vector<KeyCatalog::UnknownKey>& keys = catalog->unknownKeys();
    if (!keys.empty() && inquest.request.output.isEmpty()) {
        const bool hasSymptom = co_await hasTestableSymptom(inquest);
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
    PrivateJobs jobs(inquest, *inputs, kShareOfBudget);
    for (std::size_t i = 0;
         i < std::min(keys.size(), kMostTests) && keys[i].similar && inquest.result.verdicts.empty(); ++i) {
        inquest.setActivity(u"running the job with a corrected key"_s);
        const Status tested =
            co_await attempt(testSpelling(inquest, jobs, inputs->files()[keys[i].file], keys[i]));
        if (!tested) {
            inquest.note(u"The similar key was not tested: "_s + tested.error().text);
            break;
        }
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
