#include "replay/debugger/session/jobs/recording_importer.h"

#include "replay/debugger/job/launch/run_consent.h"
#include "replay/debugger/job/launch_spec.h"
#include "replay/debugger/job/rank_table.h"
#include "replay/debugger/job/rank_view.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/debugger/job/stored/kept_program.h"
#include "replay/debugger/job/stored/save_list.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/job/stored/saved_stack.h"
#include "replay/debugger/job/stored/stored_rank.h"
#include "replay/debugger/session/api/session_events.h"
#include "replay/debugger/session/api/session_types.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/core/launch_settings.h"
#include "replay/debugger/session/core/notices.h"
#include "replay/debugger/session/jobs/recording_setup.h"
#include "replay/debugger/session/record/current_recording.h"
#include "replay/debugger/session/record/launch_files.h"
#include "replay/debugger/session/record/program_io.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/record/recorded_values.h"
#include "replay/debugger/session/record/recording_opener.h"
#include "replay/model/describe/words.h"
#include "replay/model/timeline/timeline.h"
#include "replay/model/timeline/waits/rank_end.h"

#include <QByteArray>
#include <QFileInfo>
#include <QPointer>

#include <algorithm>
#include <cstdint>
#include <span>
#include <string>
#include <sys/wait.h>
#include <utility>
#include <vector>

