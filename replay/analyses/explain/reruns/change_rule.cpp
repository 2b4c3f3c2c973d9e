// The good run has another input. Jobs with some of its lines restored show which ones matter.
#include "gdbmi/base/native/native_text.h"
#include "gdbmi/debuginfo/build_identity.h"
#include "gdbmi/debuginfo/elf_file.h"
#include "gdbmi/source/input_text.h"
#include "replay/analyses/explain/comparison/result_comparison.h"
#include "replay/analyses/explain/inputs/input_rules.h"
#include "replay/analyses/explain/reruns/input_changes.h"
#include "replay/analyses/explain/reruns/private_jobs.h"
#include "replay/analyses/explain/reruns/result_distance.h"
#include "replay/analyses/session/api/comparison_api.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/protocol/input_protocol.h"

#include <QDir>

namespace stopline::replay {

using namespace Qt::StringLiterals;

namespace {

/// A file that the user has edited since comes from the data log.
Task<std::vector<InputFile>> inputsOfGoodRun(Inquest& inquest, const QString& path,
                                             const RecordingFile& file) {
    const std::function<std::vector<InputFile>()> read =
        [path, directory = fromNative(file.directory), journal = QByteArray::fromStdString(file.fileJournal),
         typed = file.input, examined = inquest.inputs->store()] {
            const CreatedStore store = createReplayStore(QDir::tempPath(), path, journal);
            return store.lease ? readInputFiles(store.lease->ofRun(0), directory, typed, *examined)
                               : std::vector<InputFile>();
        };
    std::vector<InputFile> files = co_await Inquest::inBackground(read);
    for (InputFile& one : files) {
        if (one.hasChanged) {
            const auto question = questions::readContents(toNative(one.path));
            const Result<std::string> bytes =
                co_await attempt(inquest.ask(RankId(0), question, parting::Run::Good));
            one.bytes = bytes ? bytes.value() : "";
            one.isKnown = one.bytes.size() == one.size;
        }
    }
    co_return files;
}

/// Without the names of input files.
QStringList settingsAmong(QStringList arguments, const std::vector<InputFile>& files) {
    for (const InputFile& file : files) {
        arguments.removeIf([name = QFileInfo(file.name)](const QString& one) {
            return one.endsWith(name.fileName()) || one == name.completeBaseName();
        });
    }
    return arguments;
}

bool hasSameProgram(const Inquest& inquest, const RecordingFile& good) {
    const auto isUnchanged = [](const CodeModule& one) {
        const std::string build = debuginfo::buildOf(debuginfo::ElfFile(one.path));
        return build.empty() || build == one.build || one.path.find("/libstopline") != std::string::npos;
    };
    return good.rankCount() == inquest.session.ranks.rankCount() && hasSameExecutable(inquest, good) &&
           std::ranges::all_of(good.ranks.front().modules, isUnchanged);
}

class ChangeSearch {
  public:
    using Selection = InputChanges::Selection;

    ChangeSearch(Inquest& inquest, const InputChanges& changes, PrivateJobs& jobs)
        : m_inquest(inquest), m_changes(changes), m_jobs(jobs) {
        for (std::size_t i = 0; i < changes.all().size(); ++i) {
            m_all.insert(i);
        }
    }

