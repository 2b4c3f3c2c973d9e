// The front end's time and memory for a hanging job on simulated hosts: bench_hosts RANKS [HANG].
// The program is also its own launcher, and then plays the relays and agents of all hosts.
//
// After MPI_Init and a reduction, the ranks wait as HANG says:
//   one   (default) the last rank for a message from rank 0, and the others in a second reduction
//   half  the odd ranks for a message from any source, and the even ones in that reduction
//   ring  each rank for a message from the next one
#include "replay/protocol/commands.h"
#include "tests/bench/timeline/halo.h" // before Qt, whose macros clash with it

#include "replay/analyses/assembly/session.h"
#include "replay/analyses/session/api/finding_api.h"
#include "replay/debugger/link/agent_link_impl.h"
#include "replay/debugger/session/api/uses.h"
#include "replay/debugger/session/inspect/rank_queries.h"
#include "replay/debugger/session/inspect/stack_tree.h"
#include "replay/protocol/messages.h"
#include "replay/protocol/peek_protocol.h"
#include "replay/protocol/staging_transfer.h"
#include "replay/protocol/tracer_protocol.h"
#include "replay/protocol/wire.h"

#include <QCoreApplication>
#include <QElapsedTimer>

#include <cstdio>
#include <fstream>

namespace {

using namespace stopline;
using agent::Channel;
using agent::DataHeader;
namespace messages = agent::messages;
using agent::TracerReport;

constexpr int kRanksPerHost = 128;

/// What the ranks of the simulated job have recorded, and where they are.
class HangingJob {
  public:
    HangingJob(int ranks, std::string hang) : m_ranks(ranks), m_hang(std::move(hang)) {
        constexpr int kLibraries = 60;
        for (int i = 0; i < kLibraries; ++i) {
            m_libraries.push_back("/usr/lib/x86_64-linux-gnu/openmpi/lib/openmpi3/mca_" + std::to_string(i) +
                                  ".so");
        }
        m_world = bench::recordWith(ranks, [](trace::Recorder&) {}).comms;
    }

    [[nodiscard]] int ranks() const { return m_ranks; }
    [[nodiscard]] const std::vector<std::string>& libraries() const { return m_libraries; }

    [[nodiscard]] std::string stackOf(int rank) const {
        const std::string mpi = "/usr/lib/x86_64-linux-gnu/libmpi.so.40";
        const bool receives = sourceOf(rank) != kNoPeer;
        return wire::encode(peek::Answer{{{0x7000, "opal_progress", "", 0, mpi},
                                          {0x7100, "ompi_request_default_wait", "", 0, mpi},
                                          {0x7200, receives ? "PMPI_Recv" : "PMPI_Allreduce", "", 0, mpi},
                                          {0x1000, "exchange", "/src/halo.c", receives ? 31 : 38},
                                          {0x1100, "step", "/src/solver.c", 112},
                                          {0x1200, "main", "/src/solver.c", 240}}});
    }

    [[nodiscard]] std::string traceOf(int rank, const messages::Pull& pull) {
        const trace::RankImage& image = imageFor(sourceOf(rank));
        agent::TraceHeader header{};
        std::string parts;
        const auto add = [&parts](const std::vector<std::byte>& part, std::uint64_t from) {
            parts.append(reinterpret_cast<const char*>(part.data()) + from, part.size() - from);
            return std::uint32_t(part.size() - from);
        };
        header.id = pull.id;
        header.dictionaryFrom = pull.dictionary;
        header.commsFrom = pull.comms;
        std::vector<std::byte> own = image.header;
        auto& mapped = *reinterpret_cast<trace::MappingHeader*>(own.data());
        mapped.worldRank = rank;
        mapped.insideCall = 1;
        mapped.commLength = m_world.size();
        header.headerBytes = add(own, 0);
        header.stagingBytes = add(image.staging, 0);
        header.dictionaryBytes = add(image.dictionary, header.dictionaryFrom);
        header.commsBytes = add(m_world, header.commsFrom);
        return std::string(reinterpret_cast<const char*>(&header), sizeof header) + parts;
    }

  private:
    [[nodiscard]] std::int32_t sourceOf(int rank) const {
        if (m_hang == "ring") {
            return (rank + 1) % m_ranks;
        }
        if (m_hang == "half") {
            return rank % 2 == 1 ? kAnySource : kNoPeer;
        }
        return rank + 1 == m_ranks ? 0 : kNoPeer;
    }

