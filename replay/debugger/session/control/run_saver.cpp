#include "replay/debugger/session/control/run_saver.h"

#include "replay/debugger/job/clients/seek_client.h"
#include "replay/debugger/job/recorder/live_save.h"
#include "replay/debugger/job/recorder/recording_seal.h"
#include "replay/debugger/job/stored/saved_ranks.h"
#include "replay/debugger/session/control/verb_rules.h"
#include "replay/debugger/session/core/core.h"
#include "replay/debugger/session/jobs/job_files.h"
#include "replay/debugger/session/record/record_system.h"
#include "replay/debugger/session/stops/stop_system.h"
#include "replay/model/describe/words.h"

#include <QFileInfo>

#include <algorithm>

namespace stopline::replay {

using namespace Qt::StringLiterals;

RunSaver::RunSaver(Core& core, RecordSystem& record, StopSystem& stops, const JobFiles& files,
                   const VerbRules& rules, BookmarkCommands& bookmarks)
    : m_core(core), m_record(record), m_stops(stops), m_files(files), m_rules(rules), m_bookmarks(bookmarks) {
}

RunSaver::~RunSaver() = default;

bool RunSaver::showsFile() const {
    return m_record.opener.opened() != nullptr || (m_record.opener.file() != nullptr && m_core.ranks.alone());
}

QString RunSaver::whyNotSave() const {
    return m_request ? u"the run is being saved"_s : whyNoRun();
}

QString RunSaver::whyNoRun() const {
    if (m_core.ranks.isExternal()) {
        return u"attached ranks and core files have no recording"_s;
    }
    if (m_rules.busy()) {
        return u"the ranks are being moved; wait or cancel"_s;
    }
    if (showsFile()) {
        return {};
    }
    const std::vector<RankProcess*> live = m_core.ranks.liveProcesses();
    if (!m_record.recording.hasEvents() && live.empty()) {
        return u"there is no run yet"_s;
    }
    const auto connected = [](const RankProcess* one) { return one->link()->connected(); };
    return !live.empty() && std::ssize(live) == m_core.ranks.count() && std::ranges::all_of(live, connected)
               ? QString()
               : u"it needs the processes of all ranks; `replay` starts them again"_s;
}

bool RunSaver::hasWholeLogs() const {
    if (showsFile()) {
        return std::ranges::all_of(m_record.opener.file()->file.ranks,
                                   [](const RecordedRank& rank) { return rank.data.version != 0; });
    }
    const RewindSettings& settings = m_core.pasts.settings();
    return settings.mode != RewindMode::Rerun && !settings.domino &&
           m_core.ranks.count() == m_core.ranks.firstCount();
}

std::pair<int, quint64> RunSaver::extent() const {
    const Timeline& timeline = m_record.recording.timeline();
    quint64 events = 0;
    for (int rank = 0; rank < timeline.rankCount(); ++rank) {
        events += timeline.lastEvent(RankId(rank)).value();
    }
    return {m_core.job.serial(), events};
}

bool RunSaver::isSaved() const {
    return (!m_hasNewBookmark || bookmarks().empty()) && (showsFile() || m_savedExtent == extent());
}

Task<QString> RunSaver::save(const Request& request) {
    return fromCallback<QString>(std::bind_front(&RunSaver::prepare, this, request));
}

void RunSaver::prepare(const Request& request, const ResultHandler<QString>& done) {
    if (const QString why = whyNotSave(); !why.isEmpty()) {
        done(Error{ErrorCode::Unavailable, why});
        return;
    }
    if (request.data == Data::Needed && !hasWholeLogs()) {
        done(Error{ErrorCode::Unavailable,
                   u"this run has no whole data log; use `stopline record --data=all`"_s});
        return;
    }
    m_request = std::make_unique<QObject>();
    m_stops.targets.refresh([this, request, done, wanted = QPointer(m_request.get())] {
        if (const QString why = wanted ? whyNoRun() : QString(); !why.isEmpty()) {
            cancelSave();
            done(Error{ErrorCode::Unavailable, why});
        } else if (wanted) {
            begin(request, done);
        }
    });
}

void RunSaver::cancelSave() {
    m_request.reset();
    m_save.reset();
}

/// A run that is saved in its past opens there, unless it has a bookmark.
SavedPlaces RunSaver::currentPlaces(const Request& request) const {
    SavedPlaces places = m_record.recording.execution().places;
    if (!request.chain.isEmpty()) {
        places.chain.clear();
    }
    for (const OriginLink& link : request.chain) {
        UserBookmark one{u"link-%1"_s.arg(places.chain.size() + 1), u"%1: %2"_s.arg(link.value, link.what),
                         link.rank, link.placeText(), m_stops.planner.present()};
        if (link.target && link.rank.value() < std::ssize(one.targets)) {
            one.targets[std::size_t(link.rank.value())] = *link.target;
            places.chain.push_back(std::move(one));
        }
    }
    if (places.bookmarks.empty() && m_core.ranks.inPast()) {
        places.bookmarks.push_back(m_bookmarks.here(u"saved"_s, {}));
    }
    if (showsFile()) {
        return places;
    }
    places.present = m_stops.planner.present();
    for (std::size_t i = 0; i < places.present.size(); ++i) {
        if (const RankArrival* live = m_core.pasts.present(RankId(int(i)));
            live != nullptr && m_core.pasts.process(RankId(int(i))) != nullptr) {
            places.present[i] = live->target;
        }
    }
    return places;
}

std::vector<int> RunSaver::imagedRanks(const Request& request, const SavedPlaces& places) const {
    QVector<RankId> wanted = request.imaged.value_or(QVector<RankId>());
    if (!request.imaged) {
        for (const UserBookmark& one : places.bookmarks) {
            wanted.prepend(one.shown);
        }
        wanted << m_core.focus.shown() << m_core.focus.get().group;
        for (int i = 0; i < m_core.ranks.firstCount(); ++i) {
            wanted << RankId(i);
        }
    }
    const RewindSettings& settings = m_core.pasts.settings();
    if (!wanted.isEmpty() && (settings.mode == RewindMode::Rerun || settings.domino)) {
        m_core.notices.say(Severity::Warning,
                           u"The run is saved without images, because it has no whole data log."_s,
                           u"Its replay needs the same build of the program."_s);
        return {};
    }
    std::vector<int> ranks;
    std::set<RankId> seen;
    for (const RankId rank : std::as_const(wanted)) {
        if (seen.insert(rank).second && rank.value() < m_core.ranks.firstCount() &&
            (request.imaged || ranks.size() < RestoredRanks::kMostAtOnce)) {
            ranks.push_back(rank.value());
        }
    }
    return ranks;
}

RunToSave RunSaver::liveRun(const Request& request) const {
    const ExecutionState& execution = m_record.recording.execution();
    const SavedPlaces places = currentPlaces(request);
    RunToSave run{execution.spec,
                  {},
                  imagedRanks(request, places),
                  {},
                  {},
                  execution.io.outputs,
                  execution.io.input,
                  execution.io.inputEnded,
                  encodePlaces(places, m_core.job.serial()),
                  m_files.settings()};
    quint64 logBytes = 0;
    for (const RankProcess* live : m_core.ranks.liveProcesses()) {
        logBytes += live->link()->rewindState().logBytes;
        const auto index = std::size_t(live->rank().value());
        run.links[live->rank()] = live->link();
        run.values[live->rank()] = execution.values.of(live->rank());
        if (!places.bookmarks.empty() && index < places.bookmarks.back().targets.size()) {
            run.visited.emplace(live->rank(), places.bookmarks.back().targets[index].place.event);
        }
    }
    constexpr quint64 kSmallLogs = quint64{1} << 30;
    run.hasFailed = request.hasFailed;
    run.needsData = request.data == Data::Needed;
    if (run.needsData || (request.data == Data::IfSmall && hasWholeLogs() && logBytes <= kSmallLogs)) {
        run.ask = [this](RankId rank, const seek::Query& query, const SeekClient::Handler& handler) {
            if (RankProcess* live = m_core.ranks.live(rank)) {
                live->seeker().ask(query, handler);
            }
        };
    }
    return run;
}

bool RunSaver::isFileOfThisRun(const QString& file) const {
    const QFileInfo target(file);
    if (showsFile() && target == QFileInfo(m_record.opener.file()->path)) {
        return true; // the copy fails if another run has replaced the file
    }
    return target == QFileInfo(m_savedFile) && target.lastModified() == m_savedAt &&
           m_savedExtent.first == m_core.job.serial() && m_savedExtent.second <= extent().second;
}

void RunSaver::begin(const Request& request, const ResultHandler<QString>& done) {
    if (const LoadedRecording* file = m_record.opener.file(); showsFile()) {
        m_save = std::make_unique<RecordingCopy>(
            file->path, file->file.seal, isOwnRecording(file->path, file->file),
            encodePlaces(currentPlaces(request), m_core.ranks.restored() ? m_core.job.serial() : 0));
    } else {
        m_save = std::make_unique<LiveSave>(liveRun(request));
    }
    QObject::connect(m_save.get(), &SessionSave::said, m_request.get(),
                     [this](const QString& text) { m_core.notices.say(Severity::Warning, text); });
    QObject::connect(m_save.get(), &SessionSave::progressed, m_request.get(), request.progress);
    QObject::connect(m_save.get(), &SessionSave::finished, m_request.get(),
                     [this, request, done, saved = extent()](const Result<QString>& contents) {
                         if (contents) {
                             m_savedExtent = saved;
                             m_savedFile = request.file;
                             m_savedAt = QFileInfo(request.file).lastModified();
                             m_hasNewBookmark = false;
                         }
                         m_save->disconnect();
                         m_save.release()->deleteLater();
                         m_request.release()->deleteLater();
                         done(contents ? u"Saved %1 %2."_s.arg(request.file, contents.value()) : contents);
                     });
    m_save->start({.file = request.file, .isSameRun = isFileOfThisRun(request.file)});
}

} // namespace stopline::replay