    /// True if the input accounts for the difference of the runs. If this one also reads other files, as a
    /// restart does, the change is only a fact.
    Task<bool> explainSymptom(bool isOnlyDifference) {
        const Outcome* restored = co_await restoring(m_all);
        if (!restored->isHealthy) {
            m_inquest.note(u"A second job with all these input lines restored does not end well either"_s);
            co_return false;
        }
        // Restoring an innocent line, such as the number of steps, can hide a failure too. So the search
        // looks for the changes that bring the symptom into the good input.
        const Selection none;
        const Selection culprits = co_await fewestHarmful(none, m_all);
        const Outcome* alone = co_await restoring(allBut(culprits));
        if (!hasSymptom(*alone)) {
            m_inquest.note(u"A second job with the same input does not have the symptom"_s);
            co_return false;
        }
        const bool isOne = culprits.size() == 1;
        const QString changes = isOne ? u"this change"_s : u"these changes"_s;
        explain::Verdict verdict = verdictOn(
            culprits,
            u"The symptom appears only with %1 of the input. That is a condition of the failure, and the defect can lie elsewhere."_s
                .arg(changes));
        verdict.evidence =
            u"In jobs on private copies, the good input ends well. With only %1, the symptom appears."_s.arg(
                changes);
        verdict.reachesSymptom = isOnlyDifference;
        m_inquest.hasTestedInput = isOnlyDifference;
        explain::Verdict& added = m_inquest.addFirstVerdict(verdict);
        if (culprits != m_all) {
            const Outcome* others = co_await restoring(culprits);
            added.evidence += others->isHealthy && !hasSymptom(*others)
                                  ? u" With all other changes, the job ends well."_s
                                  : u" With all other changes, the job does not end well either."_s;
        }
        co_return isOnlyDifference;
    }

    /// Many changes alter a result, so they are ranked by their effect.
    Task<bool> explainResults() {
        const Selection none;
        const Outcome* good = co_await restoring(m_all);
        const Outcome* bad = co_await restoring(none);
        const QString wanted = m_inquest.request.output;
        m_isWrittenNan = wanted.isEmpty() && bad->writesNan && !good->writesNan;
        if (m_isWrittenNan) {
            co_return co_await explainSymptom(true);
        }
        Outcome other = *bad;
        if (wanted.isEmpty()) {
            const QString purpose = u"with the good input again, to see what varies by itself"_s;
            other = co_await m_jobs.run(m_changes.restoring(m_all), purpose);
        }
        const std::function<ResultDistance()> make = [first = good->results, other, echoes = changedNumbers(),
                                                      wanted] {
            return wanted.isEmpty() ? ResultDistance(first, other.results, echoes)
                                    : ResultDistance(first, other.results, wanted);
        };
        m_distance = co_await Inquest::inBackground(make);
        const ResultDistance::Distance whole = co_await distanceOf(*bad);
        if (whole.largest.isEmpty() || !good->isHealthy) {
            co_return false;
        }
        if (m_inquest.request.output.isEmpty()) {
            m_inquest.setSymptom(explain::Symptom::Difference,
                                 u"The result differs from that of the good input: %1."_s.arg(whole.largest));
        }
        const Status measured = co_await attempt(measureEffects(m_all));
        if (!m_effects.empty()) {
            addRanking(bool(measured));
        }
        co_await measured;
        co_return true;
    }

    [[nodiscard]] explain::Verdict untestedLead() const {
        return verdictOn(
            m_all,
            u"The program is that of the good run, but these input lines differ. No second job has shown which of them matter."_s);
    }

  private:
    using Outcome = PrivateJobs::Outcome;

    [[nodiscard]] bool hasSymptom(const Outcome& outcome) const {
        return outcome.hasSymptom || (m_isWrittenNan && outcome.writesNan);
    }

    [[nodiscard]] Selection allBut(const Selection& some) const {
        Selection rest;
        std::ranges::set_difference(m_all, some, std::inserter(rest, rest.end()));
        return rest;
    }
    static Selection joined(Selection one, Selection other) {
        one.merge(other);
        return one;
    }
    static std::array<Selection, 2> halvesOf(const Selection& some) {
        const auto middle = std::next(some.begin(), std::ssize(some) / 2);
        return {Selection(some.begin(), middle), Selection(middle, some.end())};
    }

    Task<const Outcome*> restoring(Selection selection) {
        if (!m_outcomes.contains(selection)) {
            const QString purpose =
                u"with %1 of %2 input changes undone"_s.arg(selection.size()).arg(m_all.size());
            const Outcome outcome = co_await m_jobs.run(m_changes.restoring(selection), purpose);
            m_outcomes[selection] = outcome;
        }
        co_return &m_outcomes.at(selection);
    }