    /// It has a packed staging area, and not the job's communicator.
    const trace::RankImage& imageFor(std::int32_t source) {
        const auto [known, isNew] = m_images.try_emplace(source);
        trace::RankImage& image = known->second;
        if (isNew) {
            const std::vector<trace::EventDetails> halo = bench::iteration(0, 1);
            std::vector<trace::EventDetails> events(2);
            events[0].function = events[1].function = trace::FunctionId::Init;
            events[1].kind = trace::EventKind::End;
            events.insert(events.end(), halo.end() - 2, halo.end());
            events.push_back(source == kNoPeer ? events[2] : halo.front());
            events.back().function =
                source == kNoPeer ? trace::FunctionId::Allreduce : trace::FunctionId::Recv;
            events.back().recvPeer = source;
            // Any code of this program will do for a call site.
            events.back().site = CodeAddress(reinterpret_cast<std::uintptr_t>(&bench::world) + 8);
            image = bench::recording(events, 0, 1, 1);
            const std::string packed = agent::packStaging(
                {reinterpret_cast<const char*>(image.staging.data()), image.staging.size()},
                *reinterpret_cast<const trace::MappingHeader*>(image.header.data()));
            const std::span bytes = std::as_bytes(std::span(packed));
            image.staging = std::vector(bytes.begin(), bytes.end());
        }
        return image;
    }

    int m_ranks;
    std::string m_hang;
    std::vector<std::string> m_libraries;
    std::vector<std::byte> m_world;
    std::map<std::int32_t, trace::RankImage> m_images;
};

/// A relay with its agents. The number of an agent is its rank.
class SimulatedHost : public QObject {
  public:
    SimulatedHost(HangingJob& job, int first, QObject* parent) : QObject(parent), m_job(job) {
        connect(&m_socket, &QTcpSocket::readyRead, this, [this] { receive(); });
        m_socket.connectToHost(QHostAddress::LocalHost,
                               qEnvironmentVariable(agent::kConnectVariable).section(u':', -1).toUShort());
        messages::Hello hello{.token = qgetenv(agent::kTokenVariable).toStdString(),
                              .version = agent::kProtocolVersion,
                              .host = "node" + std::to_string(first / kRanksPerHost),
                              .isRelay = true,
                              .size = job.ranks()};
        agent::writeTo(m_socket, nullptr, agent::encodeFrame(Channel::Hello, {}, wire::encode(hello)));
        hello.isRelay = false;
        for (int rank = first; rank < std::min(first + kRanksPerHost, job.ranks()); ++rank) {
            hello.rank = rank;
            m_merger.add(rank, Channel::Hello, wire::encode(hello));
        }
        agent::writeTo(m_socket, nullptr, m_merger.take());
    }

  private:
    void receive() {
        m_reader.append(agent::bytesView(m_socket.readAll()));
        for (agent::Frame frame; m_reader.next(frame);) {
            for (const std::uint32_t rank : m_splitter.agentsOf(frame)) {
                if (const std::string confirmed = m_logs[rank].take(frame); !confirmed.empty()) {
                    m_merger.add(rank, agent::kRelayChannel, confirmed);
                }
                answer(int(rank), frame);
            }
        }
        agent::writeTo(m_socket, nullptr, m_merger.take());
    }

    void answer(int rank, const agent::Frame& frame) {
        std::string_view body = frame.body;
        DataHeader header{};
        if (frame.channel() == Channel::Config) {
            sendState(rank, {.atGate = true});
        } else if (frame.channel() == Channel::Pull) {
            m_merger.add(rank, Channel::Trace,
                         m_job.traceOf(rank, wire::decode<messages::Pull>(body).value()));
        } else if (frame.channel() == Channel::Command &&
                   agent::Command::decode(body).is<agent::commands::Stop>()) {
            report(rank, {.kind = TracerReport::Kind::Paused, .pc = 0x7000, .libraries = m_job.libraries()});
        } else if (frame.channel() != Channel::Data || !agent::takeDataHeader(body, header)) {
            return;
        } else if (header.kind == DataHeader::Kind::Peek) {
            m_merger.add(rank, Channel::Data, agent::encodeData(header, m_job.stackOf(rank)));
        } else if (agent::TracerCommand(header.value) == agent::TracerCommand::Seize) {
            report(rank, {.kind = TracerReport::Kind::Seized, .pc = 0x7300});
        } else if (agent::TracerCommand(header.value) == agent::TracerCommand::Continue) {
            sendState(rank, {.progress = {.event = 5, .insideCall = true}});
        }
    }

    /// The rank is there because real ranks differ in their pids, so that their states are never merged.
    void sendState(int rank, messages::State state) {
        state.pid = QCoreApplication::applicationPid();
        state.worldRank = rank;
        state.alive = true;
        state.mpiLinked = true;
        m_merger.add(rank, Channel::State, wire::encode(state));
    }

