// The front end's time and memory per stop, with simulated agents: bench_agents RANKS.
// The program is also its own launcher, and then plays all agents and their gdbs.
#include "replay/analyses/assembly/session.h"
#include "replay/debugger/link/agent_link_impl.h"
#include "replay/protocol/messages.h"
#include "replay/protocol/staging_transfer.h"
#include "tests/bench/measure.h"
#include "tests/bench/timeline/halo.h"

#include <QCoreApplication>

#include <QTimer>
#include <cstdio>
#include <sys/resource.h>

namespace {

using namespace stopline;
using agent::Channel;
namespace messages = agent::messages;

/// Its rank makes one halo exchange between two stops.
class SimulatedAgent : public QObject {
  public:
    SimulatedAgent(int rank, int ranks, QObject* parent) : QObject(parent), m_rank(rank), m_ranks(ranks) {
        connect(&m_socket, &QTcpSocket::readyRead, this, [this] { receive(); });
        m_socket.connectToHost(QHostAddress::LocalHost,
                               qEnvironmentVariable(agent::kConnectVariable).section(u':', -1).toUShort());
        const messages::Hello hello{.token = qgetenv(agent::kTokenVariable).toStdString(),
                                    .version = agent::kProtocolVersion,
                                    .rank = rank,
                                    .size = ranks};
        send(Channel::Hello, wire::encode(hello));
    }

  private:
    void send(Channel channel, std::string_view body) {
        agent::writeTo(m_socket, nullptr, agent::encodeFrame(channel, {}, body));
    }

    void receive() {
        m_reader.append(agent::bytesView(m_socket.readAll()));
        for (agent::Frame frame; m_reader.next(frame);) {
            if (frame.channel() == Channel::Config) {
                const qint64 pid = QCoreApplication::applicationPid();
                const messages::State state{
                    .pid = pid, .atGate = true, .mpiLinked = true, .alive = true, .gdbPid = pid};
                send(Channel::State, wire::encode(state));
                send(Channel::Mi, "(gdb)\n");
            } else if (frame.channel() == Channel::Mi) {
                answerAsGdb(frame.body);
            } else if (frame.channel() == Channel::Pull) {
                sendTrace(wire::decode<messages::Pull>(frame.body).value());
            }
        }
    }

    void answerAsGdb(const std::string& request) {
        const std::string frame =
            R"(frame={level="0",addr="0x1",func="main",file="a.c",fullname="/a.c",line="9"})";
        const std::string token = request.substr(0, request.find('-'));
        if (request.find("-exec-continue") != std::string::npos) {
            ++m_exchanges;
            send(Channel::Mi,
                 token + "^running\n*running,thread-id=\"all\"\n*stopped,reason=\"end-stepping-range\"," +
                     frame + "\n");
        } else if (request.find("-target-attach") != std::string::npos) {
            send(Channel::Mi, token + "^done\n*stopped," + frame + "\n");
        } else {
            send(Channel::Mi, token + "^done,stack=[" + frame + "]\n");
        }
    }

    void sendTrace(const messages::Pull& pull) {
        const trace::RankImage image = bench::recording(m_rank, m_ranks, m_exchanges);
        std::string parts;
        const auto add = [&parts](const std::vector<std::byte>& part, std::uint64_t from) {
            parts.append(reinterpret_cast<const char*>(part.data()) + from, part.size() - from);
            return static_cast<std::uint32_t>(part.size() - from);
        };
        agent::TraceHeader header{};
        header.id = pull.id;
        header.dictionaryFrom = pull.dictionary;
        header.commsFrom = pull.comms;
        header.headerBytes = add(image.header, 0);
        parts +=
            agent::packStaging({reinterpret_cast<const char*>(image.staging.data()), image.staging.size()},
                               *reinterpret_cast<const trace::MappingHeader*>(image.header.data()));
        header.stagingBytes = static_cast<std::uint32_t>(parts.size()) - header.headerBytes;
        header.dictionaryBytes = add(image.dictionary, header.dictionaryFrom);
        header.commsBytes = add(image.comms, header.commsFrom);
        send(Channel::Trace, std::string(reinterpret_cast<const char*>(&header), sizeof header) + parts);
    }

    int m_rank;
    int m_ranks;
    std::uint64_t m_exchanges = 0;
    QTcpSocket m_socket;
    agent::FrameReader m_reader;
};

int playAgents(int ranks) {
    rlimit files{};
    ::getrlimit(RLIMIT_NOFILE, &files);
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
    for (int rank = 0; rank < ranks; ++rank) {
        new SimulatedAgent(rank, ranks, QCoreApplication::instance());
    }
    return QCoreApplication::exec();
}

double peakMegabytes() {
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    return double(usage.ru_maxrss) / 1024;
}

int measure(int ranks) {
    constexpr int kStops = 6;
    const double base = peakMegabytes();
    qputenv("STOPLINE_GDB_RANKS", QByteArray::number(ranks)); // the simulated ranks all have a gdb
    replay::Session session;
    replay::LaunchSpec launch;
    launch.launcher = launch.program = QCoreApplication::applicationFilePath();
    launch.ranks = ranks;
    session.api().job.setLaunch(launch);
    // No polling: each turn of the event loop looks at every socket.
    QEventLoop loop;
    QObject::connect(&session.api().events, &replay::SessionEvents::stopped, &loop, &QEventLoop::quit);
    QTimer::singleShot(std::chrono::minutes(3), &loop, [&loop] { loop.exit(1); });
    std::vector<double> seconds;
    for (int stop = 0; stop < kStops; ++stop) {
        const double start = bench::now();
        stop == 0 ? session.api().control.run() : session.api().control.continueRun();
        if (loop.exec() != 0) {
            std::fprintf(stderr, "stop %d did not come; rank 0 is %s\n", stop,
                         qPrintable(stateText(session.api().ranks.rank(RankId(0)))));
            return 1;
        }
        seconds.push_back(bench::since(start));
    }
    const double perStop = bench::median(seconds) * 1000;
    const double megabytes = peakMegabytes() - base;
    std::printf("%d ranks, %d events each: first stop %.2f s of CPU, then %.0f ms per stop (%.3f per rank); "
                "%.0f MB (%.2f per rank)\n",
                ranks, int(session.api().recording.timeline().lastEvent(RankId(0)).value()), seconds[0],
                perStop, perStop / ranks, megabytes, megabytes / ranks);
    return 0;
}

} // namespace

int main(int argc, char** argv) {
    const QCoreApplication application(argc, argv);
    const QStringList words = QCoreApplication::arguments();
    if (words.value(1) == u"-n") {
        return playAgents(words.value(2).toInt());
    }
    if (words.value(1).toInt() < 2) {
        std::fputs("usage: bench_agents RANKS\n", stderr);
        return 2;
    }
    return measure(words[1].toInt());
}