    /// Delta debugging: the changes `made` have no symptom, but have it together with all `suspects`.
    Task<Selection> fewestHarmful(Selection made, Selection suspects) {
        if (suspects.size() == 1) {
            co_return suspects;
        }
        const std::array<Selection, 2> halves = halvesOf(suspects);
        for (const Selection& half : halves) {
            const Selection undone = allBut(joined(made, half));
            const Outcome* outcome = co_await restoring(undone);
            if (hasSymptom(*outcome)) {
                co_return co_await fewestHarmful(made, half);
            }
        }
        const Selection withSecond = joined(made, halves[1]);
        const Selection first = co_await fewestHarmful(withSecond, halves[0]);
        const Selection withFirst = joined(made, first);
        const Selection second = co_await fewestHarmful(withFirst, halves[1]);
        co_return joined(first, second);
    }

    Task<ResultDistance::Distance> distanceOf(const Outcome& outcome) const {
        return Inquest::inBackground<ResultDistance::Distance>(
            [distance = m_distance, results = outcome.results] { return distance->of(results); });
    }

    Task<> measureEffects(Selection made) {
        constexpr std::size_t kLeastGroup = 5; // a smaller one seldom saves a job
        if (made.size() == 1 || made.size() >= kLeastGroup) {
            const Outcome* outcome = co_await restoring(allBut(made));
            const ResultDistance::Distance distance = co_await distanceOf(*outcome);
            if (made.size() == 1 && !distance.largest.isEmpty()) {
                m_effects.emplace(distance.size, std::pair(*made.begin(), distance.largest));
            }
            if (made.size() == 1 || (distance.size == 0 && outcome->isHealthy)) {
                co_return Unit{};
            }
        }
        const std::array<Selection, 2> halves = halvesOf(made);
        co_await measureEffects(halves[0]);
        co_return co_await measureEffects(halves[1]);
    }

    void addRanking(bool isComplete) {
        constexpr qsizetype kMostSteps = 6;
        explain::Verdict verdict{.claim =
                                     u"These changes of the input alter the result, the strongest first."_s};
        if (m_effects.size() == 1) {
            verdict.claim = u"This change of the input alters the result."_s;
        } else if (!m_effects.empty() && m_effects.count(m_effects.begin()->first) == m_effects.size()) {
            verdict.claim = u"Each of these changes of the input alters the result."_s; // as of a raw file
        }
        for (const auto& [size, effect] : m_effects) {
            verdict.steps << m_changes.step(effect.first);
            verdict.steps.last().text += u"; it gives "_s + effect.second;
        }
        verdict.steps.resize(std::min(verdict.steps.size(), kMostSteps));
        QString tried = u"some of the changes"_s;
        if (m_all.size() == 1) {
            tried = u"this change"_s;
        } else if (isComplete) {
            tried = u"each change"_s;
        }
        (m_all.size() == 1 ? verdict.experiment : verdict.evidence) =
            u"Jobs on private copies ran the good input, without and with %1."_s.arg(tried);
        m_inquest.addFirstVerdict(verdict);
    }

    [[nodiscard]] std::set<double> changedNumbers() const {
        std::set<double> numbers;
        for (const InputChanges::Change& change : m_changes.all()) {
            const std::string both = change.line != 0 ? change.bad + ' ' + change.good : "";
            for (const source::InputNumber& one : source::inputNumbers(both)) {
                const double value = source::valueOfNumber(one.text);
                numbers.insert(std::isnan(value) ? HUGE_VAL : value);
            }
        }
        return numbers;
    }

    [[nodiscard]] explain::Verdict verdictOn(const Selection& changes, const QString& claim) const {
        explain::Verdict verdict{.claim = claim};
        for (const std::size_t index : changes) {
            verdict.steps << m_changes.step(index);
        }
        verdict.shorten();
        return verdict;
    }