    void report(int rank, const TracerReport& what) {
        m_merger.add(rank, Channel::Data,
                     agent::encodeData({DataHeader::Kind::Tracer, 0}, wire::encode(what)));
    }

    HangingJob& m_job;
    QTcpSocket m_socket;
    agent::FrameReader m_reader;
    agent::FrameSplitter m_splitter;
    agent::FrameMerger m_merger;
    std::map<std::uint32_t, agent::ResendLog> m_logs;
};

int playHosts(int ranks, const std::string& hang) {
    HangingJob job(ranks, hang);
    QObject hosts;
    for (int first = 0; first < ranks; first += kRanksPerHost) {
        new SimulatedHost(job, first, &hosts);
    }
    return QCoreApplication::exec();
}

/// Runs the event loop until `done`, and prints what this process has taken for that.
void stage(const char* name, const std::function<void()>& begin, const std::function<bool()>& done) {
    const double start = bench::now();
    QElapsedTimer wall;
    wall.start();
    begin();
    while (!done()) {
        if (wall.hasExpired(600'000)) {
            std::fprintf(stderr, "%s: not within 10 minutes\n", name);
            std::_Exit(1);
        }
        QCoreApplication::processEvents(QEventLoop::WaitForMoreEvents);
    }
    std::ifstream status("/proc/self/status");
    for (std::string word; status >> word && word != "VmHWM:";) {
    }
    long kilobytes = 0;
    status >> kilobytes;
    std::printf("%-8s %6.2f s of CPU, %6.2f s elapsed, peak %5ld MB\n", name, bench::since(start),
                double(wall.elapsed()) / 1000, kilobytes / 1024);
    std::fflush(stdout);
}

[[noreturn]] void measure(int ranks, const QString& hang) {
    qputenv("STOPLINE_GDB_RANKS", "0");
    qputenv("STOPLINE_BENCH_HANG", hang.toLatin1());
    replay::Session session;
    const replay::Implementations& api = session.api();
    replay::LaunchSpec launch;
    launch.launcher = launch.program = QCoreApplication::applicationFilePath();
    launch.ranks = ranks;
    session.api().job.setLaunch(launch);
    std::printf("%d simulated ranks on %d simulated hosts\n", ranks, (ranks - 1) / kRanksPerHost + 1);

    int waiting = 0;
    stage(
        "connect", [&] { session.api().control.run(); },
        [&] {
            while (waiting < session.api().ranks.rankCount() &&
                   session.api().ranks.live(RankId(waiting)).insideMpi) {
                ++waiting;
            }
            return waiting == ranks;
        });
    bool told = false;
    QObject::connect(&api.events, &replay::SessionEvents::findingsChanged, &api.events,
                     [&] { told = !api.findings->findings().empty(); });
    stage(
        "verdict", [&] { api.findings->setWatching(true); }, [&] { return told; });
    const QString verdict = api.findings->findings().front().text;
    api.findings->setWatching(false);
    api.findings->cancel();

    bool stopped = false;
    QObject::connect(&session.api().events, &replay::SessionEvents::stopped, &session.api().events,
                     [&stopped] { stopped = true; });
    stage(
        "pause", [&] { session.api().control.pause(); }, [&] { return stopped; });
    QStringList tree;
    TaskGroup requests;
    const auto merge = [&tree](const Result<QVector<replay::ThreadStack>>& stacks) {
        tree = replay::stackTreeLines(replay::mergeStacks(stacks.value()));
    };
    stage(
        "stacks",
        [&] {
            requests.start(
                api.threads.collectStacks(everyRank(api.ranks), replay::Threads::SelectedForMerging), merge);
        },
        [&] { return !tree.isEmpty(); });
    for (const QString& line : QStringList(verdict) + tree) {
        std::puts(
            qPrintable(line.size() > 200 ? line.left(120) + QStringLiteral(" ... ") + line.right(60) : line));
    }
    std::fflush(stdout);
    std::_Exit(verdict.startsWith(u"Deadlock") ? 0 : 1); // the simulated hosts end with their parent
}

} // namespace

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList words = QCoreApplication::arguments();
    if (words.value(1) == u"-n") {
        return playHosts(words.value(2).toInt(), qgetenv("STOPLINE_BENCH_HANG").toStdString());
    }
    if (words.value(1).toInt() < 2) {
        std::fputs("usage: bench_hosts RANKS [one|half|ring]\n", stderr);
        return 2;
    }
    measure(words[1].toInt(), words.value(2));
}
