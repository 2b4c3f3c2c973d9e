#include "tests/e2e/scale/simulated/simulated_hosts.h"

#include "gdbmi/base/process/host_facts.h"
#include "replay/protocol/commands.h"
#include "replay/protocol/messages.h"
#include "replay/protocol/relay_outbox.h"
#include "replay/protocol/staging_transfer.h"
#include "replay/protocol/trace_frame.h"
#include "replay/protocol/tracer_protocol.h"
#include "tests/e2e/scale/simulated/simulated_agents.h"
#include "tests/e2e/scale/simulated/simulated_gdb.h"

#include <QCoreApplication>
#include <QElapsedTimer>
#include <QTcpSocket>
#include <QTimer>

#include <csignal>
#include <deque>
#include <map>

namespace stopline::simulated {

namespace {

using agent::Channel;
using agent::DataHeader;
using agent::TracerReport;
namespace commands = agent::commands;
namespace messages = agent::messages;

const trace::MappingHeader& headerOf(const trace::RankImage& image) {
    return *reinterpret_cast<const trace::MappingHeader*>(image.header.data());
}

/// The same as a rank of Open MPI has, in their number and length.
std::vector<std::string> librariesOfRank() {
    constexpr int kLibraries = 60;
    std::vector<std::string> libraries;
    libraries.reserve(kLibraries);
    for (int i = 0; i < kLibraries; ++i) {
        libraries.push_back("/usr/lib/x86_64-linux-gnu/openmpi/lib/openmpi3/mca_" + std::to_string(i) +
                            ".so");
    }
    return libraries;
}

std::string answerToPull(const trace::RankImage& image, int rank, const messages::Pull& pull) {
    std::string parts;
    const auto add = [&parts](const std::vector<std::byte>& part, std::uint64_t from) {
        parts.append(reinterpret_cast<const char*>(part.data()) + from, part.size() - from);
        return std::uint32_t(part.size() - from);
    };
    std::vector<std::byte> own = image.header;
    auto& mapped = *reinterpret_cast<trace::MappingHeader*>(own.data());
    mapped.worldRank = rank;
    mapped.insideCall = std::uint32_t(mapped.eventCount % 2);
    agent::TraceHeader header{};
    header.id = pull.id;
    header.dictionaryFrom = pull.dictionary;
    header.commsFrom = pull.comms;
    header.blocksFrom = pull.blocks;
    header.headerBytes = add(own, 0);
    header.stagingBytes = add(image.staging, 0);
    header.dictionaryBytes = add(image.dictionary, pull.dictionary);
    header.commsBytes = add(image.comms, pull.comms);
    header.blocksBytes = add(image.blocks, pull.blocks);
    return std::string(reinterpret_cast<const char*>(&header), sizeof header) + parts;
}

std::string traceOf(Job& job, int rank, const messages::Pull& pull) {
    if (pull.recentEvents == 0) {
        return answerToPull(job.wholeImageOf(rank), rank, pull);
    }
    const trace::TraceExcerpt excerpt = job.excerptOf(rank, pull.knownEvents, pull.recentEvents).value();
    messages::Pull withoutBlocks = pull;
    withoutBlocks.blocks = job.imageOf(rank).blocks.size();
    return agent::withExcerpt(
        answerToPull(job.imageOf(rank), rank, withoutBlocks), pull,
        {.start = excerpt.start, .blocks = excerpt.blocks, .lastEvent = excerpt.lastEvent});
}

agent::RelayOutbox::Time timeOfHost() {
    return std::chrono::steady_clock::now().time_since_epoch();
}

/// A relay with its agents. The number of an agent is its rank.
class Host : public QObject {
  public:
    Host(Job& job, int first) : m_job(job) {
        connect(&m_socket, &QTcpSocket::readyRead, this, &Host::receive);
        m_outbox.setJobSize(job.ranks());
        m_nextFlush.setSingleShot(true);
        m_nextFlush.callOnTimeout(this, &Host::flush);
        m_socket.connectToHost(QHostAddress::LocalHost,
                               qEnvironmentVariable(agent::kConnectVariable).section(u':', -1).toUShort());
        messages::Hello hello{.token = qgetenv(agent::kTokenVariable).toStdString(),
                              .version = agent::kProtocolVersion,
                              .host = "node" + std::to_string(first / kRanksPerHost),
                              .isRelay = true,
                              .size = job.ranks()};
        write(agent::encodeFrame(Channel::Hello, {}, wire::encode(hello)));
        hello.isRelay = false;
        hello.boot = process::bootId(); // The hosts share the debugger's clock.
        for (int rank = first; rank < std::min(first + kRanksPerHost, job.ranks()); ++rank) {
            hello.rank = rank;
            m_agents[rank] = {};
            send(rank, Channel::Hello, wire::encode(hello));
        }
        flush();
    }

