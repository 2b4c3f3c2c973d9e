#include "replay/debugger/job/recorder/recording_job.h"

#include "replay/protocol/containment_protocol.h"
#include "replay/protocol/optional_agent.h"
#include "replay/protocol/host/background_processes.h"
#include "replay/protocol/link_timeout.h"
#include "gdbmi/base/native/native_text.h"
#include "replay/model/describe/words.h"
#include "replay/debugger/files/store_setup.h"
#include "replay/debugger/job/launch/launch_plan.h"
#include "replay/debugger/job/launch/replay_launch.h"
#include "replay/debugger/job/launch/signal_relay.h"
#include "replay/debugger/job/recorder/flight_recorder.h"
#include "replay/debugger/job/recorder/program_keeper.h"
#include "replay/debugger/job/recorder/recording_files.h"
#include "replay/debugger/job/recorder/recording_job_rank.h"
#include "replay/debugger/job/recorder/recording_room.h"
#include "replay/debugger/job/scattered_search.h"
#include "replay/debugger/link/agent_socket.h"
#include "replay/protocol/host/buffer_reuse.h"
#include "replay/protocol/trace_piece.h"
#include "replay/protocol/wire.h"

#include <QDateTime>
#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <QSysInfo>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <sys/wait.h>
#include <unistd.h>

#include <stopline_version.h>