    Inquest& m_inquest;
    const InputChanges& m_changes;
    PrivateJobs& m_jobs;
    Selection m_all;
    bool m_isWrittenNan = false;
    std::map<Selection, Outcome> m_outcomes; ///< by the changes that are undone
    std::optional<ResultDistance> m_distance;
    std::multimap<double, std::pair<std::size_t, QString>, std::greater<>> m_effects;
};

void addChangesFact(Inquest& inquest, const InputChanges& changes, const QStringList& others) {
    constexpr std::size_t kMostChanges = 12;
    const std::size_t count = changes.all().size();
    QStringList lines;
    for (std::size_t i = 0; i < std::min(count, kMostChanges); ++i) {
        lines << changes.text(i);
    }
    if (count > kMostChanges) {
        lines << u"In all, %1 lines differ."_s.arg(count);
    }
    if (count != 0 || !others.isEmpty()) {
        addInputFact(inquest, u"The input differs from that of the good run:"_s, lines + others);
    }
}

} // namespace

Task<bool> explainChangedInput(Inquest& inquest) {
    constexpr double kShareOfBudget = 0.7;
    const QString path = inquest.session.comparison->options().reference;
    if (path.isEmpty() || QFileInfo(path).isDir()) {
        co_return false;
    }
    inquest.setActivity(u"comparing the inputs"_s);
    const JobInputs* inputs = co_await JobInputs::of(inquest);
    GoodResults recording;
    co_await recording.open(path);
    const RecordingFile& good = recording.file();
    if (good.ranks.empty() || good.fileJournal.empty() || !inputs->store()) {
        co_return false;
    }
    const std::vector<InputFile> goodFiles = co_await inputsOfGoodRun(inquest, path, good);
    const std::function<InputChanges()> compare = [own = inputs->files(), goodFiles] {
        return InputChanges(own, goodFiles);
    };
    const InputChanges changes = co_await Inquest::inBackground(compare);

    QStringList others = changes.gaps();
    const QStringList command = commandOfRank(inquest);
    const QStringList goodCommand = commandOfRecordedRank(good);
    if (!command.isEmpty() && !goodCommand.isEmpty() && command.mid(1) != goodCommand.mid(1) &&
        settingsAmong(command.mid(1), inputs->files()) != settingsAmong(goodCommand.mid(1), goodFiles)) {
        others << u"The arguments are `%1` (good run: `%2`)."_s.arg(command.mid(1).join(u' '),
                                                                    goodCommand.mid(1).join(u' '));
    }
    addChangesFact(inquest, changes, others);
    inquest.hasEqualInput = changes.all().empty() && others.isEmpty();

    // Otherwise the job with the good input is not the good run, as in a restart or with another layout.
    const bool isOnlyDifference = others.isEmpty() && hasSameProgram(inquest, good);
    const bool isEvident = hasEvidentSymptom(inquest) && inquest.request.output.isEmpty();
    if (!changes.all().empty() && !isOnlyDifference && !isEvident) {
        inquest.note(
            u"The changed input lines were not tested, because the runs differ in more than these. A difference can be their effect"_s);
    }
    if (changes.all().empty() || !inquest.request.values.isEmpty() || (!isEvident && !isOnlyDifference)) {
        co_return false;
    }
    PrivateJobs jobs(
        inquest, *inputs, kShareOfBudget,
        std::chrono::duration_cast<std::chrono::milliseconds>(std::chrono::nanoseconds(good.took)));
    const bool readsFurtherFile =
        !changes.gaps().isEmpty() && std::ranges::any_of(inputs->files(), [&goodFiles](const InputFile& one) {
            return std::ranges::count(goodFiles, one.name, &InputFile::name) == 0;
        });
    ChangeSearch search(inquest, changes, jobs);
    Task<bool> task = isEvident ? search.explainSymptom(!readsFurtherFile) : search.explainResults();
    const Result<bool> isCause = co_await attempt(std::move(task));
    if (!isCause) {
        inquest.note(u"The test of the changed input lines is incomplete: "_s + isCause.error().text);
    }
    if (isOnlyDifference && !isEvident && inquest.result.verdicts.empty()) {
        inquest.changedInput = search.untestedLead();
    }
    // A comparison of the runs would stop at the first changed value, however harmless it is.
    co_return isCause ? isCause.value() : (isEvident && isOnlyDifference) || !inquest.result.verdicts.empty();
}

} // namespace stopline::replay