    [[nodiscard]] bool hasStarted() const {
        return std::ranges::all_of(m_agents, [](const auto& one) { return one.second.hasStarted; });
    }
    [[nodiscard]] bool isOver() const {
        return m_socket.state() == QAbstractSocket::UnconnectedState ||
               (m_socket.bytesToWrite() == 0 &&
                std::ranges::all_of(m_agents, [](const auto& one) { return one.second.hasLeft; }));
    }

    /// Tells the debugger of the ranks that have made calls or have exited.
    void report(bool ranksLive) {
        for (auto& [rank, agent] : m_agents) {
            const std::uint64_t event = headerOf(m_job.imageOf(rank)).eventCount + m_job.untracedEvents();
            if (agent.state.alive && (!ranksLive || event != agent.state.progress.event)) {
                agent.state.alive = ranksLive;
                agent.state.progress = {.event = event, .insideCall = event % 2 == 1};
                if (ranksLive) {
                    m_outbox.setProgress(std::uint32_t(rank), agent.state.progress, timeOfHost());
                } else {
                    sendState(rank);
                }
            }
        }
        flush();
    }

    /// The launcher has told the agents to end their ranks.
    void endRanks() {
        for (auto& [rank, agent] : m_agents) {
            if (std::exchange(agent.state.alive, false)) {
                agent.state.waitStatus = SIGTERM;
                agent.state.endedWithJob = true;
                sendState(rank);
            }
        }
        flush();
    }

  private:
    struct Agent {
        agent::ResendLog log;
        messages::State state;
        std::unique_ptr<SimulatedGdb> gdb;
        bool hasStarted = false;
        bool hasLeft = false;
    };

    void write(const std::string& bytes) { m_socket.write(bytes.data(), qint64(bytes.size())); }

    void send(int rank, Channel channel, std::string_view body) {
        if (!m_agents[rank].hasLeft) {
            m_outbox.add(std::uint32_t(rank), channel, body, timeOfHost());
        }
    }

    void flush() {
        write(m_outbox.takeDue(timeOfHost()));
        if (const auto due = m_outbox.nextDue()) {
            m_nextFlush.start(std::chrono::ceil<std::chrono::milliseconds>(
                std::max(*due - timeOfHost(), agent::RelayOutbox::Time(0))));
        }
    }

    void sendFromGdb(int rank, const SimulatedGdb::Lines& lines) {
        for (const std::string& line : lines) {
            send(rank, Channel::Mi, line);
        }
    }

    void startGdb(int rank) {
        Agent& agent = m_agents[rank];
        agent.gdb = std::make_unique<SimulatedGdb>(
            rank, wire::decode<peek::Answer>(m_job.stackOf(rank)).value().frames, m_libraries);
        agent.state.gdbPid = agent.state.pid;
        sendState(rank);
        sendReport(rank, {.kind = TracerReport::Kind::Released});
        sendFromGdb(rank, SimulatedGdb::greeting());
    }

    void sendState(int rank) { send(rank, Channel::State, wire::encode(m_agents[rank].state)); }

    void sendReport(int rank, const TracerReport& report) {
        send(rank, Channel::Data, agent::encodeData({DataHeader::Kind::Tracer, 0}, wire::encode(report)));
    }

    void receive() {
        m_reader.append(m_socket.readAll().toStdString());
        for (agent::Frame frame; m_reader.next(frame);) {
            for (const std::uint32_t rank : m_splitter.agentsOf(frame)) {
                if (const std::string confirmed = m_agents[int(rank)].log.take(frame); !confirmed.empty()) {
                    send(int(rank), agent::kRelayChannel, confirmed);
                }
                m_outbox.noteRequest(rank, frame, timeOfHost());
                answer(int(rank), frame);
            }
        }
        flush();
    }

    void answer(int rank, const agent::Frame& frame) {
        std::string_view body = frame.body;
        DataHeader header{};
        if (agent::isRelayEnd(frame)) {
            m_agents[rank].hasLeft = true;
        } else if (frame.channel() == Channel::Config) {
            configure(rank, wire::decode<messages::Config>(body).value());
        } else if (frame.channel() == Channel::Pull) {
            const messages::Pull pull = wire::decode<messages::Pull>(body).value();
            if (const std::string_view values = m_job.valuesOf(rank).substr(pull.values); !values.empty()) {
                send(rank, Channel::Values, values);
            }
            send(rank, Channel::Trace, traceOf(m_job, rank, pull));
        } else if (frame.channel() == Channel::Mi && m_agents[rank].gdb) {
            sendFromGdb(rank, m_agents[rank].gdb->answer(QString::fromStdString(frame.body)));
        } else if (frame.channel() == Channel::Command) {
            obey(rank, agent::Command::decode(body));
        } else if (frame.channel() == Channel::Data && agent::takeDataHeader(body, header)) {
            answerData(rank, header);
        }
    }