namespace stopline::replay {

namespace {

/// So long after the launcher's end is waited for the last words of agents.
constexpr int kPatienceMs = 4000;
constexpr std::uint64_t kNegligibleFileBytes = 1 << 20;
constexpr std::size_t kMostUnwrittenBytes = 1 << 20; ///< per rank

std::string bytesOf(const QString& text) {
    return toNative(text);
}

/// By us or by the launcher, not by a fault of its own. Launchers kill agents soon after they told them to end, so it
/// may not be known.
bool toldToEnd(int waitStatus) {
    if (waitStatus == -1) {
        return true;
    }
    const int signal = WIFSIGNALED(waitStatus) ? WTERMSIG(waitStatus) : 0;
    return signal == SIGTERM || signal == SIGKILL || signal == SIGINT || signal == SIGHUP || signal == SIGQUIT;
}

} // namespace

RecordingJob::RecordingJob(const LaunchSpec& spec, const Installation& installation, const QString& file,
                           QObject* parent)
    : QObject(parent), m_spec(spec), m_installation(installation), m_file(file),
      m_fetch(std::bind_front(&RecordingJob::fetchRunning, this)) {
    m_installation.gdb.clear();
    m_launcher.process().setProcessChannelMode(QProcess::ForwardedChannels);
    connect(&m_launcher, &JobLauncher::agentConnected, this, &RecordingJob::onAgent);
    connect(&m_launcher, &JobLauncher::output, this, &RecordingJob::output);
    connect(&m_launcher, &JobLauncher::finished, this, &RecordingJob::onLauncherFinished);
    connect(&m_launcher, &JobLauncher::failedToStart, this, [this](const QString& launcher, const QString& reason) {
        m_startFailed = true;
        emit said(QStringLiteral("the launcher %1 could not be started: %2").arg(launcher, reason));
        onLauncherFinished();
    });
    connect(&m_launcherWatch, &LauncherWatch::deadlocked, this, &RecordingJob::onLauncherDeadlocked);
    connect(&m_outages, &OutageWatch::said, this, &RecordingJob::said);
    m_patience.setSingleShot(true);
    connect(&m_patience, &QTimer::timeout, this, [this] {
        if (agent::AgentSocket::isInputDelayed()) { // the last words of a large job are still being read
            m_patience.start(kPatienceMs);
            return;
        }
        for (const auto& rank : m_ranks) {
            if (rank != nullptr && !rank->complete) {
                rank->faults += "its end was not told within " + std::to_string(kPatienceMs / 1000) +
                                " s after the launcher's; what it did last may be missing\n";
                complete(*rank, -1);
            }
        }
    });
}

RecordingJob::~RecordingJob() = default;

void RecordingJob::setReplay(std::unique_ptr<files::StoreLease> files, Job::Configure configure) {
    m_files = std::move(files);
    m_configureReplay = std::move(configure);
}

void RecordingJob::contain(const QString& store, const QString& report) {
    m_supervisor = {m_installation.agent, QString::fromLatin1(containment::kContainOption), store, report};
}

void RecordingJob::setFlight(const FlightOptions& options) {
    const auto add = [this](ChunkType type, RankId rank, std::string_view bytes, std::uint64_t position) {
        if (m_flight->jobGoesOn() && crowdsDisk()) {
            return tr("%1 has taken half of the free space").arg(m_file);
        }
        return m_writer.add(type, rank.value(), bytes, position) ? QString()
                                                                 : tr("%1 cannot be written (%2)").arg(m_file, qt_error_string(m_writer.fault()));
    };
    const auto whyNoRoom = [this](std::uint64_t bytes, int error) {
        if (error != 0 || diskSpace().freeBytes < bytes) {
            return tr("%1 cannot be written (%2)").arg(m_file, qt_error_string(error != 0 ? error : ENOSPC));
        }
        const bool crowds = m_flight->jobGoesOn() && crowdsDisk(bytes);
        return crowds ? tr("%1 has taken half of the free space").arg(m_file) : QString();
    };
    m_flight = std::make_unique<FlightRecorder>(options, FlightFile{add, [this] { return flush(); }, &m_writer, whyNoRoom});
    m_flight->relayOutputOf(m_launcher.process());
    connect(m_flight.get(), &FlightRecorder::said, this, &RecordingJob::said);
    connect(m_flight.get(), &FlightRecorder::idle, this, &RecordingJob::watchLauncher);
    connect(m_flight.get(), &FlightRecorder::idle, this, &RecordingJob::checkComplete, Qt::QueuedConnection);
}

/// The program may need the disk for its results.
bool RecordingJob::crowdsDisk(std::uint64_t furtherBytes) const {
    const std::optional<files::Store> store = m_files ? std::optional(m_files->ofRun(0)) : std::nullopt;
    const std::uint64_t free = diskSpace().unclaimedBytes(store ? &*store : nullptr);
    return m_writer.bytesWritten() + furtherBytes > files::fairShare(free, m_writer.bytesWritten());
}

files::DiskSpace RecordingJob::diskSpace() const {
    return files::DiskSpace::of(m_writer.partName().c_str());
}

void RecordingJob::captureOutput() {
    m_launcher.captureOutput();
}

QString RecordingJob::flush() {
    for (const auto& rank : m_ranks) {
        if (rank != nullptr && !rank->complete) {
            keep(*rank, true);
        }
    }
    return fromNative(m_writer.partName());
}

const agent::AgentLink* RecordingJob::link(RankId rank) const {
    const Rank* found = rankOf(rank.value());
    return found != nullptr ? found->link.data() : nullptr;
}

QString RecordingJob::start() {
    LaunchPlan plan = planLaunch(m_configureReplay ? withoutLauncherOutput(m_spec) : m_spec, m_installation);
    for (qsizetype i = 0; m_agentsAreOptional && !m_configureReplay && i < plan.arguments.size(); ++i) {
        if (plan.arguments[i] == m_installation.agent) {
            plan.arguments.insert(++i, QString::fromLatin1(agent::kOptionalOption));
        }
    }
    if (!plan.error.isEmpty()) {
        return plan.remedy.isEmpty() ? plan.error : plan.error + u' ' + plan.remedy;
    }
    if (const QString wrong = whyNoRecording(m_file); !wrong.isEmpty()) {
        return wrong;
    }
    if (const std::string wrong = m_writer.open(bytesOf(m_file)); !wrong.empty()) {
        return QStringLiteral("The recording cannot be written: %1. Name another file with -o.")
            .arg(fromNative(wrong));
    }
    m_awaitsPartName = !m_writer.hasUsualPartName();
    if (const QString wrong = m_launcher.listen(plan.listen); !wrong.isEmpty()) {
        m_writer.discard();
        return wrong;
    }
    CreatedStore store = m_configureReplay ? CreatedStore{std::move(m_files), {}} : createFileStore(m_spec.workingDirectory, false, m_installation.agent);
    m_files = std::move(store.lease);
    if (m_files && !m_files->beginRun(0)) {
        m_files->ofRun(0).clearFlag(files::kJournalComplete);
    }
    if (m_flight && m_files) {
        m_flight->setFileStore(m_files->ofRun(0));
    }
    if (!store.problem.isEmpty()) {
        emit said(store.problem);
    }
    if (m_spec.inputFile.isEmpty()) {
        m_input = std::make_unique<InputTee>(STDIN_FILENO, m_launcher.process(), this);
        connect(&m_launcher.process(), &QProcess::started, m_input.get(), &InputTee::start);
    }
    m_launcher.prepare(m_spec);
    if (m_flight) {
        m_flight->setStepLimit(stepLimitOf(QStringList(plan.program) + plan.arguments, m_launcher.process().processEnvironment()));
    }
    m_started = QDateTime::currentMSecsSinceEpoch() * 1'000'000;
    if (const QString wrong = m_flight && m_flight->history() ? m_flight->history()->start(m_file, m_started) : QString(); !wrong.isEmpty()) {
        m_writer.discard();
        return wrong;
    }
    m_room = std::make_unique<RecordingRoom>(m_writer, [this] { return m_flight && m_flight->saving(); });
    connect(m_room.get(), &RecordingRoom::said, this, &RecordingJob::said);
    if (m_flight) {
        connect(m_flight.get(), &FlightRecorder::needsRoom, m_room.get(), &RecordingRoom::giveWayOn, Qt::DirectConnection);
    }
    m_clock.start();
    writeJob();
    if (m_supervisor.isEmpty()) {
        m_launcher.start(plan.program, plan.arguments);
    } else {
        m_launcher.startUnder(m_supervisor, plan.program, plan.arguments);
    }
    return {};
}

void RecordingJob::writeJob() {
    const QString directory =
        m_spec.workingDirectory.isEmpty() ? QDir::currentPath() : m_spec.workingDirectory;
    add(ChunkType::Job, -1,
        encodeFileFields({{"stopline", STOPLINE_VERSION},
                          {"command", bytesOf(launchWords(m_spec).join(u'\n'))},
                          {"directory", bytesOf(QDir(directory).absolutePath())},
                          {"started", std::to_string(m_started)},
                          {"noted", std::to_string(m_spec.alsoNoted)},
                          {"excerpts", "1"},
                          {"recorder", QSysInfo::machineHostName().toStdString()},
                          {"ranks", std::to_string(m_ranks.size())}}));
}

void RecordingJob::kill() {
    // Open MPI 4's mpirun takes a second to end a job, and may crash or hang if a rank is in MPI_Finalize.
    // On one host the agents can do without it.
    m_launcherStopped = !m_ranks.empty() && isOpenMpi4Launcher(m_launcher.pid()) &&
                        std::ranges::all_of(m_ranks, [](const auto& rank) { return rank && rank->link && !rank->link->hello().remote; });
    signalLauncher(m_launcherStopped ? SIGSTOP : SIGTERM);
    for (const auto& rank : m_ranks) {
        if (m_launcherStopped && !rank->complete) {
            rank->link->kill();
        }
    }
    QTimer::singleShot(kPatienceMs, this, [this] { signalLauncher(SIGKILL); });
}

bool RecordingJob::abandon(int signal) {
    if (m_launcher.process().state() != QProcess::Running || m_launcher.isOver()) {
        return false;
    }
    m_over = true;
    m_fetch.stop();
    disconnect(&SignalRelay::start(SignalRelay::Scope::All), nullptr, this, nullptr);
    SignalRelay::holdLauncher(false);
    if (m_flight) {
        m_flight->abandon();
    }
    for (const auto& rank : m_ranks) {
        if (rank != nullptr) {
            rank->complete = rank->unrecorded = true;
            m_outages.forget(RankId(rank->number));
            delete rank->link.data();
        }
    }
    disconnect(&m_launcher, &JobLauncher::finished, this, nullptr);
    connect(&m_launcher.process(), &QProcess::finished, this, [](int code, QProcess::ExitStatus status) {
        ::_exit(status == QProcess::NormalExit ? std::max(code, 1) : 128 + code);
    });
    sayFault(tr("Stopline has failed (%1). The job goes on unrecorded, and %2 holds its earlier events. Please report this bug.")
                 .arg(QString::fromLocal8Bit(::strsignal(signal)), fromNative(m_writer.partName())));
    return true;
}

RecordingJob::Rank* RecordingJob::rankOf(std::int32_t number) const {
    const auto index = static_cast<std::size_t>(number);
    return number >= 0 && index < m_ranks.size() ? m_ranks[index].get() : nullptr;
}

void RecordingJob::onAgent(agent::AgentLink* link) {
    link->setParent(this);
    const agent::Hello& hello = link->hello();
    const bool room = m_jobs.find(hello.job) != nullptr || hello.size <= kMaxFileRank - m_jobs.rankCount();
    const int inJob = std::clamp(std::max(hello.size, hello.rank + 1), 1, kMaxFileRank);
    if (room) {
        m_jobs.add(hello.job, inJob, spawnerOf(hello.spawner.toStdString()));
        nameRanks(m_jobs);
    }
    const std::int32_t number = m_jobs.row(hello.job, hello.rank).value();
    const auto size = static_cast<std::size_t>(m_jobs.rankCount());
    if (number < 0 || rankOf(number) != nullptr || m_over) {
        link->deleteLater();
        return;
    }
    link->setName(rankText(RankId(number)));
    if (m_ranks.size() < size) {
        m_ranks.resize(size);
        writeJob();
        m_fetch.start(size);
    }
    m_ranks[static_cast<std::size_t>(number)] = std::make_unique<Rank>();
    Rank& rank = *m_ranks[static_cast<std::size_t>(number)];
    rank.number = number;
    rank.link = link;
    m_fetch.add(number, hello.host);
    add(ChunkType::Rank, number,
        encodeFileFields({{"job", QString::number(hello.job, 16).toStdString()},
                          {"rank", std::to_string(hello.rank)},
                          {"size", std::to_string(inJob)},
                          {"spawner", hello.spawner.toStdString()},
                          {"host", bytesOf(hello.host)},
                          {"program", bytesOf(hello.program)},
                          {"command", m_storeData ? hello.command : ""},
                          {"threads", m_storeData ? hello.threads : ""},
                          {"directory", bytesOf(hello.directory)},
                          {"clock", std::to_string(hello.clockOffsetNs)}}));
    connect(link, &agent::AgentLink::statusChanged, this,
            [this, &rank](const agent::RankStatus&, const agent::RankStatus& now) {
                if (now.ended) {
                    onEnded(rank);
                }
            });
    connect(link, &agent::AgentLink::modulesTold, this, [this, &rank] {
        rank.modules = rank.link->modules();
        add(ChunkType::Modules, rank.number, rank.modules);
        if (m_storeData) {
            m_programs = m_programs ? m_programs : std::make_shared<ProgramKeeper>(kDefaultProgramBytes);
            m_programs->add(parseModules(rank.modules));
        }
    });
    connect(link, &agent::AgentLink::fault, this,
            [this, &rank](const QString& code, const QString& text, const QString& remedy) { onFault(rank, code, text, remedy); });
    connect(link, &agent::AgentLink::closed, this, [this, &rank] { onClosed(rank); });
    agent::RankConfig config = rankConfigOf(m_spec, m_installation);
    config.gate = trace::Gate::None; // the agent sees to it
    config.incarnation = Incarnation(1);
    config.randomizeAddresses = !m_fixedAddresses;
    config.record = true;
    config.files = m_files ? QByteArray(m_files->settings().encode().c_str()) : QByteArray();
    config.jitter = m_jitter;
    config.findRaces = m_findRaces;
    config.data.use = m_storeData ? agent::DataUse::Store : agent::DataUse::Off;
    if (m_storeData) {
        agent::keepFreedBuffers();
    }
    if (m_flight) {
        m_flight->add(RankId(number), link, config);
    }
    if (m_configureReplay) {
        m_configureReplay(RankId(number), config);
    }
    connect(link, &agent::AgentLink::dataReceived, this, [this, &rank](agent::DataHeader header, const QByteArray& bytes) {
        keepData(rank, header, {bytes.constData(), std::size_t(bytes.size())});
    });
    link->configure(config);
}

void RecordingJob::onFault(Rank& rank, const QString& code, const QString& text, const QString& remedy) {
    const auto is = [&code](const char* known) { return code == QLatin1StringView(known); };
    const RankId id(rank.number);
    if (is(agent::kLinkRestoredCode)) {
        rank.wasCutOff = true;
        m_outages.onRestored(id);
    } else if (is(agent::kLinkLostCode)) {
        if (!rank.complete) {
            m_outages.onLost(id, rank.link->hello().host);
        }
    } else if (is(agent::kUnrecordedCode)) {
        rank.unrecorded = true;
        rank.faults += "its recording ends early, because " + bytesOf(text) + '\n';
        emit said(tr("The recording of rank %1 ends here, because %2. The job goes on, but that rank cannot be saved. %3")
                      .arg(rankText(id), text, remedy));
    } else {
        m_unknownMpi = m_unknownMpi || is("mpi-unknown") || is("mpi-static");
        if (!is(agent::kBackgroundEndedCode)) {
            rank.faults += bytesOf(text) + '\n';
        }
        sayFault(remedy.isEmpty() ? text : text + u' ' + remedy);
    }
}

void RecordingJob::keepData(Rank& rank, agent::DataHeader header, std::string_view bytes) {
    using Kind = agent::DataHeader::Kind;
    if ((header.kind == Kind::Calls || header.kind == Kind::Contents) && !rank.dataLost) {
        const ChunkType type = header.kind == Kind::Calls ? ChunkType::DataCalls : ChunkType::DataContents;
        const bool crowds = crowdsDisk();
        rank.dataLost = crowds || !m_writer.add(type, rank.number, bytes, header.value);
        if (rank.dataLost) {
            sayFault(tr("%1: %2. The job goes on, but its data log is cut short.")
                         .arg(m_file, crowds ? tr("It has taken half of the free space") : qt_error_string(m_writer.fault())));
        }
    } else if (header.kind == Kind::Blocks) {
        agent::TracePiece piece = wire::decode<agent::TracePiece>(bytes).value_or(agent::TracePiece());
        rank.sites.insert_range(piece.sites);
        for (std::string& state : piece.bookmarks) {
            m_writer.addBookmark(rank.number, std::move(state));
        }
    } else if (header.kind == Kind::Answer) {
        add(ChunkType::DataDigest, rank.number, std::string(bytes));
    } else if (header.kind == Kind::End && bytes.size() == sizeof(trace::LogPosition)) {
        const trace::LogPosition end = agent::decodeEntries<trace::LogPosition>(bytes).front();
        add(ChunkType::DataEnd, rank.number,
            encodeFileFields({{"version", std::to_string(trace::kDataLogVersion)},
                              {"calls", std::to_string(end.calls)},
                              {"bytes0", std::to_string(end.bytes[0])},
                              {"bytes1", std::to_string(end.bytes[1])},
                              {"limit", std::to_string(header.value)}}));
        if (const auto limit = static_cast<trace::DataLimit>(header.value); limit != trace::DataLimit::None) {
            sayFault(tr("The data log ends early, because a rank %1.").arg(rank.link->rewindState().explain(limit)));
        }
    }
}

/// What is wrong with the program or the machine is wrong for every rank, and said once.
void RecordingJob::sayFault(const QString& text) {
    if (!m_faultsSaid.contains(text)) {
        m_faultsSaid << text;
        emit said(text);
    }
}

bool RecordingJob::fetchRunning(std::int32_t number) {
    Rank* rank = rankOf(number);
    if (rank->fetching || rank->ending || rank->complete || rank->link.isNull() || !rank->link->connected() ||
        rank->link->status().pid == 0) {
        return false;
    }
    if (rank->unwritten && rank->link->image().blocks.size() > kMostUnwrittenBytes) {
        keep(*rank, false); // until the file has room, further events wait in the rank's own buffer
        return true;
    }
    rank->fetching = true;
    fetch(*rank, [this, rank](bool ok) {
        rank->fetching = false;
        if (ok && !rank->ending && !rank->complete) {
            const auto& bytes = rank->link->image().header;
            const auto* header = bytes.size() >= sizeof(trace::MappingHeader) ? reinterpret_cast<const trace::MappingHeader*>(bytes.data()) : nullptr;
            const bool keepsStaged = header != nullptr && m_flight && m_flight->history() &&
                                     rank->stagedEvents.isDue({.time = std::chrono::milliseconds(m_clock.elapsed()),
                                                               .events = header->eventCount.load(),
                                                               .firstStaged = header->stagedFirst.load(),
                                                               .ranks = m_ranks.size()});
            keep(*rank, keepsStaged);
            if (header != nullptr) {
                emit fetched(RankId(rank->number), EventIndex(header->eventCount.load()), header->insideCall.load() != 0);
            }
        }
    });
    return true;
}

void RecordingJob::fetch(Rank& rank, std::function<void(bool)> then) {
    const RankId id(rank.number);
    if (rank.link->hello().remote) {
        m_outages.onAsked(id);
    }
    rank.link->pull([this, id, then = std::move(then)](bool ok) {
        m_outages.onAnswered(id);
        then(ok);
    });
}

/// Writes what is new of a rank.
void RecordingJob::keep(Rank& rank, bool last) {
    takeOverPartName();
    const trace::RankImage& image = rank.link.isNull() ? rank.image : rank.link->image();
    if (rank.wasCutOff && image.blocksFrom > m_writer.blocksWritten(rank.number)) {
        sayFault(tr("The recording lacks events of rank %1, whose trace buffer has overflowed. Raise --keep.")
                     .arg(rankText(RankId(rank.number))));
    }
    if (!last && m_writer.bytesWritten() > kNegligibleFileBytes && crowdsDisk()) {
        rank.unwritten = true;
        sayFault(tr("%1 has taken half of the free space. The job goes on; its further events are written when there is room, or at its end.").arg(m_file));
        return;
    }
    rank.unwritten = !m_writer.addImage(rank.number, image, last);
    if (rank.unwritten) {
        sayNoRoom();
    } else if (!rank.link.isNull() && rank.link->connected()) {
        // The blocks of a killed agent's rank have not been surveyed, so they stay for sites().
        rank.link->releaseBlocks(m_writer.blocksWritten(rank.number));
    }
}

/// The same of what is no part of an image.
void RecordingJob::add(ChunkType type, std::int32_t rank, std::string bytes) {
    if (!m_writer.add(type, rank, bytes)) {
        m_unwritten.push_back({type, rank, std::move(bytes)});
        sayNoRoom();
    }
}

void RecordingJob::sayNoRoom() {
    if (!m_faultSaid && !(m_room && m_room->isDeleted())) {
        m_faultSaid = true;
        emit said(QStringLiteral(
                      "%1: %2. The job goes on; unless there is room again at its end, its recording is cut "
                      "short here.")
                      .arg(QString::fromLocal8Bit(m_writer.partName().c_str()),
                           QString::fromLocal8Bit(std::strerror(m_writer.fault()))));
    }
}

void RecordingJob::onEnded(Rank& rank) {
    if (rank.ending || rank.complete) {
        return;
    }
    rank.ending = true;
    fetch(rank, [this, &rank](bool ok) {
        if (ok) {
            const int status = rank.link->status().waitStatus;
            m_flight ? m_flight->onEnded(RankId(rank.number)) : rank.link->finish();
            complete(rank, status);
        } // else its closed() follows
    });
}

/// Its agent has gone. When that was killed, the rank died with it, and what it has recorded is still in its
/// mapping.
void RecordingJob::onClosed(Rank& rank) {
    if (m_launcherStopped && allOfScattered(m_ranks, [](const auto& one) { return !one || !one->link || !one->link->connected(); })) {
        signalLauncher(SIGKILL);
    }
    if (rank.complete) {
        return;
    }
    if (m_outages.isLost(RankId(rank.number))) {
        rank.unrecorded = true;
        rank.faults += "its connection was lost; its later events and its end are missing\n";
    }
    if (rank.unrecorded) {
        complete(rank, rank.link->status().ended ? rank.link->status().waitStatus : -1);
        return;
    }
    rank.link->readOrphan([this, &rank](agent::Orphan orphan) {
        if (rank.complete) {
            return;
        }
        const agent::RankStatus& status = rank.link->status();
        const bool started = status.pid > 0;
        if (started && orphan != agent::Orphan::Read) {
            rank.faults +=
                "the connection to its agent ended before its end was told; what it did last may be missing\n";
        }
        rank.withAgent = started && !status.ended && orphan != agent::Orphan::Lives;
        complete(rank, status.ended ? status.waitStatus : -1);
    });
}

QString RecordingJob::endedBy(const Rank& rank) const {
    if (!toldToEnd(rank.waitStatus) || rank.unrecorded) {
        return {};
    }
    return !m_endedBy.isEmpty() ? m_endedBy
           : rank.withAgent     ? QStringLiteral("ended when its agent was killed (launchers do so to end a job)")
                                : QString();
}

void RecordingJob::complete(Rank& rank, int waitStatus) {
    rank.complete = true;
    rank.waitStatus = waitStatus;
    m_outages.forget(RankId(rank.number));
    if (!rank.unrecorded || waitStatus != -1) {
        noteFailure(rank);
    }
    keep(rank, true);
    if (!rank.link.isNull() && !rank.link->values().isEmpty()) {
        add(ChunkType::Values, rank.number, rank.link->values().toStdString());
    }
    add(ChunkType::Exit, rank.number,
        encodeFileFields({{"status", std::to_string(waitStatus)},
                          {"by", endedBy(rank).toStdString()},
                          {"faults", rank.faults}}));
    watchLauncher();
    checkComplete();
}

void RecordingJob::watchLauncher() {
    if (!m_launcher.isOver() && !(m_flight && m_flight->holdsRanks()) &&
        allOfScattered(m_ranks, [](const auto& one) { return !one || one->complete; })) {
        m_launcherWatch.start(m_launcher.launcherPid());
    }
}

void RecordingJob::onLauncherDeadlocked() {
    if (m_launcher.isOver() || std::ranges::any_of(m_ranks, [](const auto& one) { return one && (!one->complete || one->unrecorded); })) {
        return;
    }
    emit said(QStringLiteral("All ranks have ended, but Open MPI's launcher is deadlocked in its clean-up and is "
                             "killed. The recording is complete."));
    m_launcherKilled = true;
    signalLauncher(m_supervisor.isEmpty() ? SIGKILL : SIGTERM);
}

void RecordingJob::onLauncherFinished() {
    if (m_launcher.isOver()) {
        return;
    }
    m_launcher.markOver();
    m_outages.onJobOver();
    const QProcess& ended = m_launcher.process();
    m_exitCode = m_startFailed                                ? 127
                 : m_launcherKilled                           ? m_failureCode
                 : ended.exitStatus() == QProcess::NormalExit ? ended.exitCode()
                                                              : 128 + ended.exitCode();
    m_patience.start(kPatienceMs);
    // Agents' last words may still be on their way.
    QTimer::singleShot(0, this, &RecordingJob::checkComplete);
}

void RecordingJob::checkComplete() {
    if (m_over || !m_launcher.isOver() || (m_flight && m_flight->saving())) {
        return;
    }
    if (!allOfScattered(m_ranks, [](const auto& one) { return !one || one->complete; })) {
        return;
    }
    m_over = true;
    m_fetch.stop();
    m_patience.stop();
    // Open MPI 4's launcher sometimes crashes when it ends a failed job.
    if (m_launcher.process().exitStatus() == QProcess::CrashExit && m_launcher.process().exitCode() == SIGSEGV && m_failureWeight >= 3 &&
        m_exitCode != m_failureCode) {
        m_exitCode = m_failureCode;
        emit said(QStringLiteral("The launcher has crashed. The exit code is that of the first failure: %1.").arg(failure()));
    }
    if (m_launcher.removeSessionDirectory()) {
        removeLaunchersParent();
    }
    writeFile();
}

} // namespace stopline::replay