namespace stopline::replay {

namespace {

/// The data log ends there, so a restored rank cannot enter the call.
bool isInsideFinalize(const Timeline& timeline, RankId rank, Place place) {
    const auto call = timeline.callAt(rank, place.event);
    return place.inside && call &&
           timeline.details(rank, timeline.call(*call).beginDetails).function == trace::FunctionId::Finalize;
}

} // namespace

RecordingImporter::RecordingImporter(Core& core, RecordSystem& record, RecordingSetup& setup)
    : m_events(core.events), m_ranks(core.ranks), m_notices(core.notices), m_launch(core.launch),
      m_recording(record.recording), m_opener(record.opener), m_loader(record.loader), m_io(record.io),
      m_launchFiles(record.launchFiles), m_values(record.recording.execution().values), m_setup(setup) {}

void RecordingImporter::open(const QString& file) {
    if (m_ranks.alive()) {
        const QString why = tr("there is a job: kill it before a recording is opened");
        m_notices.say(Severity::Warning, why, {});
        emit m_events.operationFinished(false, why);
        return;
    }
    leave();
    // A rank that runs alone starts at its first event.
    const bool mayBePartial = m_loader.isAllowed() && m_nextAlone.rank < 0 && m_nextAlone.save == 0;
    m_opener.read(
        file, m_recording.historyEvents(),
        [this](std::unique_ptr<LoadedRecording> loaded, QString error) {
            const AloneOptions alone = std::exchange(m_nextAlone, {});
            error = error.isEmpty() ? chooseLoneRanks(*loaded, alone) : error;
            // A comparison needs the whole run at once, and the images hold the job's own program.
            onOpened(std::move(loaded), error, !alone.ignoreSends && alone.program.isEmpty());
        },
        {[this](std::unique_ptr<Recording> start) { onPreview(std::move(start)); },
         [this] { emit m_events.operationChanged(); }},
        m_recording.historyBytes(), mayBePartial);
    emit m_events.operationChanged();
    emit m_events.verbsChanged();
}

QString RecordingImporter::chooseLoneRanks(LoadedRecording& loaded, const AloneOptions& options) {
    QStringList problems;
    // A saved run has both. A comparison needs the whole log, and must not see the good run's sources as its
    // own.
    const RecordedRank* named = options.rank >= 0 && options.rank < loaded.file.rankCount()
                                    ? &loaded.file.ranks[std::size_t(options.rank)]
                                    : nullptr;
    const bool usesLog =
        named != nullptr && named->data.version != 0 && (options.ignoreSends || named->images.empty());
    m_stored =
        usesLog ? nullptr
                : RestoredRanks::choose(loaded.path, loaded.file, options,
                                        m_launch.installation().libraryDirectory, problems, m_opener.kept());
    if (m_opener.kept() && (!usesLog || (!options.ignoreSends && options.program.isEmpty()))) {
        m_opener.kept()->showSources();
    }
    if (m_stored || (options.rank < 0 && options.save == 0)) {
        loaded.notes << problems;
        return {};
    }
    QString error = problems.join(u' ');
    if (const auto stored =
            error.isEmpty() ? StoredRank::unpack(loaded.path, loaded.file, options, error) : nullptr) {
        m_stored = stored;
        loaded.notes << (stored->warning().isEmpty() ? QStringList() : QStringList(stored->warning()));
    }
    return error;
}

std::optional<OpenHistory> RecordingImporter::historyOf(LoadedRecording& loaded) {
    const std::optional<HistorySource> source = historySourceOf(loaded.path, loaded.file);
    if (!source) {
        return std::nullopt;
    }
    const Result<StoredHistory> stored = StoredHistory::open(source->recording, source->started);
    if (stored && !stored.value().index.completeSets().empty() &&
        std::ssize(stored.value().index.hostOfRank) == loaded.file.rankCount()) {
        return OpenHistory{.source = *source, .stored = stored.value()};
    }
    // A part is made to be taken away from its history.
    if (StoredHistory::exists(source->recording, source->started)) {
        loaded.notes << tr("The history cannot be read, because %1.")
                            .arg(stored ? tr("it has no complete set of images") : stored.error().text);
    }
    return std::nullopt;
}

void RecordingImporter::setHistory(std::optional<OpenHistory> history) {
    if (history || m_history) {
        m_history = std::move(history);
        emit historyChanged();
    }
}

bool RecordingImporter::restoresRanks(StartCause cause) const {
    return m_ranks.restored() || (m_history && cause == StartCause::Move);
}

void RecordingImporter::setStoredRanks(std::shared_ptr<const LoneRanks> ranks) {
    m_stored = std::move(ranks);
    m_launchFiles.note({}); // the restoration compares the files, which may be copies
}

void RecordingImporter::leave() {
    setHistory(std::nullopt);
    const bool wasShown = std::exchange(m_previewing, false) || m_opener.opened() != nullptr;
    m_opener.close();
    m_stored.reset();
    ++m_openings;
    if (wasShown) {
        m_setup.resize(0);
        emit m_events.verbsChanged();
    }
}

void RecordingImporter::confirmCommand(StartCause cause, const std::function<void(bool)>& then) {
    const LoadedRecording* loaded = m_opener.opened();
    if (loaded == nullptr) {
        then(true);
        return;
    }
    QString command = recordedLaunchLine(loaded->file, m_launcher);
    if (m_stored) {
        command = dynamic_cast<const GuardedRanks&>(*m_stored).launchLine();
    } else if (restoresRanks(cause)) {
        command = tr("its ranks, with memory and code from its history");
    }
    const auto answer = [this, then, opening = m_openings](bool yes) { then(yes && opening == m_openings); };
    const RunConsent consent(loaded->path, loaded->file);
    // Stored ranks run alone from their data logs, so they start no job.
    const bool surprises = cause == StartCause::Move && !m_stored && !m_history && m_notices.canAsk();
    if (!surprises || consent.needsAnswer()) { // one question is enough
        consent.request(command, *this, answer);
        return;
    }
    const Question question{
        .title = tr("Run the job again?"),
        .text = tr("%1 is only a recording. To get there, Stopline must start its job again:\n\n%2\n\n"
                   "The job's own files are protected. Commands that it starts and servers that it contacts "
                   "are real.")
                    .arg(printable(QFileInfo(loaded->path).fileName()), command),
        .acceptLabel = tr("Run Again"),
        .onlyForPeople = true};
    m_notices.ask(question, [self = QPointer(this), consent, command, answer](bool yes) {
        if (self && yes) {
            consent.request(command, *self, answer);
        } else if (self) {
            answer(false);
        }
    });
}

void RecordingImporter::prepareReplay() {
    if (m_opener.opened() == nullptr) {
        return;
    }
    if (!m_stored) { // the user has asked to run the job again
        setHistory(std::nullopt);
    }
    const LoadedRecording& loaded = m_opener.beginReplay();
    const LaunchSpec launch = recordedLaunch(loaded.file, m_launcher);
    if (loaded.file.stripped) {
        m_notices.say(Severity::Warning, tr("Standard input, variable values, random bytes and file contents "
                                            "were removed from this recording, so the replay may differ."));
    }
    m_recording.execution().spec = m_stored ? std::exchange(m_stored, nullptr)->launch() : launch;
    m_launch.setNext(launch);
    m_io.setInput(QByteArray::fromStdString(loaded.file.input), loaded.file.inputEnded);
    std::vector<FoundRaces> found;
    for (std::size_t i = 0; i < loaded.file.ranks.size(); ++i) {
        m_values.set(RankId(std::int32_t(i)), QByteArray::fromStdString(loaded.file.ranks[i].values));
        found.push_back(foundRacesOf(std::as_bytes(std::span(loaded.file.ranks[i].values))));
    }
    if (areComplete(found)) {
        std::size_t raced = 0;
        for (const FoundRaces& one : found) {
            raced += one.raced.size();
        }
        m_notices.say(Severity::Info, QStringLiteral("The ranks found out while they ran which receives and "
                                                     "probes raced (%1): replays are told of the messages of "
                                                     "those alone.")
                                          .arg(raced));
        m_recording.edit().setFoundRaces(std::move(found));
    } else if (const auto limited =
                   std::find_if(found.begin(), found.end(),
                                [](const FoundRaces& one) { return one.looked && !one.complete; });
               limited != found.end()) {
        m_notices.say(Severity::Info, QStringLiteral("The ranks could not find out while they ran which "
                                                     "receives raced (%1): replays are told of the "
                                                     "messages of all.")
                                          .arg(QString::fromUtf8(limitText(limited->limit))));
    }
    m_recording.edit().setSitesMoved();
    emit replayPrepared();
}

void RecordingImporter::onPreview(std::unique_ptr<Recording> start) {
    m_previewing = true;
    emit previewing();
    const JobTable jobs = start->jobs();
    m_setup.install(jobs, std::move(start));
    emit m_events.timelineReplaced();
    emit m_events.timelineChanged();
    emit m_events.ranksChanged();
}

void RecordingImporter::announceLoneRanks() {
    const std::optional<RankId> first = m_ranks.alone();
    if (!first) {
        return;
    }
    QStringList stretches;
    for (const LoneRank& one : m_ranks.loneRanks()) {
        stretches << tr("rank %1 (events %2 to %3)")
                         .arg(rankText(one.rank))
                         .arg(one.first.value())
                         .arg(one.last.value());
    }
    m_notices.say(Severity::Info,
                  m_ranks.restored()
                      ? (m_recording.execution().places.present.empty()
                             ? tr("The flight recorder has saved %1.")
                             : tr("The recording has images of %1."))
                            .arg(stretches.join(QStringLiteral(", ")))
                      : tr("Replay and Go run rank %1 alone, from its data log.").arg(first->value()));
    if (const QString seconds = savedSecondsText(m_recording.timeline(), m_ranks.loneRanks().front());
        m_ranks.restored() && !seconds.isEmpty()) {
        m_notices.say(Severity::Info, tr("The saved time of rank %1 is %2.").arg(rankText(*first), seconds));
    }
    emit openedAlone(*first);
}

/// A rank that has failed after its last event runs on into that failure. One that was computing runs on to
/// its first visit of the same instruction.
std::vector<Target> RecordingImporter::savedEnds() const {
    std::vector<Target> ends(std::size_t(m_ranks.count()));
    for (const LoneRank& one : m_ranks.loneRanks()) {
        const std::vector<Target>& present = m_recording.execution().places.present;
        const auto index = std::size_t(one.rank.value());
        Target& target = ends.at(index);
        target.place = {one.last, false};
        const RankEnd* end = m_recording.timeline().endOf(one.rank);
        if (end != nullptr && end->isFailure() && end->event == one.last &&
            !m_recording.timeline().isBegin(one.rank, one.last)) {
            target.mark.kind = end->kind == RankEnd::Kind::Signal ? Mark::Kind::Signal : Mark::Kind::Abort;
            target.mark.stops.emplace_back(seek::Stop()); // its line is not known yet
        } else if (index < present.size() && present[index].place.event == one.last &&
                   !isInsideFinalize(m_recording.timeline(), one.rank, present[index].place)) {
            target = present[index];
            target.mark.job = 0;
        } else if (const auto stack = savedStackOf(m_opener.file()->file.ranks.at(index), one.last);
                   stack && stack->instruction != 0) {
            target.why = StopWhy::Paused;
            target.mark.kind = Mark::Kind::Code;
            target.mark.stops.emplace_back(
                seek::Stop{.pc = stack->instruction, .first = true, .line = stack->frames.front().line});
        }
    }
    return ends;
}

void RecordingImporter::takeUsersState(LoadedRecording& loaded) {
    ExecutionState& execution = m_recording.execution();
    for (const auto& [rank, text] : std::exchange(loaded.file.outputs, {})) {
        execution.io.outputs[rank < m_ranks.count() ? rank : -1] += QByteArray::fromStdString(text);
    }
    if (auto places = decodePlaces(loaded.file.places, m_ranks.count())) {
        execution.places = std::move(*places);
    } else if (!loaded.file.places.empty()) {
        loaded.problems << tr("The bookmarks of %1 are damaged, or of a later release.").arg(loaded.path);
    }
    m_io.announce();
}

void RecordingImporter::onOpened(std::unique_ptr<LoadedRecording> loaded, const QString& wrong,
                                 bool usesHistory) {
    if (!wrong.isEmpty()) {
        leave();
        m_notices.say(Severity::Error, wrong);
        emit m_events.operationChanged();
        emit m_events.verbsChanged();
        emit m_events.operationFinished(false, wrong);
        return;
    }
    m_previewing = false;
    emit installing(*loaded);
    m_setup.install(loaded->file.jobs(), std::move(loaded->recording));
    m_loader.useTraces(m_opener.takeTraces());
    m_launchFiles.noteBuilds(*loaded);
    takeUsersState(*loaded);
    const bool runsAlone = m_stored && dynamic_cast<const RestoredRanks*>(m_stored.get()) == nullptr;
    std::optional<OpenHistory> history = usesHistory && !runsAlone ? historyOf(*loaded) : std::nullopt;
    m_opener.show(std::move(loaded));
    std::vector<RankView> views(static_cast<std::size_t>(m_ranks.count()));
    const Timeline& timeline = m_recording.timeline();
    for (std::size_t i = 0; i < views.size(); ++i) {
        const RecordedRank& from = m_opener.opened()->file.ranks[i];
        RankView& view = views[i];
        view.rank = RankId(std::int32_t(i));
        view.phase = RankPhase::Exited;
        if (from.waitStatus == -1 || WIFSIGNALED(from.waitStatus)) {
            view.exitSignal = from.waitStatus == -1 ? -1 : WTERMSIG(from.waitStatus);
            view.detail = endText(from);
        } else {
            view.exitCode = WEXITSTATUS(from.waitStatus);
        }
        const EventIndex last = timeline.lastEvent(view.rank);
        view.insideMpi =
            m_opener.opened()->ranks[i].insideCall && last.value() > 0 && timeline.isBegin(view.rank, last);
        view.place = {last, view.insideMpi};
    }
    m_ranks.setLastViews(std::move(views));
    for (const QString& problem : m_opener.opened()->problems) {
        m_notices.say(Severity::Warning, problem,
                      QStringLiteral("The undamaged part of the recording is shown."));
    }
    for (const QString& note : m_opener.opened()->notes) {
        m_notices.say(Severity::Warning, note);
    }
    m_ranks.setLoneRanks(m_stored ? m_stored->members() : std::vector<LoneRank>());
    if (m_stored) { // their files have been compared, and may be copies
        m_launchFiles.note({});
    }
    announceLoneRanks();
    setHistory(std::move(history));
    if (m_history) {
        m_notices.say(Severity::Info, tr("The history reaches from %1.").arg(m_history->stored.rangeText()));
    }
    emit m_events.timelineReplaced();
    emit m_events.timelineChanged();
    emit m_events.ranksChanged();
    emit m_events.operationChanged();
    emit m_events.verbsChanged();
    if (m_ranks.restored() && isOwnRecording(m_opener.opened()->path, m_opener.opened()->file)) {
        RunConsent(m_opener.opened()->path, m_opener.opened()->file).require();
        emit restorable(savedEnds());
        return;
    }
    if (m_ranks.restored()) {
        m_notices.say(Severity::Warning,
                      tr("The saved ranks are not restored yet, because the recording is unfinished or not "
                         "known as yours."),
                      tr("Replay run restores them, which runs code from the recording."));
    }
    emit m_events.operationFinished(
        true, QStringLiteral("%1: %2 %3")
                  .arg(QFileInfo(m_opener.opened()->path).fileName())
                  .arg(m_ranks.count())
                  .arg(m_ranks.count() == 1 ? QStringLiteral("rank") : QStringLiteral("ranks")));
}

} // namespace stopline::replay