    /// The state has the rank because real ranks differ in their pids, so that their states are never merged.
    void configure(int rank, const messages::Config& config) {
        m_agents[rank].hasStarted = config.records;
        m_agents[rank].state = {.pid = QCoreApplication::applicationPid(),
                                .atGate = !config.records,
                                .mpiLinked = true,
                                .worldRank = rank,
                                .alive = true};
        send(rank, Channel::Modules, modulesOfRank());
        sendState(rank);
    }

    void obey(int rank, const agent::Command& command) {
        messages::State& state = m_agents[rank].state;
        if (command.is<commands::Stop>() && m_agents[rank].gdb) {
            sendFromGdb(rank, m_agents[rank].gdb->interrupt());
        } else if (command.is<commands::Stop>()) {
            sendReport(rank, {.kind = TracerReport::Kind::Paused, .pc = 0x7000, .libraries = m_libraries});
        } else if (command.is<commands::Kill>() && state.alive) {
            state.alive = false;
            state.waitStatus = SIGKILL;
            sendState(rank);
        } else if (command.is<commands::Retire>()) {
            state.retired = true;
            sendState(rank);
        } else if (command.is<commands::Finish>() && !m_agents[rank].hasLeft) {
            m_outbox.addEnd(std::uint32_t(rank));
            m_agents[rank].hasLeft = true;
        }
    }

    void answerData(int rank, const DataHeader& header) {
        const bool isForTracer = header.kind == DataHeader::Kind::Tracer;
        if (header.kind == DataHeader::Kind::Peek) {
            send(rank, Channel::Data, agent::encodeData(header, m_job.stackOf(rank)));
        } else if (isForTracer && agent::TracerCommand(header.value) == agent::TracerCommand::Seize) {
            sendReport(rank, {.kind = TracerReport::Kind::Seized, .pc = 0x7300});
        } else if (isForTracer && agent::TracerCommand(header.value) == agent::TracerCommand::Continue) {
            m_agents[rank].hasStarted = true;
            m_agents[rank].state.atGate = false;
            sendState(rank);
        } else if (isForTracer && agent::TracerCommand(header.value) == agent::TracerCommand::StartGdb) {
            startGdb(rank);
        }
    }

    Job& m_job;
    std::vector<std::string> m_libraries = librariesOfRank();
    QTcpSocket m_socket;
    agent::FrameReader m_reader;
    agent::FrameSplitter m_splitter;
    agent::RelayOutbox m_outbox;
    QTimer m_nextFlush;
    std::map<int, Agent> m_agents;
};

} // namespace

std::optional<trace::TraceExcerpt> Job::excerptOf(int rank, std::uint64_t known, std::uint64_t most) {
    const trace::RankImage& image = imageOf(rank);
    const auto text = [](const std::vector<std::byte>& part) {
        return std::string_view(reinterpret_cast<const char*>(part.data()), part.size());
    };
    const auto blocksFrom = [&](std::uint64_t position) {
        return trace::CopiedBlocks{position, std::string(text(image.blocks).substr(position)), {}};
    };
    return trace::TraceExcerpter().excerpt(
        {headerOf(image), text(image.staging), text(image.dictionary), blocksFrom}, known, most,
        agent::kMaxFrameBytes);
}

void packImage(trace::RankImage& image) {
    const std::string packed = agent::packStaging(
        {reinterpret_cast<const char*>(image.staging.data()), image.staging.size()}, headerOf(image));
    const std::span bytes = std::as_bytes(std::span(packed));
    image.staging = std::vector(bytes.begin(), bytes.end());
}

int playHosts(Job& job) {
    constexpr std::chrono::milliseconds kTick{100};
    catchEndOfJob();
    std::deque<Host> hosts;
    for (int first = 0; first < job.ranks(); first += kRanksPerHost) {
        hosts.emplace_back(job, first);
    }
    QElapsedTimer running;
    QTimer ticks;
    ticks.callOnTimeout([&] {
        if (std::ranges::all_of(hosts, &Host::isOver)) {
            QCoreApplication::exit(isJobEnded() ? 128 + SIGTERM : 0);
            return;
        }
        if (isJobEnded()) {
            std::ranges::for_each(hosts, &Host::endRanks);
            return;
        }
        if (!running.isValid() && std::ranges::all_of(hosts, &Host::hasStarted)) {
            running.start();
        }
        if (running.isValid()) {
            const bool ranksLive = job.advance(std::chrono::milliseconds(running.elapsed()));
            for (Host& host : hosts) {
                host.report(ranksLive);
            }
        }
    });
    ticks.start(kTick);
    return QCoreApplication::exec();
}

} // namespace stopline::simulated
